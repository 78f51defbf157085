/*
 * sent_parts.h: which parts of a statement a path sends to the shards, and their trees.
 *
 * The planner divides them twice in the same way: for the cost of a path, and for the plan of the chosen one.
 */
#pragma once

#include "foreign/scan.h"

namespace vecext::foreign {

/* What a path has chosen to send beside the conditions. */
struct ReadChoice {
	RelOptInfo *rel; /* the foreign table */
	rows::Read kind = rows::Read::kScan;
	Expr *distance = nullptr;
	Expr *join_keys = nullptr; /* a condition `key = ANY (list)` that a join implies */
	List *orders = NIL;        /* of kFirst: an expression for each of the query's pathkeys */
	List *keys = NIL, *aggregates = NIL, *having = NIL;
};

/* The distance goes first, so that conditions cannot use up its room in the request. Conditions that cannot fail follow,
 * and then the others. So a cast sees no row that it would not see in a table. */
class SentParts {
public:
	/* `given` are RestrictInfos. */
	SentParts(PlannerInfo *root, const ReadChoice &choice, const List *given);

	TreeWriter trees;
	TreePart order{}, conditions{}, join_keys{}, additions{};
	bool has_choice = true; /* all that was chosen is sent */

	Expr *id_test = nullptr; /* id = x, or id = ANY (x) */
	Expr *ids = nullptr;     /* that x */
	List *tests = NIL;       /* the other sent conditions, as expressions */
	List *local = NIL;       /* RestrictInfos */

private:
	TreePart end_part(int count);
	bool take_as_ids(Expr *clause);
	bool send(RestrictInfo *condition, bool may_fail);
	bool add_orders(const List *orders);
	bool add_groups(const ReadChoice &choice);

	PlannerInfo *root_;
	RelOptInfo *rel_;
	TreePart written_{};
};

} /* namespace vecext::foreign */
