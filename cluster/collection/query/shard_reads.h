/*
 * shard_reads.h: reads of the chosen shards of a collection as if they were one: each read
 * goes to all of them side by side, and what comes back is merged into one list in
 * the order that one shard gives.
 *
 * It lives as long as one request: it refers to the shards and to a schema, and all
 * its reads end by one deadline. A shard that has lost its last replica reads as empty.
 */
#pragma once

#include <vector>

#include "shard/read_request.h"
#include "shard/routing/read_options.h"
#include "shard/routing/shard_holder.h"
#include "shard/shard_schema.h"

namespace vecext::collection {

/* A filter for reads that end before it does. Nothing is copied. */
shard::SharedFilter borrowed(const std::optional<model::Filter> &filter);

/* The same id can exist under several shard keys. This says which of those points are meant. */
using PointKeys = std::map<model::PointId, model::ShardKey>;
void note_keys(const std::vector<model::ScoredPoint> &points, PointKeys *keys);

class ShardReads {
public:
	/* Throws shard::Rerouted if the read must wait for the end of a pause. */
	ShardReads(const shard::ShardHolder &shards, const shard::ShardSchema &schema, const shard::ReadOptions &options,
			   std::vector<shard::ReadPart> parts);

	const shard::ShardSchema &schema() const { return schema_; }
	const shard::ReadOptions &options() const { return options_; }
	model::Deadline deadline() const { return options_.deadline; }

	/* In the order of the ids; those that are not there or fail the filter are left out, and so are
	 * second mentions. */
	std::vector<model::Record> retrieve(const std::vector<model::PointId> &ids, const shard::Selection &selection,
										const PointKeys &keys = {}, const shard::SharedFilter &filter = nullptr) const;

	/* In any order; points that are not there are left out. */
	std::vector<shard::PointFacts> facts(const shard::FactsRead &read, const PointKeys &keys) const;

	std::vector<model::Record> scroll(const shard::ScrollPage &page) const;

	/* The type is that of the field's index. Throws wrong_input unless the index knows ranges. */
	std::vector<model::Record> ordered(shard::OrderedPage page) const;

	std::vector<model::Record> sample(const shard::Sample &sample) const;

	/* Best first, equal scores by id in the direction of the scores. Groups are filled
	 * from one shard only. */
	std::vector<model::ScoredPoint> search(shard::VectorSearch search) const;
	std::vector<model::ScoredPoint> search(shard::TextSearch search) const;

	uint64_t count(const shard::SharedFilter &filter, bool exact = true) const;

	/* The most frequent values first. Throws wrong_input for a field without a suitable index. */
	std::vector<model::FacetHit> facet(const model::FacetRequest &request) const;

	/* Sums over the shards. They count points that belong elsewhere too, unless sees_all_rows(). */
	shard::ShardStatus status(const shard::StatusRead &read) const;

	/* Then an id alone does not name a point. */
	bool has_several_keys() const { return !parts_.empty() && parts_.front().group != parts_.back().group; }

	/* Its searches see only these points, each under its own shard key. */
	ShardReads among(const std::vector<std::vector<model::ScoredPoint>> &lists) const;

	bool sees_all_rows() const;
	bool are_of_one_shard() const { return parts_.size() == 1; }

	/* Whether searches compare all vectors: below the thresholds, so that small
	 * collections give exact results, and where there is no index. */
	bool searches_exactly(const shard::VectorColumn &vector) const;

private:
	uint64_t recent_points() const;

	template <class T, class Before>
	std::vector<T> merged(std::vector<std::vector<T>> lists, uint64_t limit, Before before) const;

	template <class Search> std::vector<model::ScoredPoint> best_of_all(Search search, bool descending) const;

	/* The answers in the order of the parts. At most `width` local shards work at a time. */
	template <class Read> std::vector<typename Read::Answer> ask_all(Read read, size_t width = SIZE_MAX) const;
	/* Sends each shard `read` with its part of the ids, and joins the answers. */
	template <class Read>
	typename Read::Answer ask_owners(const std::vector<model::PointId> &ids, const PointKeys &keys,
									 const Read &read) const;

	const shard::ShardHolder &shards_;
	const shard::ShardSchema &schema_;
	shard::ReadOptions options_;
	std::vector<shard::ReadPart> parts_; /* of shards that have a replica */
};

/* By score, equal scores by id in the direction of the score. */
inline auto score_order(bool descending)
{
	return [descending](const auto &a, const auto &b) {
		if (a.score != b.score)
			return descending ? a.score > b.score : a.score < b.score;
		return descending ? b.id < a.id : a.id < b.id;
	};
}

inline auto value_order(model::OrderDirection direction)
{
	return [ascending = direction == model::OrderDirection::kAscending](const auto &a, const auto &b) {
		const auto left = std::tie(a.order_value, a.id), right = std::tie(b.order_value, b.id);
		return ascending ? left < right : right < left;
	};
}

/* Whether the vectors count as indexed, which indexing_threshold alone decides. */
bool counts_as_indexed(const shard::ShardSchema &schema, const shard::VectorColumn &vector, uint64_t points_per_shard);

/* As ShardReads::searches_exactly(), for shards of a known size. */
bool searches_exactly(const shard::ShardSchema &schema, const shard::VectorColumn &vector, uint64_t points_per_shard);

} /* namespace vecext::collection */
