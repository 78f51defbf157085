/*
 * documents.h: the stored structures of a segment of multivectors, and a reader that checks their bounds.
 * README.md draws them.
 */
#pragma once

#include <span>

#include "core/postings/streams.h"
#include "vecext/multivector/codes.h"

namespace vecext::multivector {

using postings::Block;
using postings::kPageBytes;
using postings::PageKind;
using postings::Stream;
using postings::StreamReader;
using postings::StreamWriter;

/* The content of the page that Segment::dictionary names. */
struct SegmentHeader {
	Stream extents, sets, codes, centroids;
	float radius; /* see Codebook::Stored */
	uint32_t unused;
};
static_assert(sizeof(SegmentHeader) == 72);

/* Where a document begins in the codes and in the sets. A last one marks the end of both. */
struct Extent {
	uint64_t row, member;
};

/* Functions that return false have left the reason in the source's status. */
bool read_header(postings::Source &source, SegmentHeader &header);

/* What it returns lasts until the next call for the same stream. Ascending documents are the cheapest. */
class DocumentReader {
public:
	DocumentReader(Arena arena, postings::Source &source, const SegmentHeader &header);

	bool read_codes(uint32_t document, CodedRows &codes);
	/* The numbers of centroids are not checked. */
	bool read_set(uint32_t document, std::span<const uint16_t> &set);
	/* Calls use(first, centroids) for each of several batches of centroids. */
	template <class Use> bool for_each_centroid_batch(const Use &use);
	/* Gives its buffers back to the arena. */
	void close();

private:
	bool read_extents(uint32_t document, Extent &first, Extent &end);

	postings::Source *source_;
	uint32_t dimensions_;
	StreamReader extents_, sets_, codes_, centroids_;
};

template <class Use> bool DocumentReader::for_each_centroid_batch(const Use &use)
{
	const size_t row_bytes = coded_row_bytes(dimensions_);
	const auto batch = static_cast<uint32_t>((2 * kPageBytes / row_bytes / 8 + 1) * 8);
	for (uint32_t first = 0; first < source_->segment().terms; first += batch) {
		const uint32_t count = std::min(batch, source_->segment().terms - first);
		const uint8_t *bytes = centroids_.read(first * row_bytes, count * row_bytes);
		if (bytes == nullptr || !use(first, CodedRows{bytes, count, dimensions_}))
			return false;
	}
	return true;
}

} /* namespace vecext::multivector */
