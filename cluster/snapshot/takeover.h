/*
 * takeover.h: a start on a storage folder that Qdrant has used. Its files are never changed.
 *
 * The database records the import, so a new database gets a new import. Each collection arrives in one
 * transaction, and no port opens before the last. So after a crash, the next start adds the missing ones.
 * Both functions throw std::runtime_error with the steps to take.
 */
#pragma once

#include "snapshot/context.h"

namespace vecext::snapshot {

/* Imports into a single node without collections. Any other node only logs that the files are unused. */
void take_over_qdrant_files(const Context &context);

/* For a peer that is in no cluster yet. Only the first peer can import, so this throws for another. */
bool must_import_before_founding(const config::Settings &settings);

} /* namespace vecext::snapshot */
