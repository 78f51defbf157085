/*
 * patch.h: one step of a repair, at its source and at its target. README.md has the rules.
 */
#pragma once

#include "shard/replica/storage.h"
#include "shard/journal/replica_sql.h"

namespace vecext::shard {

/* replica::Storage::make_patch(). Reads one snapshot, and nothing from memory. */
replica::Patch read_patch(postgres::Connection &connection, const ReplicaTables &tables, const AdoptedSchema &adopted,
						  const replica::Status &target, size_t budget);

/* For a replica with this status, whose history has the patch's common position. */
void write_patch(const ReplicaTables &tables, const AdoptedSchema &adopted, const replica::Status &status,
				 const journal::Patch &patch, Statements *out);

/* Makes all rows outdated. */
postgres::Statement begin_full_copy(const ReplicaTables &tables);

} /* namespace vecext::shard */
