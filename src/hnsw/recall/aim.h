/*
 * aim.h: turns the settings and an index's curves into the effort of one search (README.md).
 */
#pragma once

#include "hnsw/copy/use.h"

namespace vecext::hnsw {

/* The curve of searches that go this way. */
CurveKind curve_kind_of(GraphWay way);
/* "pages", "copy" or "lean copy". */
const char *curve_name(CurveKind kind);

struct RecallAim {
	RecallTarget target;
	ScanWants wants;     /* for the rows sought, if there is no filter */
	uint32 least_ef;     /* for any rank */
	EffortByRank effort; /* the ef that the target needs */
};

/* For a search of k rows; 0 means a plain index scan, which does not know its LIMIT. */
RecallAim aim_of_search(Relation index, const MetaPage &meta, CurveKind kind, uint32 k, bool is_filtered);

/* Raises an aim to what the curve of that kind asks for, and returns that ef. */
uint32 follow_curve(Relation index, const MetaPage &meta, CurveKind kind, uint32 k, RecallAim *aim);

/* The ef that the target needs at each rank. */
EffortByRank effort_for_target(Relation index, const MetaPage &meta, CurveKind kind, RecallTarget target);

/* The ef for queries that no curve describes: about what a million rows of hard data need. `recall` is below 1. */
float ef_for_hard_queries(double recall);

/* The mean recall of a search without a filter. NaN if the index has no curve, or rescoring is off. */
double expected_recall(Relation index, const MetaPage &meta, CurveKind kind, const ScanWants &wants, uint32 k);

/* The curve that serves a kind of search. That of pages stands in for one that is missing or older. Null: none. */
const MeasuredCurve *curve_in_use(Relation index, const MetaPage &meta, CurveKind kind);

} /* namespace vecext::hnsw */
