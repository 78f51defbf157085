/*
 * execute.cpp: see execute.h.
 */
#include "collection/query/execute.h"

#include <algorithm>
#include <atomic>
#include <cassert>
#include <utility>

#include "base/scheduling/parallel.h"
#include "collection/query/found_memory.h"
#include "collection/query/fusion.h"
#include "collection/query/mmr.h"
#include "collection/query/page.h"
#include "collection/query/prefetch_scores.h"
#include "collection/query/rescore.h"
#include "collection/query/shard_search.h"
#include "collection/query/stage_name.h"
#include "model/error.h"

namespace vecext::collection::queries {

using model::PointId;

namespace {

bool selects_nothing(const shard::Selection &selection)
{
	return selection.payload.kind == model::PayloadSelection::kNone &&
		   selection.vectors.kind == model::VectorSelection::kNone;
}

/* Scores that a stage computed here: the threshold itself is kept, then the page. */
ScoredList page_of(const Stage &stage, ScoredList points)
{
	if (stage.score_threshold)
		std::erase_if(points, [&](const auto &point) { return point.score < *stage.score_threshold; });
	drop_first(&points, stage.offset);
	if (points.size() > stage.limit)
		points.resize(stage.limit);
	return points;
}

ScoredList diverse(const ShardReads &reads, const Stage &stage, const MmrStep &mmr, ScoredList candidates)
{
	ScoredList chosen =
		chosen_by_mmr(mmr, std::move(candidates), saturating_sum(stage.limit, stage.offset), reads.deadline());
	drop_first(&chosen, stage.offset);
	return with_selection(reads, stage.selection, std::move(chosen));
}

ScoredList from_shards(const ShardReads &reads, const Stage &stage, const std::vector<ScoredList> &sources)
{
	return stage.sources.empty() ? search_shards(reads, stage) : search_among(reads, stage, sources);
}

/* Reads the selection of points with different ids. False if one of them is gone, or no longer passes the filters. */
bool fill_page(const ShardReads &reads, const Stage &stage, ScoredList *page)
{
	if (page->empty())
		return true;
	std::vector<model::Record> records =
		reads.among({*page}).scroll({std::nullopt, page->size(), merged(stage.filters), stage.selection});
	if (records.size() < page->size())
		return false;
	for (model::ScoredPoint &point : *page) {
		const auto record = std::ranges::lower_bound(records, point.id, std::less{}, &model::Record::id);
		assert(record != records.end() && record->id == point.id);
		point.payload = std::move(record->payload);
		point.vectors = std::move(record->vectors);
	}
	return true;
}

/* Several shards would each send all points before a far offset, with their payloads and vectors. So the page is found
 * first, and filled by a second read. If its points keep changing in between, one read does both. So it does for an
 * order by a field, whose values must agree with the payloads. */
ScoredList page_from_shards(const ShardReads &reads, const Stage &stage, const std::vector<ScoredList> &sources)
{
	constexpr int kAttempts = 3;
	if (stage.offset <= stage.limit || reads.are_of_one_shard() || selects_nothing(stage.selection) ||
		std::holds_alternative<model::OrderByQuery>(stage.step))
		return from_shards(reads, stage, sources);
	Stage bare = stage;
	bare.selection = {};
	for (int attempt = 0; attempt < kAttempts; attempt++) {
		scheduling::MemoryStage memory;
		if (ScoredList page = from_shards(reads, bare, sources); fill_page(reads, stage, &page))
			return page;
		memory.keep(0);
	}
	return from_shards(reads, stage, sources);
}

/* `sources`: the results of the stage's sources, in their order. */
ScoredList run_stage(const ShardReads &reads, const Stage &stage, const std::vector<ScoredList> &sources)
{
	if (const auto *fusion = std::get_if<model::FusionQuery>(&stage.step))
		return with_selection(reads, stage.selection, page_of(stage, fused(*fusion, sources)));
	if (const auto *step = std::get_if<FormulaStep>(&stage.step))
		return with_selection(reads, stage.selection, page_of(stage, rescored(*step->formula, sources, reads)));
	if (const auto *mmr = std::get_if<MmrStep>(&stage.step))
		return diverse(reads, stage, *mmr, from_shards(reads, stage, sources));
	return page_from_shards(reads, stage, sources);
}

/* Places of the stages of each height. */
std::vector<std::vector<size_t>> waves_of(const Plan &plan)
{
	std::vector<std::vector<size_t>> waves;
	for (size_t place = 0; place < plan.stages.size(); place++) {
		const size_t height = plan.stages[place].height;
		if (waves.size() <= height)
			waves.resize(height + 1);
		waves[height].push_back(place);
	}
	return waves;
}

} /* namespace */

std::vector<ScoredList> execute(const Plan &plan, const ShardReads &reads, size_t width)
{
	std::vector<ScoredList> results(plan.stages.size());
	std::atomic<bool> failed = false;
	const auto run = [&](size_t place) {
		const Stage &stage = plan.stages[place];
		const tracing::Span span(stage_name(place, stage));
		std::vector<ScoredList> sources;
		for (const size_t source : stage.sources)
			sources.push_back(stage.with_prefetch_scores ? results[source] : std::exchange(results[source], {}));
		scheduling::MemoryStage memory;
		results[place] = run_stage(reads, stage, sources);
		results[place].shrink_to_fit();
		memory.keep(memory_of(results[place], results[place].size()));
		span.set_number(tracing::kPointsKey, static_cast<int64_t>(results[place].size()));
	};
	for (const std::vector<size_t> &wave : waves_of(plan))
		scheduling::run_parallel(wave.size(), width, [&](size_t i) {
			if (failed)
				return;
			try {
				run(wave[i]);
			} catch (...) {
				failed = true;
				throw;
			}
		});
	std::vector<ScoredList> roots;
	for (const size_t root : plan.roots) {
		roots.push_back(std::move(results[root]));
		if (plan.stages[root].with_prefetch_scores)
			add_prefetch_scores(plan, plan.stages[root], results, &roots.back());
	}
	return roots;
}

ScoredList with_selection(const ShardReads &reads, const shard::Selection &selection, ScoredList points)
{
	if (selects_nothing(selection) || points.empty())
		return points;
	std::vector<PointId> ids;
	for (const model::ScoredPoint &point : points)
		ids.push_back(point.id);
	PointKeys keys;
	note_keys(points, &keys);
	std::vector<model::Record> records = reads.retrieve(ids, selection, keys);
	size_t found = 0;
	ScoredList selected;
	for (model::ScoredPoint &point : points) {
		if (found == records.size() || records[found].id != point.id)
			continue;
		model::Record &record = records[found++];
		point.payload = std::move(record.payload);
		point.vectors = std::move(record.vectors);
		selected.push_back(std::move(point));
	}
	return selected;
}

} /* namespace vecext::collection::queries */
