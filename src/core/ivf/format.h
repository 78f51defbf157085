/* format.h: the stored structures of a segment of dense vectors. README.md draws them. */
#pragma once

#include "core/postings/streams.h"
#include "core/quantizer/rabitq_factors.h"
#include "vecext/ivf/codes.h"

namespace vecext::ivf {

using postings::Block;
using postings::kPageBytes;
using postings::PageKind;
using postings::read_as;
using postings::Row;
using postings::RowEntry;
using postings::Segment;
using postings::Source;
using postings::Stream;
using postings::StreamReader;
using postings::StreamWriter;

/* The most that chance adds to ListHead::error. Beyond it, the error is a bias, which has no long tail. */
inline constexpr float kErrorOfCloseRows = 1.5F;

/* A row that is so many times as far out as the median does not count for a mean. */
inline constexpr float kOutlierFactor = 4;

inline RabitqFactors factors_of_code(const uint8_t *code, uint32_t padded)
{
	return read_as<RabitqFactors>(code + padded / 2);
}

/* The content of the page that Segment::dictionary names. */
struct SegmentHeader {
	Stream heads, lists, codes;
};
static_assert(sizeof(SegmentHeader) == 48);

/* It follows the coded mean of its list. The first head has the mean of the whole segment, and no blocks. */
struct ListHead {
	uint32_t first_block, blocks;
	float mean_square; /* the squared length of the coded mean, from the index's centre */
	/* A list is ranked by the best point on a ray from the segment's mean through its own. A *stretch* t is a place on
	 * that ray, and has the key t * (slope - product_weight() * p) + t² * curvature. Here p is the query's product with
	 * this mean, less that with the segment's. The rows lie about as far out as these two stretches. */
	float slope, curvature, least_stretch, greatest_stretch;
	/* The standard deviation of an entry's estimate, for each unit of its scale and of the query's distance from the
	 * mean. */
	float error;
	uint32_t has_outliers; /* 1 if every search scans it, else 0 */
};
static_assert(sizeof(ListHead) == 36);

/* It follows the 1-bit codes of a block. A free slot has an infinite `add`. */
struct BlockEntries {
	float add[kBlockSlots], scale[kBlockSlots];
	uint32_t documents[kBlockSlots];
	/* Copies from the row map, for tests against a bitmap. VACUUM does not change them. */
	uint8_t rows[kBlockSlots * RowEntry::kBytes];
};
static_assert(sizeof(BlockEntries) == 576);

struct Sizes {
	explicit Sizes(uint32_t dimensions)
		: code(fine_code_bytes(dimensions)), head(code + sizeof(ListHead)),
		  block_codes(code_block_bytes(padded_dims(dimensions), 1)), block(block_codes + sizeof(BlockEntries))
	{
	}

	size_t code, head, block_codes, block;
};

/* A segment whose header has been read. Its documents are sorted by their RowKind. It must not be moved. */
class OpenSegment {
public:
	OpenSegment(postings::PageReader &reader, const Segment &segment, Status &status)
		: source(reader, segment, status), sizes(segment.longest)
	{
	}

	/* Functions that return false have left the reason in the status. With a coder, it checks the dimensions too. */
	bool read_header(const Coder *coder = nullptr);

	uint32_t coded_documents() const { return static_cast<uint32_t>(header.codes.bytes / sizes.code); }
	uint32_t first_document(RowKind kind) const;
	uint32_t end_document(RowKind kind) const;

	Source source;
	Sizes sizes;
	SegmentHeader header = {};
};

} /* namespace vecext::ivf */
