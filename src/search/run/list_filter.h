/*
 * list_filter.h: the quals of a Vector Search that have lists of keys (key_list.h), or branches without columns.
 *
 * Such a qual is a tree of AND and OR, whose leaves are called terms. There is no NOT above a term, so NULL can count
 * as false. Terms and quals are tested in the plan's order, which keeps the security levels.
 *
 * The lengths of the lists replace the planner's guesses, and the plans for bitmaps take their keys from the lists.
 *
 * A term is *guarded* if an earlier fixed term decides the AND or OR above it. Its keys must not be computed then, as
 * in `$1 <> '' AND id = $1::int`. An index scan that the planner made from that term finds nothing instead. That loses
 * no row: either the AND is false, or the OR is bypassed and its bitmap is not used.
 */
#pragma once

#include <algorithm>
#include <span>

#include "search/run/key_list.h"

namespace vecext::search {

struct TermPlan {
	enum class Kind {
		kOnRow, /* any other condition */
		kFixed, /* it reads no column, as in `is_admin() OR ...` */
		kList,
	};
	Kind kind;
	double share;     /* of the rows that pass, as the planner expected */
	double key_share; /* kList: of the rows that have one key */
};

/* For custom_exprs. A list may have a lookup; see KeyList. */
List *encode_term(const TermPlan &term, Expr *lookup = nullptr);

/* The arguments of AND or OR. Empty for a term. */
List *branches_of(const void *condition);

/* Those of BitmapAnd or BitmapOr. */
std::span<PlanState *> parts_of_bitmap(PlanState *bitmap);

/* What a row in a TIDBitmap costs, and a descent for a key. The unit is a row that a B-tree lists. */
constexpr double kRowsPerHashed = 3, kRowsPerKey = 6;

/* The first three are shares of the table's rows. */
struct BitmapSize {
	double members;
	double work;           /* of listing it, in that unit; an intersection needs only its cheapest part */
	double keys;           /* of lists, that its index scans look up */
	double fetch_cost = 0; /* of the rest of its lists, in lookups; only for a single scan */

	/* Growing budgets find out the cost of a small intersection sooner than a high price would. */
	double work_per_member() const { return work > members ? std::min(work / members, kRowsPerHashed) : 1; }
};

constexpr int kNoTerm = -1;

struct FilterNode;

/* All zeros at first. It lives in the executor's memory. */
class ListFilter {
public:
	/* `terms` has a list for each of the plan's quals: its encoded terms from left to right, or none. */
	void begin(const List *terms, PlanState *scan);
	bool is_empty() const { return quals_ == NIL; }
	/* As ExecInitQual(), for some of the plan's quals. */
	ExprState *prepare(List *quals) const;
	/* Makes the index scans of the bitmaps take the keys that were fetched, and skip the keys of guarded terms. For
	 * each of their index conditions from left to right, `key_terms` has the position of its source among the terms of
	 * all quals, or kNoTerm. */
	void supply_keys(const List *bitmaps, const List *key_terms);
	/* True if a bitmap has left out keys because of a fixed term. That term may have changed. `is_unstable` says that
	 * arrays may have changed without a parameter. */
	bool rescan(bool is_unstable);
	/* Whether a list is not wholly fetched yet. */
	bool lacks_keys() const;
	/* Then a test of a row would fetch a whole list, or let a row pass that a join will drop. */
	bool has_unknown_list() const;

	/* The rest may fetch lists and evaluate fixed terms. */

	/* Of the rows, those that pass all quals with lists. */
	double share(const ExpectedRows &rows) const;
	/* `rows` are those of the table. */
	BitmapSize size_of(PlanState *bitmap, double rows) const;
	/* Whether the OR at this position of the plan's quals has a true branch that reads no column. A bitmap of its
	 * other branches then lacks rows. */
	bool is_bypassed(int qual) const;

private:
	FilterNode *compile(Expr *condition, const List *terms, int *next);
	void tie_scans(PlanState *bitmap, const List *key_terms, int *next);

	PlanState *scan_;
	List *quals_, *terms_; /* of FilterNodes */
	List *scans_;          /* of TiedScans */
	uint64 rescans_;
};

} /* namespace vecext::search */
