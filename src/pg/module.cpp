/*
 * module.cpp: what happens when PostgreSQL loads the library.
 *
 * Each part of the extension defines its settings and hooks in a function of
 * its own; this file only calls them, in order.
 */
#include "pg/compat.h"

extern "C" {
#include "utils/guc.h"
}

#include "foreign/exchanged_tables.h"
#include "foreign/local_reads.h"
#include "foreign/options.h"
#include "foreign/paths.h"
#include "pg/storage/hot_updates.h"
#include "payload/payload_outdated.h"
#include "payload/read/listing.h"
#include "search/plan/unread_distance.h"
#include "search/plan/vector_path.h"
#include "hnsw/access_method.h"
#include "hnsw/column_guard.h"
#include "hnsw/copy/use.h"
#include "hnsw/gpu_helper.h"
#include "hnsw/pages/options.h"
#include "hnsw/pages/pgvector_settings.h"
#include "inverted/access_method.h"
#include "inverted/pages/options.h"
#include "pages/index_references.h"
#include "pages/merge_launcher.h"
#include "pages/merge_room.h"
#include "pages/merge_worker.h"
#include "pages/placement.h"
#include "pg/settings.h"
#include "versions/text_indexes.h"

extern "C" {
PG_MODULE_MAGIC;

PGDLLEXPORT void _PG_init(void);
}

void _PG_init(void)
{
	vecext::hnsw::load_pgvector_first(); /* it can fail, so nothing is defined before */
	vecext::pg::define_settings();
	vecext::search::define_filtered_scan();
	vecext::hnsw::define_copies();
	vecext::hnsw::define_gpu_setting();
	vecext::pages::define_pinned_memory();
	vecext::pages::define_merge_room();
	vecext::payload::define_hot_updates();
	vecext::foreign::define_read_consistency();
	MarkGUCPrefixReserved("vecext");
	vecext::hnsw::define_hnsw_options();
	vecext::hnsw::define_column_guard();
	vecext::inverted::define_inverted_options();
	vecext::pages::register_merges(vecext::inverted::kMethod);
	vecext::pages::register_merges(vecext::hnsw::kMethod);
	vecext::pages::define_merge_launcher();
	vecext::pages::define_placement(vecext::hnsw::kMethod, vecext::inverted::kMethod);
	vecext::pages::define_index_references();
	vecext::search::define_unread_distance();
	vecext::payload::define_outdated_indexes();
	vecext::versions::define_text_index_warnings();
	vecext::foreign::define_local_reads();
	vecext::foreign::define_exchanged_tables();
	vecext::foreign::define_id_statistics();
	vecext::pg::list_rows = vecext::payload::list_matching_rows;
}
