/*
 * query.h: reads of points: one Query form for every kind of search, scroll,
 * count and facet. The older endpoints are decoded into the same form.
 */
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "model/deadline.h"
#include "model/filter.h"
#include "model/formula.h"
#include "model/point.h"

namespace vecext::model {

struct ReadConsistency {
	enum Kind : uint8_t { kFactor, kMajority, kQuorum, kAll };

	Kind kind = kFactor;
	uint64_t factor = 1;
};

/* Of the routes below /collections/{c}/shards/{id}: the read sees all rows of this one shard. */
struct ShardScope {
	uint32_t shard = 0;
	/* hash_ring_filter: only the points that belong to that shard; during a resharding, by its new ring. */
	std::optional<uint32_t> expected_shard{};
};

struct ReadParams {
	std::optional<ReadConsistency> consistency;
	std::optional<uint64_t> timeout_seconds; /* the node's search_timeout_sec when unset */
	Deadline patience;
	std::string affinity{}; /* reads with the same token go to the same replicas; "" for none */
	std::optional<ShardScope> scope{};
};

struct QuantizationSearchParams {
	bool ignore = false;
	std::optional<bool> rescore;
	std::optional<double> oversampling; /* at least 1 */
};

struct AcornParams {
	bool enable = false;
	std::optional<double> max_selectivity;
};

struct IdfParams {
	std::optional<Filter> corpus; /* unset: global */
};

struct SearchParams {
	std::optional<uint64_t> hnsw_ef;
	bool exact = false;
	bool indexed_only = false;
	std::optional<QuantizationSearchParams> quantization;
	std::optional<AcornParams> acorn;
	std::optional<IdfParams> idf;
	std::optional<uint64_t> max_sparse_dims{}; /* at least 1; never with `exact` */
	std::optional<double> target_recall{};     /* above 0; 1 only with `exact` */
};

enum class OrderDirection : uint8_t { kAscending, kDescending };

struct OrderBy {
	std::string key;
	OrderDirection direction = OrderDirection::kAscending;
	/* A number, or a datetime as sent. */
	std::optional<std::variant<int64_t, double, std::string>> start_from;
};

/* A stored point's vector, or one that is given. */
using VectorInput = std::variant<PointId, Vector>;

struct Mmr {
	std::optional<double> diversity;
	std::optional<uint64_t> candidates_limit;
};

struct NearestQuery {
	VectorInput vector;
	std::optional<Mmr> mmr;
};

struct RecommendQuery {
	enum Strategy : uint8_t { kAverageVector, kBestScore, kSumScores };

	std::vector<VectorInput> positive, negative;
	Strategy strategy = kAverageVector;
	bool skips_missing = false; /* the older calls leave out an example that lacks the vector */
};

struct ContextPair {
	VectorInput positive, negative;
};

struct DiscoverQuery {
	VectorInput target;
	std::vector<ContextPair> context;
};

struct ContextQuery {
	std::vector<ContextPair> context;
};

struct OrderByQuery {
	OrderBy order_by;
};

struct FusionQuery {
	enum Kind : uint8_t { kRrf, kDbsf };

	Kind kind = kRrf;
	uint64_t k = 2;              /* of kRrf */
	std::vector<double> weights; /* empty: all 1 */
	bool has_weights = false;    /* of kDbsf: a list was sent, so an empty one is too short */
};

struct SampleQuery {};

struct RelevanceFeedbackQuery {
	struct Item {
		VectorInput example;
		double score;
	};
	VectorInput target;
	std::vector<Item> feedback;
	double a = 0, b = 0, c = 0; /* strategy naive */
};

/* BM25 over the payload field that `using` names. The planner checks the bounds. */
struct TextQuery {
	/* The options of websearch_to_textquery(). Qdrant lacks them. */
	struct Websearch {
		bool all_words = false, typos = false;
	};

	std::string text;
	double k = 1.2, b = 0.75;
	std::optional<Websearch> websearch{}; /* unset: the text has no syntax */
};

using Query = std::variant<NearestQuery, RecommendQuery, DiscoverQuery, ContextQuery, OrderByQuery, FusionQuery,
						   SampleQuery, FormulaQuery, RelevanceFeedbackQuery, TextQuery>;

struct LookupLocation {
	std::string collection;
	std::optional<std::string> vector;
	std::optional<ShardKeySelector> shard_key;
};

struct Prefetch {
	std::vector<Prefetch> prefetch;
	std::optional<Query> query;
	std::string using_vector;
	std::optional<Filter> filter;
	std::optional<SearchParams> params;
	std::optional<double> score_threshold;
	uint64_t limit = 10;
	std::optional<LookupLocation> lookup_from;
};

struct QueryRequest {
	std::vector<Prefetch> prefetch;
	std::optional<Query> query; /* none, and no prefetch: a scroll with score 1 */
	std::string using_vector;
	std::optional<Filter> filter;
	std::optional<SearchParams> params;
	std::optional<double> score_threshold;
	uint64_t limit = 10, offset = 0;
	PayloadSelection with_payload;
	VectorSelection with_vectors;
	std::optional<LookupLocation> lookup_from;
	std::optional<ShardKeySelector> shard_key;
	bool with_prefetch_scores = false;
};

struct QueryBatch {
	enum OnError : uint8_t { kFailBatch, kFailQuery };

	std::vector<QueryRequest> requests;
	OnError on_error = kFailBatch;
};

/* Why one query of a batch has failed. */
struct QueryError {
	enum Code : uint8_t { kOther, kPointNotFound, kNotFound, kBadRequest };

	Code code = kOther;
	std::string message;
	std::optional<PointId> point{}; /* of kPointNotFound */
};

struct QueryOutcome {
	std::vector<ScoredPoint> points;
	std::optional<QueryError> error{}; /* only with kFailQuery; there are no points then */
};

struct WithLookup {
	std::string collection;
	PayloadSelection with_payload{PayloadSelection::kAll, {}};
	VectorSelection with_vectors;
};

struct QueryGroupsRequest {
	QueryRequest query; /* its limit is the number of groups */
	std::string group_by;
	uint64_t group_size = 3;
	std::optional<WithLookup> with_lookup;
};

using GroupId = std::variant<std::string, int64_t, uint64_t>;

struct PointGroup {
	GroupId id;
	std::vector<ScoredPoint> hits;
	std::optional<Record> lookup;
};

struct RetrieveRequest {
	std::vector<PointId> ids;
	PayloadSelection with_payload;
	VectorSelection with_vectors;
	std::optional<ShardKeySelector> shard_key;
};

struct ScrollRequest {
	std::optional<PointId> offset;
	uint64_t limit = 10;
	std::optional<Filter> filter;
	PayloadSelection with_payload{PayloadSelection::kAll, {}};
	VectorSelection with_vectors;
	std::optional<OrderBy> order_by;
	std::optional<ShardKeySelector> shard_key;
	bool has_default_limit = false; /* the request names none, so strict mode has none to check */
};

struct ScrollResult {
	std::vector<Record> points;
	std::optional<PointId> next_page_offset;
};

struct CountRequest {
	std::optional<Filter> filter;
	bool exact = true;
	std::optional<ShardKeySelector> shard_key;
};

struct FacetRequest {
	std::string key;
	uint64_t limit = 10;
	std::optional<Filter> filter;
	bool exact = false;
	std::optional<ShardKeySelector> shard_key;
	bool has_default_limit = false; /* the request names none, so strict mode has none to check */
};

struct FacetHit {
	std::variant<std::string, int64_t, bool> value;
	uint64_t count;
};

struct MatrixRequest {
	std::optional<Filter> filter;
	uint64_t sample = 10, limit = 3;
	std::string using_vector;
	std::optional<ShardKeySelector> shard_key;
	bool has_default_limit = false; /* the request names neither limit nor sample */
};

struct MatrixRow {
	PointId id;
	std::vector<std::pair<PointId, float>> nearest;
};

} /* namespace vecext::model */
