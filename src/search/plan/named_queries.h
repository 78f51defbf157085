/*
 * named_queries.h: lets an index rank by a query that is named in FROM.
 *
 * PostgreSQL keeps FROM to_textquery(...) AS words as a join, and no scan is ordered by another relation's
 * column. It does put the value of FROM (SELECT to_textquery(...)) wherever that is used. So the first form becomes
 * the second. The functions remember their result for the statement, so the repeated calls are cheap.
 */
#pragma once

namespace vecext::search {

/* Sets the planner's hook. Once, at load. */
void define_named_queries();

} /* namespace vecext::search */
