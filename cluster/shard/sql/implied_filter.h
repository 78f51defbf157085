/*
 * implied_filter.h: what the trees of a read from SQL mean for payload indexes.
 *
 * An index of integers has the elements of [5], and lacks "5". SQL's casts see it the other way round. So most of this
 * holds only for a *plain* field, of which each value is missing, null, or one value of the index's type.
 */
#pragma once

#include <set>

#include "model/filter.h"
#include "model/rows.h"
#include "shard/read_request.h"
#include "shard/shard_schema.h"

namespace vecext::shard {

/* A condition on indexed fields that holds wherever the tree is true. */
struct ImpliedFilter {
	model::Condition condition;
	std::set<std::string> fields;
	bool is_exact = true;    /* if the fields are plain, it holds nowhere else */
	bool needs_plain = true; /* otherwise it always holds where the tree does */
};

std::optional<ImpliedFilter> implied_filter(const model::RowTree &tree, const model::RowQuery &query,
											const ShardSchema &schema);

/* A tree that sorts as the index of a plain field does. */
struct FieldOrder {
	IndexedField field;
	/* Of datetimes: no point sorts before another one if its instant is so many microseconds later. */
	int64_t slack = 0;
};

std::optional<FieldOrder> field_order(const model::RowTree &tree, const model::RowQuery &query,
									  const ShardSchema &schema);

/* Adds the indexed fields that the tree reads. False if it reads anything else of a point. */
bool add_read_fields(const model::RowTree &tree, const ShardSchema &schema, std::set<std::string> *fields);

/* The jsonb of such a field, as SQL. */
std::string field_value_sql(const std::string &payload, std::string_view path);

} /* namespace vecext::shard */
