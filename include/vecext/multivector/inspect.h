/* inspect.h: lists the pages of a segment of multivectors, and verifies them. */
#pragma once

#include "vecext/multivector/codes.h"

namespace vecext::multivector {

/* Visits each page of the segment once. It reads only those that lead to others. */
Status visit_pages(postings::PageReader &reader, const postings::Segment &segment, postings::PageVisitor &visitor);

/* Equal codes have equal hashes. */
uint64_t hash_of_codes(const CodedRows &codes) noexcept;

/* Reads the whole segment and returns its first fault, or else the hash of each document's codes. It
 * checks the trees, the extents, sets and codes of the documents, the centroids, the flags in the row
 * map, and each count in `segment` except `dead`. */
Result<const uint64_t *> verify_segment(Arena arena, postings::PageReader &reader, const postings::Segment &segment);

} /* namespace vecext::multivector */
