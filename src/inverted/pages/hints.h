/*
 * hints.h: marks rows as dead to everyone, so that later scans skip them.
 *
 * The marks are not logged. Nothing happens on a standby, or if the page was reused meanwhile.
 * A standby must ignore the marks that reach it, because its snapshots may be older.
 */
#pragma once

#include "inverted/pages/pages.h"

namespace vecext::inverted {

void kill_segment_row(Relation index, uint64 segment, BlockNumber map_block, uint32 map_slot);
void kill_pending_row(Relation index, const PendingPlace &place);

} /* namespace vecext::inverted */
