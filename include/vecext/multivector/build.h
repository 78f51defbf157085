/*
 * build.h: makes a segment from coded multivectors, or from other segments.
 *
 * Each segment learns its own centroids, so they follow the data from merge to merge. The rules of
 * vecext/postings/pages.h hold. src/core/multivector/README.md describes the format.
 */
#pragma once

#include "vecext/multivector/codes.h"
#include "vecext/postings/build.h"

namespace vecext::multivector {

using postings::Row;
using postings::Segment;

/* A search compares all codes of a segment with fewer points than this. It has no centroids. */
inline constexpr uint32_t kLeastClusteredPoints = 256;

struct SegmentTarget {
	postings::PageWriter &pages;
	uint64_t number;
	/* For learning centroids: about 60 bytes for each element of one. Less memory gives fewer and
	 * coarser ones. With 0 there are none, which suits a segment that exists only to be merged. */
	size_t memory_limit;
};

/* Makes one segment. Drop the arena afterwards. */
class Builder {
public:
	Builder(Arena arena, size_t memory_limit);

	/* Copies the codes. All but NULLs must have the same dimensions. */
	void add(Row row, const CodedRows &codes);
	uint32_t documents() const { return documents_.size(); }
	/* If so, add nothing more. An empty builder is never full. */
	bool is_full() const { return bytes_ > memory_limit_ || documents() == kMostDocuments; }
	/* A segment without documents has no pages. */
	Segment write(const SegmentTarget &target) const;

private:
	static constexpr uint32_t kMostDocuments = 1 << 24;

	struct Document {
		Row row;
		CodedRows codes;
	};

	Arena arena_;
	size_t memory_limit_, bytes_ = 0;
	ArenaVector<Document> documents_;
};

/* As postings::merge_segments(). It reads the inputs twice if it learns centroids. */
Result<Segment> merge_segments(Arena arena, std::span<const postings::MergeInput> inputs, const SegmentTarget &target);

} /* namespace vecext::multivector */
