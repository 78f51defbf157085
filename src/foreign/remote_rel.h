/*
 * remote_rel.h: what the planner knows of a foreign table.
 */
#pragma once

#include <utility>

#include "foreign/values.h"

#include "foreign/description.h"

namespace vecext::foreign {

/* RelOptInfo::fdw_private */
struct RemoteRel {
	Oid table, user;
	TupleDesc columns;
	SpecialColumns special;
	bool has_local_conditions = false;
	std::optional<bool> is_new{};

	/* It asks only if a statement could gain by it, and gives one answer throughout the planning. */
	bool takes_new_reads()
	{
		if (!is_new)
			is_new = knows_new_reads(table, user);
		return *is_new;
	}
};

inline RemoteRel &remote_of(const RelOptInfo *rel)
{
	return *static_cast<RemoteRel *>(rel->fdw_private);
}

/* Also for a cast of the column to bigint or uuid. */
inline bool is_id(const RelOptInfo *rel, const void *expression)
{
	const Var *column = id_column_in(expression, remote_of(rel).special.id);
	return column != nullptr && std::cmp_equal(column->varno, rel->relid);
}

} /* namespace vecext::foreign */
