/* inspect.h: lists the pages of a segment of dense vectors, samples its rows, and verifies it. */
#pragma once

#include "vecext/ivf/codes.h"
#include "vecext/postings/segment.h"

namespace vecext::ivf {

/* Visits each page of the segment once. It reads only those that lead to others. Fine codes have PageKind::kCodes. */
Status visit_pages(postings::PageReader &reader, const postings::Segment &segment, postings::PageVisitor &visitor);

struct CodeSample {
	ArenaVector<postings::Row> rows;
	ArenaVector<uint8_t> codes; /* one for each row */
};

/* Draws up to `count` coded documents, evenly over the lists, and appends those that were not removed. */
Status sample_codes(Arena arena, postings::PageReader &reader, const postings::Segment &segment, const Coder &coder,
					uint32_t count, CodeSample &sample);

/* Equal rows have equal hashes. The bytes are the code of a row that has one, and empty otherwise. */
uint64_t hash_of_row(RowKind kind, std::span<const uint8_t> bytes) noexcept;

/* Reads the whole segment and returns its first fault, or else the hash of each document. It checks the trees, the
 * heads, each count in `segment` except `dead`, and that every coded document is in a list with the right 1-bit code.
 * It takes 16 bytes for each document. The coder is null while the index has no centre. */
Result<const uint64_t *> verify_segment(Arena arena, postings::PageReader &reader, const postings::Segment &segment,
										const Coder *coder);

} /* namespace vecext::ivf */
