/*
 * retired_handler.cpp: the access method of pgvector's indexes when pgvector's library is gone.
 *
 * PostgreSQL opens every index of a table to plan or write, and even to drop that index. With this
 * handler, an index has no scans and ignores changes. It only keeps its definition until
 * vecext-adopt has built its replacement (sql/adopt/README.md).
 */
#include "hnsw/access_method.h"

VECEXT_FUNCTION(vecext_retired_handler)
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
	PG_RETURN_POINTER(routine);
}
