/* verify.h: checks that a segment is well formed, and that it holds the vectors of the table. */
#pragma once

#include <cstdint>

#include "vecext/postings/segment.h"

namespace vecext::postings {

/* A digest of a segment. It takes 8 bytes for each document and up to 32 for each term. */
class Digest {
public:
	/* Whether the document has exactly the postings that this vector gives. It compares hashes of
	 * 48 bits and reads no page. Pass an empty vector for NULL. */
	virtual bool matches(uint32_t document, Similarity similarity, VectorView vector) const = 0;

protected:
	~Digest() = default;
};

/* Reads the whole segment and returns its first fault. It checks the trees, the order of keys and
 * documents, the codes, the flags in the row map, and each count in `segment` except `dead`. */
Result<const Digest *> verify_segment(Arena arena, PageReader &reader, const Segment &segment, Similarity similarity);

} /* namespace vecext::postings */
