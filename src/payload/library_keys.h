/*
 * library_keys.h: how a payload_text_ops index records the versions of Snowball and ICU.
 *
 * GIN's metapage has no room for us. So a row gets one more key for each library that its tokens depend on:
 * the bytes ff 04, the library's number, and its version in the machine's byte order. Tokens in ASCII
 * do not depend on ICU. These keys sort last, no lookup asks for them, and only a REINDEX removes them.
 */
#pragma once

#include "payload/payload_index.h"
#include "vecext/filter/text_libraries.h"

namespace vecext::payload {

/* Adds to the keys of one row. May throw std::bad_alloc. */
void add_library_keys(const filter::TextOptions &options, Arena arena, ArenaVector<filter::IndexKey> *keys);

/* By filter::TextLibrary, and 0 for none. */
using LibraryVersions = std::array<uint32, filter::kTextLibraries.size()>;

/* The versions in the text columns of a GIN index. Of several, it gives one that differs from `current`. */
LibraryVersions read_library_keys(Relation index, const LibraryVersions &current);

} /* namespace vecext::payload */
