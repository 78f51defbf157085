/*
 * segment_builder.h: builds and merges segments with the core's code for the index's kind of values.
 */
#pragma once

#include "inverted/pages/indexed_value.h"
#include "vecext/multivector/build.h"

namespace vecext::inverted {

/* A temporary segment exists only to be merged, so it needs no centroids. */
enum class SegmentUse : uint8 { kSearched, kTemporary };

/* Makes one segment. Drop the arena afterwards. */
class SegmentBuilder {
public:
	SegmentBuilder(Arena arena, OpclassTraits traits, Size memory_limit);

	void add(postings::Row row, const ValueContent &value, bool is_null);
	uint32 documents() const { return sparse_ != nullptr ? sparse_->documents() : coded_.documents(); }
	/* If so, add nothing more. An empty builder is never full. */
	bool is_full() const { return sparse_ != nullptr ? sparse_->is_full() : coded_.is_full(); }
	/* A segment without documents has no pages. */
	Segment write(postings::PageWriter &writer, uint64 number, SegmentUse use);

private:
	Size memory_limit_;
	postings::Builder *sparse_; /* null for multivectors */
	multivector::Builder coded_;
};

/* See postings::merge_segments(). Learning centroids takes up to maintenance_work_mem. */
Result<Segment> merge_inputs(Arena arena, OpclassTraits traits, std::span<const postings::MergeInput> inputs,
							 postings::PageWriter &writer, uint64 number, SegmentUse use);

} /* namespace vecext::inverted */
