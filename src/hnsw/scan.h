/*
 * scan.h: what the extension can tell its own index scans, beyond PostgreSQL's interface.
 */
#pragma once

#include "hnsw/search/sources.h"

namespace vecext::hnsw {

/* Makes a scan of an hnsw index search as Vector Search does for a LIMIT of `rows`. */
void expect_rows(IndexScanDesc scan, uint32 rows, const RecallProbe &probe);

} /* namespace vecext::hnsw */
