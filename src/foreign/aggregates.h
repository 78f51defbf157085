/*
 * aggregates.h: the aggregates that shards compute in parts: count, sum, min, max and avg.
 */
#pragma once

#include "foreign/values.h"

namespace vecext::foreign {

/* What a shard computes for a group. */
struct PartialAggregate {
	enum Kind : uint8_t { kCount, kSum, kMin, kMax }; /* as in rows::kAggregates */

	Kind kind;
	Expr *argument; /* null if it counts all rows */
	Expr *filter;   /* may be null */
	Oid type, collation;

	bool counts_all_rows() const { return argument == nullptr && filter == nullptr; }
	bool is_extreme() const { return kind == kMin || kind == kMax; }
};

/* One part, or a sum and a count for avg. None if shards cannot compute the call. `id` is that column's number. */
std::span<PartialAggregate> parts_of_aggregate(const Aggref *call, AttrNumber id);

/* To the type of its sum, or any other wider number. */
Expr *widened_number(Expr *number, Oid type);

} /* namespace vecext::foreign */
