/*
 * distance_forms.h: expressions of a query that a vector index can answer: the
 * distance column <op> query itself, and what people make of it with constants:
 * 1 - (v <=> q), -(v <#> q), (v <#> q) * -1.
 *
 * Such an expression is scale * distance + offset with a scale that is not zero.
 * Rounding keeps it monotone (each step of it rounds a monotone function), so rows
 * in the order of their distances are in its order, too, or in the reverse one.
 *
 * Named functions are operators by the time that the planner looks
 * (distance_support.cpp).
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "nodes/primnodes.h"
}

namespace vecext::search {

struct DistanceForm {
	IndexOptInfo *index;
	Expr *distance; /* column <op> query */
	Expr *query;    /* the same for every row of the index's table */
	Oid ordering;   /* the operator, with the column on its left */
	bool examples;  /* the query is a vecquery */
	bool by_cosine; /* it is <=>, and the index has the option `normalized` */
	double scale, offset;
	int steps; /* operations of arithmetic on the distance */
};

/* Whether `expression` is a form of a distance that `index` orders by. */
bool match_distance_form(PlannerInfo *root, IndexOptInfo *index, Expr *expression, DistanceForm *form);

/* How a score follows the innermost expression that it is a monotone function of. Beyond the forms above, that
 * covers casts, rounding and 1 / (1 + distance). The score is NULL or NaN only where its source is. */
struct Trend {
	Expr *source;
	int direction;  /* 1 if the score never falls as the source rises, -1 if it never rises */
	bool is_linear; /* as the forms above */
	double least;   /* no score is lower, unless the source is negative */
};

Trend trend_of(Expr *score);

/* The same float8 with the other sign. */
Expr *negative(Expr *expression);

/* A condition that bounds a distance from above: form < bound where the scale is
 * positive, form > bound where it is negative, or with "or equal". Not for scores
 * by examples, which are tested row by row. */
struct DistanceRange {
	DistanceForm form;
	Expr *bound; /* float8; the same for every row of the index's table */
	bool strict; /* without "or equal" */
};

bool match_distance_range(PlannerInfo *root, IndexOptInfo *index, Expr *condition, DistanceRange *range);

/* Whether it is && of sparse vectors or @@ of texts. */
bool is_overlap_operator(Oid operator_id);

/* The operand of the condition column && operand, or @@ for texts, if it is the same for every row; else null. */
Expr *match_overlap(PlannerInfo *root, IndexOptInfo *index, Expr *condition);

/* 1 for the functions of < and <= on float8, -1 for those of > and >=, and else 0. */
int direction_of_comparison(Oid function);

} /* namespace vecext::search */
