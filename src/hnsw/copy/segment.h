/*
 * segment.h: the System V shared memory segment that holds a copy.
 *
 * A segment is marked for removal as soon as it is made. Linux still lets processes attach it, and
 * frees it when the last one detaches or dies. Only the pages that are touched take memory.
 * Nothing here raises an error; a failure leaves its reason in errno.
 */
#pragma once

#include <cstddef>

namespace vecext::hnsw {

/* The size of a huge page. Segments are sized, attached and filled in these steps. */
constexpr size_t kExtentBytes = size_t{2} << 20;
/* What release_segment() leaves of a segment: a whole page on every architecture. */
constexpr size_t kSegmentHeaderBytes = size_t{64} << 10;

struct Segment {
	int id;
	std::byte *memory; /* null: it could not be made or attached */
	size_t bytes;
};

Segment create_segment(size_t bytes);
Segment attach_segment(int id, size_t bytes);
void detach_segment(const Segment &segment);

/* Gives the memory behind the header back at once, though idle processes still have it attached.
 * Whoever reads on finds zeros. */
void release_segment(const Segment &segment);

/* Makes an extent resident. True if it became a huge page. */
bool fill_extent(std::byte *extent);

} /* namespace vecext::hnsw */
