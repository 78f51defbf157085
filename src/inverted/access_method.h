/*
 * access_method.h: the functions by which PostgreSQL builds and maintains an inverted index
 * (amapi.h). Those of scans are in search/. handler.cpp gathers them all.
 */
#pragma once

#include "pages/index_method.h"

extern "C" {
#include "nodes/execnodes.h"
}

namespace vecext::inverted {

/* handler.cpp */
extern const pages::IndexMethod kMethod;
/* Call it for each new relation. It expands the option `language`. A partitioned index is never built, so nothing else
 * would check its column. */
void check_new_relation(Oid id);

/* build.cpp */
IndexBuildResult *inverted_build(Relation heap, Relation index, IndexInfo *index_info);
void inverted_build_empty(Relation index);
char *inverted_build_phase_name(int64 phase);

/* insert.cpp */
bool inverted_insert(Relation index, Datum *values, bool *isnull, ItemPointer heap_tid, Relation heap,
					 IndexUniqueCheck check_unique, bool index_unchanged, IndexInfo *index_info);

/* vacuum.cpp */
IndexBulkDeleteResult *inverted_bulk_delete(IndexVacuumInfo *info, IndexBulkDeleteResult *stats,
											IndexBulkDeleteCallback callback, void *callback_state);
IndexBulkDeleteResult *inverted_vacuum_cleanup(IndexVacuumInfo *info, IndexBulkDeleteResult *stats);
pages::RowSample sample_rows(Relation index, std::span<ItemPointerData> room);

/* placed_pages.cpp */
pages::PlacedBlocks list_placed_blocks(Relation index);
bool is_placed_page(Page page, uint64 filter);

/* merge_calls.cpp */
workers::TurnEnd merge_in_background(Relation index);

} /* namespace vecext::inverted */
