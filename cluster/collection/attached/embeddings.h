/*
 * embeddings.h: the tables and functions in qdrant_storage that keep, check and describe embedded columns.
 *
 * cluster/embedding does their work, and sql/fdw gives them their names in qdrant_admin.
 */
#pragma once

#include <string>

namespace vecext::collection {

/* A part of attachments_script(). It defines is_stamp(table, column number). */
std::string embeddings_script();

} /* namespace vecext::collection */
