/*
 * retired_handler.h: the access method of pgvector's indexes when pgvector's library is gone.
 *
 * PostgreSQL opens every index of a table to plan or write, and even to drop that index. With this
 * handler, an index has no scans and ignores changes. It only keeps its definition until
 * vecext-adopt has built its replacement (sql/adopt/README.md).
 */
#pragma once

#include "hnsw/access_method.h"

namespace vecext::hnsw {

IndexAmRoutine *retired_routine();

} /* namespace vecext::hnsw */
