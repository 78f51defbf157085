/*
 * schema.h: the tables and functions in qdrant_storage that keep, check and describe attachments.
 */
#pragma once

#include <cstdint>
#include <string>

namespace vecext::collection {

/* The numbers of attachments begin here, far above those of collections. */
inline constexpr uint64_t kFirstAttachment = uint64_t{1} << 48;

/* For each start. It includes embeddings_script() and source_state_script(). It leaves the storage's format alone: an
 * older version does not see the attachments. */
std::string attachments_script();

} /* namespace vecext::collection */
