/*
 * query_level.h: where a subquery that is being planned stands in the query around it.
 *
 * PostgreSQL does not tell a subquery that. It follows from how far the planning of the
 * outer level has come, so the answer holds only while the subquery is being planned.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

struct QueryPlace {
	enum class Kind {
		kStatement, /* there is no outer level */
		kRelation,  /* in FROM, or an arm of a set operation */
		kWith,      /* a WITH query that is not inlined */
		kSubLink,   /* in an expression */
		kMinMax,    /* the ORDER BY ... LIMIT 1 that PostgreSQL tries for min() and max() */
	};
	Kind kind;
	Index relation;   /* kRelation: in the outer range table; the whole UNION ALL for an arm of one */
	const char *name; /* kWith */
};

QueryPlace place_of(const PlannerInfo *root);

/* Whether a query has a LIMIT other than ALL. A parameter may still turn out to be NULL. */
bool has_limit(const Query *query);

} /* namespace vecext::pg */
