/*
 * unindexed_marks.h: VACUUM clears the marks of IndexState::unindexed that no row needs any more.
 *
 * It puts the marks in doubt, reads the table, and clears those that are still in doubt and
 * for which it met no row. No writer waits for that. A writer stores its row in the table
 * before it calls note_unindexed(), which ends the doubt. So either VACUUM meets the row, or
 * the writer meets the doubt. A mark in doubt counts as set, also after a crash.
 *
 * Every row version in the table counts, dead or not, because a standby may still see it.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::hnsw {

/* Reads the table until it has met a row for each mark; not at all if there is no mark.
 * An index whose expression or predicate calls SQL or procedural functions keeps its marks.
 * The caller is VACUUM, so no second call runs on the index at the same time. */
void clear_stale_marks(Relation index, BufferAccessStrategy strategy);

} /* namespace vecext::hnsw */
