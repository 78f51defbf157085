/*
 * execute.cpp: see execute.h.
 */
#include "collection/query/execute.h"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <span>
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

/* Adds the stage's selection to points with different ids, by a second read. Points that are gone by now, or no longer
 * pass the filters, are left out. */
ScoredList with_selection(const ShardReads &reads, const Stage &stage, ScoredList points)
{
	if (selects_nothing(stage.selection) || points.empty())
		return points;
	std::vector<PointId> ids;
	for (const model::ScoredPoint &point : points)
		ids.push_back(point.id);
	PointKeys keys;
	note_keys(points, &keys);
	std::vector<model::Record> records = reads.retrieve(ids, stage.selection, keys, merged(stage.filters));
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

/* Scores that a stage computed here: the threshold itself is kept, then the page. Later points take the places of those
 * that have changed. */
ScoredList page_of(const ShardReads &reads, const Stage &stage, ScoredList points)
{
	if (stage.score_threshold)
		std::erase_if(points, [&](const auto &point) { return point.score < *stage.score_threshold; });
	drop_first(&points, stage.offset);
	ScoredList page;
	for (std::span rest(points); !rest.empty() && page.size() < stage.limit;) {
		const std::span next = rest.first(std::min<uint64_t>(stage.limit - page.size(), rest.size()));
		rest = rest.subspan(next.size());
		ScoredList taken(std::move_iterator(next.begin()), std::move_iterator(next.end()));
		std::ranges::move(with_selection(reads, stage, std::move(taken)), std::back_inserter(page));
	}
	return page;
}

/* MMR gives no selection. */
ScoredList from_shards(const ShardReads &reads, const Stage &stage, const std::vector<ScoredList> &sources)
{
	ScoredList found = stage.sources.empty() ? search_shards(reads, stage) : search_among(reads, stage, sources);
	if (const auto *mmr = std::get_if<MmrStep>(&stage.step)) {
		found = chosen_by_mmr(*mmr, std::move(found), saturating_sum(stage.limit, stage.offset), reads.deadline());
		drop_first(&found, stage.offset);
	}
	return found;
}

/* Several shards would each send all points before a far offset, with their payloads and vectors. An order by a field
 * accepts that, because its values must agree with the payloads. */
bool selects_afterwards(const ShardReads &reads, const Stage &stage)
{
	return std::holds_alternative<MmrStep>(stage.step) ||
		   (stage.offset > stage.limit && !reads.are_of_one_shard() && !selects_nothing(stage.selection) &&
			!std::holds_alternative<model::OrderByQuery>(stage.step));
}

/* The search is repeated if its page changes before the second read. If that goes on, one read does both where it can. */
ScoredList found_then_selected(const ShardReads &reads, const Stage &stage, const std::vector<ScoredList> &sources)
{
	constexpr int kAttempts = 3;
	const bool needs_second_read = std::holds_alternative<MmrStep>(stage.step);
	Stage bare = stage;
	bare.selection = {};
	for (int attempt = 1; attempt <= kAttempts; attempt++) {
		scheduling::MemoryStage memory;
		ScoredList page = from_shards(reads, bare, sources);
		const size_t found = page.size();
		page = with_selection(reads, stage, std::move(page));
		if (page.size() == found || (needs_second_read && attempt == kAttempts))
			return page;
		memory.keep(0);
	}
	return from_shards(reads, stage, sources);
}

/* `sources`: the results of the stage's sources, in their order. */
ScoredList run_stage(const ShardReads &reads, const Stage &stage, const std::vector<ScoredList> &sources)
{
	if (const auto *fusion = std::get_if<model::FusionQuery>(&stage.step))
		return page_of(reads, stage, fused(*fusion, sources));
	if (const auto *step = std::get_if<FormulaStep>(&stage.step))
		return page_of(reads, stage, rescored(*step->formula, sources, reads));
	return selects_afterwards(reads, stage) ? found_then_selected(reads, stage, sources)
											: from_shards(reads, stage, sources);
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

} /* namespace vecext::collection::queries */
