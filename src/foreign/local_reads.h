/*
 * local_reads.h: lets a peer that holds every shard read a collection from its own tables.
 *
 * Its view has this form, in which the condition changes nothing by itself:
 *
 *   SELECT columns FROM foreign_table WHERE true OR EXISTS (local query WHERE (SELECT read_locally(table, obstacle)))
 *
 * While the obstacle is NULL, a planner hook puts the local query in the place of the foreign table. The rewriter has
 * already locked its tables and applied their policies. read_locally() checks again in the statement's snapshot.
 */
#pragma once

namespace vecext::foreign {

/* Sets the hook. Once, at load. */
void define_local_reads();

} /* namespace vecext::foreign */
