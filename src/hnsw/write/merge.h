/*
 * merge.h: moving rows from the pending segment into the graph.
 *
 * A merge works from the head of the chain, page by page, under kGraphLock. Each
 * row is one insertion (graph_insert.h), noted in its entry as it goes, so that a
 * crash or a cancel loses nothing and repeats nothing: the next merge goes on
 * where this one stopped. A page whose entries are all in the graph leaves the
 * chain in one WAL record; the values of its rows are freed with it.
 *
 * In a compact index that began empty rows stay pending until there are enough to
 * learn nodes' codes from, whoever asks: codes of the first few rows would tell
 * nothing of all that follow. Only where rows die as fast as they come are codes
 * learned from what there is, at eight times as many entries.
 */
#pragma once

#include "hnsw/pages/pages.h"

extern "C" {
#include "utils/timestamp.h"
}

namespace vecext::hnsw {

/* The rows that an empty graph needs for its nodes' codes; 0 if they have none. */
uint32 rows_to_learn_from(const MetaPage &meta);

/* The pending rows at which a merge is due: the option, or what its default means for this index now. */
int pending_limit(Relation index, const MetaPage &meta);

/* Whether rows stay pending although there are `pending` of them. */
bool waits_for_codes(const MetaPage &meta, uint64 pending);

/* Merges pending rows until none of those present at the call is left, about
 * `max_rows` are done, or it is later than `until`. The caller holds no lock but one
 * on the relation. Returns the number of rows moved. Calls helpers (merge_helpers.h) if many rows
 * are pending. A bulk merge (bulk_merge.h) goes beyond both limits. */
uint64 merge_pending(Relation index, uint64 max_rows, TimestampTz until = DT_NOEND);

/* Whether a merge may be a bulk merge. One that gives way ends early when somebody waits for the index. */
enum class Bulk { kNo, kYes, kGivingWay };

/* The same for a caller that holds kGraphLock. Uses helpers only if the caller has called them. */
uint64 merge_pending_locked(Relation index, uint64 max_rows, TimestampTz until = DT_NOEND, Bulk bulk = Bulk::kNo);

/* The same for VACUUM while it repairs the graph: no edge leads to a deleted node, and rows
 * that have hardly any others around them stay pending. */
void merge_during_repair(Relation index);

/* Frees values that no entry refers to any more, page by page: a page left
 * without values is freed as a whole. */
void free_values(Relation index, const IndexFormat &format, ValueRef *refs, uint32 count);

} /* namespace vecext::hnsw */
