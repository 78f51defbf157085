/*
 * retired_handler.cpp: see retired_handler.h.
 */
#include "hnsw/retired_handler.h"

IndexAmRoutine *vecext::hnsw::retired_routine()
{
	IndexAmRoutine *routine = makeNode(IndexAmRoutine);
	routine->amsupport = 5; /* the highest number in pgvector's operator classes */
	routine->ambuild = [](auto...) { return static_cast<IndexBuildResult *>(palloc0(sizeof(IndexBuildResult))); };
	routine->ambuildempty = [](auto...) {};
	routine->aminsert = [](auto...) { return false; };
	routine->ambulkdelete = [](auto...) -> IndexBulkDeleteResult * { return nullptr; };
	routine->amvacuumcleanup = [](auto...) -> IndexBulkDeleteResult * { return nullptr; };
	routine->amoptions = [](auto...) -> bytea * { return nullptr; };
	routine->amvalidate = [](auto...) { return true; };
	/* PostgreSQL asserts that these exist. It calls none without a clause that matches the index. */
	routine->amcostestimate = [](auto...) { elog(ERROR, "a retired index cannot be planned"); };
	routine->ambeginscan = [](auto...) -> IndexScanDesc { elog(ERROR, "a retired index cannot be scanned"); };
	routine->amrescan = [](auto...) {};
	routine->amendscan = [](auto...) {};
	return routine;
}
