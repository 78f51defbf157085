/*
 * read_target.h: what a read knows of its shard's table, and the clauses that all reads share.
 *
 * Each kind of table has its own type. A function that takes a ReadTarget serves both kinds. Where the kinds differ,
 * there is an overload for each.
 */
#pragma once

#include "postgres/connection.h"
#include "shard/read_request.h"
#include "shard/shard_schema.h"
#include "shard/sql/filter_sql.h"

namespace vecext::shard {

/* A scan of so few takes a few milliseconds. */
inline constexpr uint64_t kFewPoints = 10000;

struct ReadTarget {
	const ShardSchema &schema;
	const std::string &table; /* with its schema */
	uint64_t collection;
	uint32_t shard;
	uint64_t points; /* when the read began */
	postgres::Extension extension;
	std::string from{}; /* the FROM clause, which calls the table t; each kind sets it */
};

/* A collection's own table. It has counters, and payload indexes that the extension's functions can read. */
struct OwnTarget : ReadTarget {
	explicit OwnTarget(ReadTarget target);
};

/* An application's table. Its `points` are an estimate, and the planner chooses among its indexes. */
struct AttachedTarget : ReadTarget {
	explicit AttachedTarget(ReadTarget target);
};

/* The numbers are part of the text. A generic plan for LIMIT $1 would expect a tenth of the table and read it whole. */
std::string limit_sql(uint64_t limit, uint64_t offset = 0);

/* A WHERE clause, and the same after the FROM clause. The filter may be null. */
std::string where_sql(const ReadTarget &target, const model::Filter *filter, postgres::Parameters *parameters);
std::string from_matches(const ReadTarget &target, const model::Filter *filter, postgres::Parameters *parameters);

/* Generic plans cannot know how many rows a filter keeps. So the extension's functions read the payload indexes and
 * decide as they go (src/payload/read). This is the filter for them, or none if it is left to the planner. */
std::optional<PayloadQuery> direct_query(const OwnTarget &target, const SharedFilter &filter);
bool is_whole_filter(const std::optional<PayloadQuery> &query);

/* The argument `type` of those functions. */
std::string field_type_sql(model::PayloadFieldType type);

std::string has_value_sql(const std::string &payload, const std::string &path, model::PayloadFieldType type);

/* One row, for a statement that names the table only in an argument. It locks the table, so PostgreSQL looks the
 * name up again if a recovery has replaced it. */
std::string from_lock_on(const std::string &table);

/* The number of matches of `query`. */
std::string index_count_sql(const OwnTarget &target, const std::string &query, bool exact = true);

/* False if the extension is older than 0.5.0, and another role could overload its function. */
bool can_find_first_by_key();

/* Addresses of rows that include the first `wanted` matches of `query`. For ids, `start` may be empty. */
std::string first_by_key_sql(const OwnTarget &target, const std::string &query, const std::string &wanted,
							 const std::string &start);
std::string first_by_value_sql(const OwnTarget &target, const std::string &query, const std::string &wanted,
							   const IndexedField &field, bool descending, const std::string &start);

/* A prepared statement keeps its plan until the next ANALYZE, and a plan for few rows scans the table.
 * This comment makes it a new statement whenever the shard has doubled. */
std::string size_comment(uint64_t points);

} /* namespace vecext::shard */
