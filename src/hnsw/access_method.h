/*
 * access_method.h: the functions that make up the index access method, as
 * PostgreSQL calls them (amapi.h). Each is defined in the file of its duty:
 * build.cpp, insert.cpp, scan.cpp, vacuum.cpp, cost.cpp, options.cpp;
 * handler.cpp gathers them.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "access/amapi.h"
#include "access/genam.h"
#include "nodes/execnodes.h"
#include "nodes/pathnodes.h"
}

#include "hnsw/pages/opclass.h"
#include "pages/index_method.h"

namespace vecext::hnsw {

/* build.cpp */
IndexBuildResult *hnsw_build(Relation heap, Relation index, IndexInfo *index_info);
void hnsw_build_empty(Relation index);

/* insert.cpp */
bool hnsw_insert(Relation index, Datum *values, bool *isnull, ItemPointer heap_tid, Relation heap,
				 IndexUniqueCheck check_unique, bool index_unchanged, IndexInfo *index_info);

/* scan.cpp */
IndexScanDesc hnsw_begin_scan(Relation index, int nkeys, int norderbys);
void hnsw_rescan(IndexScanDesc scan, ScanKey keys, int nkeys, ScanKey orderbys, int norderbys);
bool hnsw_get_tuple(IndexScanDesc scan, ScanDirection direction);
void hnsw_end_scan(IndexScanDesc scan);

/* vacuum.cpp */
IndexBulkDeleteResult *hnsw_bulk_delete(IndexVacuumInfo *info, IndexBulkDeleteResult *stats,
										IndexBulkDeleteCallback callback, void *callback_state);
IndexBulkDeleteResult *hnsw_vacuum_cleanup(IndexVacuumInfo *info, IndexBulkDeleteResult *stats);
pages::RowSample sample_rows(Relation index, std::span<ItemPointerData> room);

/* cost.cpp */
void hnsw_cost_estimate(PlannerInfo *root, IndexPath *path, double loop_count, Cost *startup_cost, Cost *total_cost,
						Selectivity *selectivity, double *correlation, double *pages);

/* merge_calls.cpp */
extern const pages::IndexMethod kMethod;

/* Phases of pg_stat_progress_create_index (beside PostgreSQL's "initializing"). */
constexpr int64 kPhaseLoad = 2;   /* reading the table: blocks of it */
constexpr int64 kPhaseGraph = 3;  /* building the graph: tuples loaded */
constexpr int64 kPhaseValues = 4; /* writing values stored apart: tuples */
constexpr int64 kPhaseWrite = 5;  /* writing the graph: blocks of the index */
constexpr int64 kPhaseLog = 6;    /* writing WAL: blocks of the index */
char *hnsw_build_phase_name(int64 phase);

} /* namespace vecext::hnsw */
