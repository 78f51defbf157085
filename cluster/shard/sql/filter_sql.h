/*
 * filter_sql.h: filters as SQL conditions on a shard's table, named t.
 *
 * The text depends on the structure of the filter and its paths only, values are
 * parameters (docs/sql/filters.md, "Rendering a filter as SQL"), so that one prepared
 * statement serves all filters of a shape.
 */
#pragma once

#include <map>
#include <string>

#include "model/filter.h"
#include "postgres/binary.h"
#include "shard/shard_schema.h"

namespace vecext::shard {

/* "true" for a filter without conditions. */
std::string filter_sql(const model::Filter &filter, const ShardSchema &schema, postgres::Parameters *parameters);

/* A filter for the extension's functions that read payload indexes. */
struct PayloadQuery {
	std::string json;                     /* the filter and the types of its fields */
	std::vector<model::PointId> excluded; /* by has_id under must_not; `json` lets them pass */
};

/* None if the filter has another condition that is not about the payload, or is very large. */
std::optional<PayloadQuery> payload_query(const model::Filter &filter, const ShardSchema &schema);

/* A filter as two that must both hold. */
struct SplitFilter {
	std::shared_ptr<const model::Filter> rest;
	model::Filter wide{}; /* slice and has_vector, which no index knows */
	uint64_t one_in = 1;  /* about so many points hold one that passes `wide` */
};

SplitFilter split_off_wide_conditions(const model::Filter &filter);

/* A filter as the points of `whole`, less those that pass `surplus`. */
struct FilterDifference {
	std::shared_ptr<const model::Filter> whole;
	std::optional<model::Filter> surplus{}; /* points that lack a vector, or that has_id rules out */
};

FilterDifference as_difference(const model::Filter &filter);

/* Endings of the names of partial indexes, after the name of a vector's or a field's own index. */
inline constexpr char kNullIndex[] = "_null", kEmptyIndex[] = "_empty", kIrregularIndex[] = "_irregular";

/* The definitions of the partial indexes that would serve has_vector, and is_null and is_empty on indexed fields,
 * by their suffixes. */
std::map<std::string, std::string> partial_indexes(const model::Filter &filter, const ShardSchema &schema);

/* The filter of a nested condition, as the JSON of a request. */
std::string filter_json(const model::Filter &filter);

} /* namespace vecext::shard */
