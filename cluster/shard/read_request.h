/*
 * read_request.h: reads of one shard. Names and bounds have been checked, ids of
 * queries have become vectors; a shard knows nothing of other shards.
 *
 * Requests and answers are plain values, so they can travel to a peer. Each request names
 * the type of its answer.
 */
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "model/payload_index.h"
#include "model/query.h"
#include "model/recall_aim.h"
#include "shard/vector_scorer.h"

namespace vecext::model {
struct RowQuery;
}

namespace vecext::shard {

/* Null means no filter. Filters can be large, so the reads of a request share them. */
using SharedFilter = std::shared_ptr<const model::Filter>;

struct Selection {
	model::PayloadSelection payload;
	model::VectorSelection vectors;
};

/* In any order; points that are not there are left out. */
struct Retrieval {
	using Answer = std::vector<model::Record>;

	std::vector<model::PointId> ids;
	Selection selection;
};

struct ScrollPage {
	using Answer = std::vector<model::Record>;

	std::optional<model::PointId> from; /* inclusive */
	uint64_t limit = 0;
	SharedFilter filter;
	Selection selection;
};

/* Points in the order of a payload field, once for each value. */
struct OrderedPage {
	using Answer = std::vector<model::Record>;

	model::OrderBy order_by;
	uint64_t limit = 0;
	SharedFilter filter;
	Selection selection;
	model::PayloadFieldType type = model::PayloadFieldType::kInteger; /* or float, or datetime */
};

/* Points in order of distance that fill groups, until these are full: of the first
 * `groups` values of a payload field, each for the first `size` points that have it.
 * Of one shard alone, which knows no other's groups. */
struct GroupFill {
	std::string path;
	uint64_t groups = 0, size = 0;
	uint64_t points = 0; /* that fill all groups, if each point is in one */
};

/* What is wanted of the points found within a limit: all, those that pass a filter, or
 * those that fill groups. */
using Sieve = std::variant<std::monostate, model::Filter, GroupFill>;

/* Best first, except that points which fill groups may come late. A plain nearest search
 * scores in the terms of the distance. */
struct VectorSearch {
	using Answer = std::vector<model::ScoredPoint>;

	std::string vector; /* its name */
	VectorScorer scorer;
	SharedFilter filter;
	uint64_t limit = 0, offset = 0;
	uint64_t ef = 0;
	model::RecallAim aim;
	uint64_t ef_with_aim = 0;    /* unless 0, it replaces ef where the peer and its extension can aim at a recall */
	std::optional<bool> rescore; /* of an index's codes */
	std::optional<double> oversampling; /* of the same */
	bool exact = false;
	Selection selection;
	Sieve sieve;
	SharedFilter idf_corpus; /* the points that the IDF is counted over */
};

/* Best first, by BM25. Finds only points that match the query. */
struct TextSearch {
	using Answer = std::vector<model::ScoredPoint>;

	std::string field; /* a key of ShardSchema::payload_indexes, or of AttachedTable::text_indexes */
	model::TextQuery query;
	SharedFilter filter;
	uint64_t limit = 0, offset = 0;
	Selection selection;
	Sieve sieve;
	SharedFilter idf_corpus; /* the points that all statistics are taken from */
};

struct Sample {
	using Answer = std::vector<model::Record>;

	uint64_t limit = 0;
	SharedFilter filter;
	Selection selection;
};

struct PointFacts {
	model::PointId id;
	std::optional<model::Payload> payload;
	std::vector<bool> conditions; /* whether each holds */
};

/* What a formula needs to know of points. In any order; missing points are left out. */
struct FactsRead {
	using Answer = std::vector<PointFacts>;

	std::vector<model::PointId> ids;
	std::vector<std::string> payload_paths; /* none: no payload */
	std::vector<std::shared_ptr<const model::Condition>> conditions;
};

struct FacetCount {
	using Answer = std::vector<model::FacetHit>;

	std::string key;
	model::PayloadFieldType type = model::PayloadFieldType::kKeyword; /* or integer, uuid, bool */
	uint64_t limit = 0;
	SharedFilter filter;
	bool exact = true;
};

struct PointCount {
	using Answer = uint64_t;

	SharedFilter filter;
	bool exact = true;
};

struct IndexedField {
	std::string path;
	model::PayloadFieldType type = model::PayloadFieldType::kKeyword;
};

/* Of live points, as strict mode counts them. */
struct LiveBytes {
	uint64_t vectors = 0, payloads = 0;
};

struct ShardStatus {
	uint64_t points = 0;
	uint64_t table_bytes = 0;           /* without indexes */
	uint64_t sampled_bytes = 0;         /* the share of vectors that vary in size in table_bytes */
	std::optional<LiveBytes> live;      /* a peer of version 0.2.0 tells only the two above */
	std::vector<uint64_t> field_points; /* for each field, the points with a value that its index holds */
	/* Of the collection's index builds on the peer. Only remote shards report them. */
	bool is_building = false;
	std::optional<std::string> build_error;
};

/* Without fields and bytes, it asks PostgreSQL nothing. */
struct StatusRead {
	using Answer = ShardStatus;

	std::vector<IndexedField> fields;
	bool with_bytes = false;
};

struct ChangedIds {
	uint64_t operation = 0;            /* the last one that the ids cover */
	std::vector<model::PointId> ids{}; /* ascending */
	bool has_more = false;
	bool is_lost = false;     /* the journal does not reach back so far, and `operation` is the newest */
	uint32_t last_column = 0; /* no operation so far has written a higher one */
};

/* Only in a cluster: the points that the next operations have touched. Without a start, they count as lost. */
struct ChangesRead {
	using Answer = ChangedIds;

	std::optional<uint64_t> after;
};

struct Row {
	model::PointId id;
	std::string fields; /* of vecext/row_format.h: the distance, and the query's columns */
};

struct Rows {
	std::vector<Row> rows;
	uint64_t count = 0; /* if the query counts; else 1 if the shard declines it (vecext/row_format.h) */
};

/* A shard's part of a read from SQL, in the order of the query. */
struct RowRead {
	using Answer = Rows;

	std::shared_ptr<const model::RowQuery> query;
	SharedFilter filter;
	model::JsonText key;                /* the shard's; "" for none */
	std::optional<model::PointId> from; /* inclusive */
	uint64_t limit = 0;                 /* of groups, in bytes */
};

using ReadRequest = std::variant<Retrieval, ScrollPage, OrderedPage, VectorSearch, Sample, FactsRead, FacetCount,
								 PointCount, StatusRead, ChangesRead, TextSearch, RowRead>;

using ReadAnswer = std::variant<std::vector<model::Record>, std::vector<model::ScoredPoint>, std::vector<PointFacts>,
								std::vector<model::FacetHit>, uint64_t, ShardStatus, ChangedIds, Rows>;

} /* namespace vecext::shard */
