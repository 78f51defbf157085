/*
 * toast_pages.h: the pages of a TOAST relation and of its B-tree, for toast.cpp.
 *
 * The index is only a hint, because each chunk names its value and its place in it. So a concurrent split needs no
 * care: the functions return false for whatever is unexpected.
 */
#pragma once

#include <span>

#include "pg/compat.h"

namespace vecext::pg {

uint32 toast_chunk_count(const varatt_external &pointer);

/* The leaf of the index that lists the value's first chunk; 0 if that is not known. */
BlockNumber find_leaf(Relation index, Oid value);

/* Fills `chunks` with the addresses of the value's first chunks. */
bool find_chunks(Relation index, Oid value, std::span<ItemPointerData> chunks);

/* Verifies all chunks of a value and joins them in `out`, which has the value's size. The ring may be null. */
bool copy_chunks(Relation toast, BufferAccessStrategy ring, Oid value, std::span<ItemPointerData> chunks,
				 std::span<char> out);

} /* namespace vecext::pg */
