/*
 * shard_search.cpp: see shard_search.h.
 */
#include "collection/query/shard_search.h"

#include <algorithm>
#include <set>

#include "collection/query/page.h"
#include "collection/query/filters.h"
#include "collection/query/sparse_cut.h"
#include "model/error.h"
#include "shard/sql/search_settings.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection::queries {

using model::Record;

namespace {

ScoredList with_score_one(std::vector<Record> records, uint64_t offset)
{
	ScoredList points;
	drop_first(&records, offset);
	for (Record &record : records) {
		model::ScoredPoint &point = points.emplace_back();
		point.id = record.id;
		point.score = 1;
		point.payload = std::move(record.payload);
		point.vectors = std::move(record.vectors);
		point.shard_key = std::move(record.shard_key);
		point.order_value = record.order_value;
	}
	return points;
}

/* Up to the first score that is not better than the threshold, in the direction of
 * the vector's distance, as Qdrant does for every scorer. */
void cut_at_threshold(ScoredList *points, float threshold, bool higher)
{
	const auto is_better = [&](const model::ScoredPoint &point) {
		return higher ? point.score > threshold : point.score < threshold;
	};
	points->erase(std::find_if_not(points->begin(), points->end(), is_better), points->end());
}

/* How many points a search is to find for certain. */
uint64_t points_sought(const Stage &stage, uint64_t wanted)
{
	const auto *fill = std::get_if<shard::GroupFill>(&stage.sieve);
	return fill ? std::min(fill->points, wanted) : wanted;
}

/* The index of a multivector is not built with ef_construct, so a low one must not lower its recall. It also
 * takes more candidates by itself when many points are sought. */
uint64_t ef_of(const model::SearchParams &params, const shard::VectorColumn &vector, uint64_t sought)
{
	constexpr uint64_t kUsualEf = 100;
	if (vector.params.multivector)
		return params.hnsw_ef.value_or(std::max(vector.hnsw.ef_construct, kUsualEf));
	return std::max(params.hnsw_ef.value_or(vector.hnsw.ef_construct), sought);
}

/* An index that aims at a recall can begin below the usual ef. Its curve does not cover searches by examples. */
void choose_effort(const model::SearchParams &params, const shard::ShardSchema &schema,
				   const shard::VectorColumn &vector, uint64_t sought, shard::VectorSearch *search)
{
	/* As in SQL without hnsw.ef_search. */
	const uint64_t least_with_target = search->filter || params.target_recall > 0.95 ? 40 : 10;
	search->ef = ef_of(params, vector, sought);
	search->aim = {params.target_recall.value_or(0), !params.hnsw_ef && schema.may_raise_ef};
	if (params.target_recall)
		search->ef_with_aim = std::max(params.hnsw_ef.value_or(least_with_target), sought);
	else if (search->aim.raises_ef && std::holds_alternative<model::Vector>(search->scorer))
		search->ef_with_aim = std::max(shard::ef_with_default_aim(vector), sought);
}

std::vector<model::PointId> ids_of(const std::vector<ScoredList> &lists)
{
	std::set<model::PointId> ids;
	for (const ScoredList &list : lists)
		for (const model::ScoredPoint &point : list)
			ids.insert(point.id);
	return {ids.begin(), ids.end()};
}

/* A stage's step against the shards; `filter` may be null. */
struct OnShards {
	const ShardReads &reads;
	const Stage &stage;
	shard::SharedFilter filter;
	bool among_candidates;

	uint64_t wanted() const { return saturating_sum(stage.limit, stage.offset); }
	shard::SharedFilter idf_corpus() const { return stage.params.idf ? borrowed(stage.params.idf->corpus) : nullptr; }

	ScoredList operator()(const ScrollStep &) const
	{
		return with_score_one(reads.scroll({std::nullopt, wanted(), filter, stage.selection}), stage.offset);
	}

	ScoredList operator()(const model::OrderByQuery &query) const
	{
		return with_score_one(reads.ordered({query.order_by, wanted(), filter, stage.selection}), stage.offset);
	}

	ScoredList operator()(const model::SampleQuery &) const
	{
		return with_score_one(reads.sample({wanted(), filter, stage.selection}), stage.offset);
	}

	ScoredList operator()(const SearchStep &step) const
	{
		if (!stage.score_threshold || std::holds_alternative<model::Vector>(step.scorer))
			return searched(step, stage.limit, stage.offset, stage.selection);
		/* These scores may run against the distance's direction, so a skipped point may end the list. */
		ScoredList points = searched(step, wanted(), 0, stage.selection);
		drop_first(&points, stage.offset);
		return points;
	}

	ScoredList operator()(const MmrStep &step) const
	{
		shard::Selection compared;
		compared.vectors = {model::VectorSelection::kNamed, {step.search.vector->name}};
		return searched(step.search, step.candidates_limit, 0, compared);
	}

	ScoredList operator()(const TextStep &step) const
	{
		ScoredList points = reads.search(shard::TextSearch{step.field, step.query, filter, stage.limit, stage.offset,
														   stage.selection, stage.sieve, idf_corpus()});
		if (stage.score_threshold)
			cut_at_threshold(&points, *stage.score_threshold, true);
		return points;
	}

	/* These work on lists, not on shards. */
	ScoredList operator()(const model::FusionQuery &) const { throw model::internal("a fusion was sent to shards"); }
	ScoredList operator()(const FormulaStep &) const { throw model::internal("a formula was sent to shards"); }

	ScoredList searched(const SearchStep &step, uint64_t limit, uint64_t offset,
						const shard::Selection &selection) const
	{
		shard::VectorSearch search;
		search.vector = step.vector->name;
		search.scorer = step.scorer;
		if (stage.params.max_sparse_dims)
			cut_sparse_vectors(*stage.params.max_sparse_dims, &search.scorer);
		search.filter = filter;
		search.limit = limit;
		search.offset = offset;
		search.exact = stage.params.exact || among_candidates || reads.searches_exactly(*step.vector);
		choose_effort(stage.params, reads.schema(), *step.vector, points_sought(stage, saturating_sum(limit, offset)),
					  &search);
		if (const auto &quantization = stage.params.quantization) {
			search.rescore = quantization->ignore ? true : quantization->rescore;
			search.oversampling = quantization->oversampling;
		}
		search.selection = selection;
		search.sieve = stage.sieve;
		search.idf_corpus = idf_corpus();
		ScoredList points = reads.search(std::move(search));
		if (stage.score_threshold)
			cut_at_threshold(&points, *stage.score_threshold, shard::higher_is_better(step.vector->params.distance));
		return points;
	}
};

} /* namespace */

ScoredList search_shards(const ShardReads &reads, const Stage &stage)
{
	return std::visit(OnShards{reads, stage, merged(stage.filters), false}, stage.step);
}

ScoredList search_among(const ShardReads &reads, const Stage &stage, const std::vector<ScoredList> &candidates)
{
	if (reads.has_several_keys())
		return std::visit(OnShards{reads.among(candidates), stage, merged(stage.filters), true}, stage.step);
	std::vector<model::PointId> ids = ids_of(candidates);
	/* An order without its index is an error, whatever the prefetches have found. */
	if (ids.empty() && !std::holds_alternative<model::OrderByQuery>(stage.step))
		return {};
	const auto filter = std::make_shared<const model::Filter>(only_ids(stage.filters, std::move(ids)));
	return std::visit(OnShards{reads, stage, filter, true}, stage.step);
}

} /* namespace vecext::collection::queries */
