/*
 * named_queries.h: lets an index rank by a query that is named in FROM.
 *
 * PostgreSQL keeps FROM to_textquery(...) AS words as a join, and no scan is ordered by another relation's
 * column. It does put the value of FROM (SELECT to_textquery(...)) wherever that is used. So the first form becomes
 * the second. The functions remember their result for the statement, so the repeated calls are cheap.
 * SQL functions are inlined later, so one_row_joins.h serves those.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Changes the query in place, before it is planned. */
void expose_named_queries(Query *query);

} /* namespace vecext::search */
