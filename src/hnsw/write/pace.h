/*
 * pace.h: keeps inserts from running far ahead of merges, because each search reads all pending rows.
 *
 * While an index is searched, each inserted row is delayed, and the delay grows with the backlog. So the backlog
 * settles where rows come as fast as they are merged. An index that nobody searches only has a much higher cap.
 * Its merges also wait for a load, because a bulk merge takes less than half the time for a row.
 */
#pragma once

#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

/* What an insert merges itself at a time. */
constexpr uint64 kRowsPerInserter = 16;

/* Call it after an append that left `pending` rows, with no buffer locked. It may sleep or merge, but never queues
 * for a lock. */
void keep_pace(Relation index, const MetaPage &meta, uint64 pending);

/* Whether the merge of so many rows should wait while more keep coming. A search ends that wait. */
bool gathers_rows(Relation index, const MetaPage &meta, uint64 pending);

/* Asks for a successor with normal priority, if this worker gets little CPU while inserts are delayed or somebody
 * waits for kGraphLock. The caller should end its transaction if this returns true. */
bool make_way_if_starved(Relation index);

} /* namespace vecext::hnsw */
