/*
 * row_sql.h: a read of rows as SQL on a shard's table, named t.
 *
 * The text has only listed names and the table's own columns. Values are parameters. Only paths, whole filters and
 * factors are quoted constants, because the planner needs them to choose an index.
 */
#pragma once

#include "postgres/binary.h"
#include "shard/read_request.h"
#include "shard/shard_schema.h"

namespace vecext::shard {

struct RowSql {
	std::string select;     /* a count; or the id, the distance and the query's columns */
	std::string conditions; /* each begins with AND */
	std::string order;      /* empty for a count */
};

/* A search is faster if an index decides its whole filter. So it may test a condition that has an implied_filter() only
 * on the rows that it finds. A row that fails has no id, and the search must then run again with kInPlace. */
enum class Recheck : uint8_t { kDeferred, kInPlace };

/* Throws wrong_input for a column or a value that does not fit. */
RowSql row_sql(const ShardSchema &schema, const RowRead &read, Recheck recheck, postgres::Parameters *parameters);

} /* namespace vecext::shard */
