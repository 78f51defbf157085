/*
 * segment_builder.cpp: see segment_builder.h.
 */
#include "inverted/write/segment_builder.h"

namespace vecext::inverted {

/* Codes get a third of the memory. Learning centroids from all of them takes the rest. */
SegmentBuilder::SegmentBuilder(Arena arena, OpclassTraits traits, Size memory_limit)
	: memory_limit_(memory_limit),
	  sparse_(traits.kind != ValueKind::kMultivector ? postings::Builder::create(arena, traits.similarity, memory_limit)
													 : nullptr),
	  coded_(arena, memory_limit / 3)
{
}

void SegmentBuilder::add(postings::Row row, const ValueContent &value, bool is_null)
{
	if (sparse_ == nullptr)
		coded_.add(row, value.codes);
	else if (is_null)
		sparse_->add_null(row);
	else
		sparse_->add(row, value.vector);
	if (!value.words.empty())
		sparse_->add_words(value.words);
}

Segment SegmentBuilder::write(postings::PageWriter &writer, uint64 number, SegmentUse use)
{
	if (sparse_ != nullptr)
		return sparse_->write(writer, number);
	return coded_.write({writer, number, use == SegmentUse::kSearched ? memory_limit_ / 3 * 2 : 0});
}

Result<Segment> merge_inputs(Arena arena, OpclassTraits traits, std::span<const postings::MergeInput> inputs,
							 postings::PageWriter &writer, uint64 number, SegmentUse use)
{
	if (traits.kind != ValueKind::kMultivector)
		return postings::merge_segments(arena, inputs, writer, number, traits.similarity);
	const Size memory = use == SegmentUse::kSearched ? Size{1024} * maintenance_work_mem : 0;
	return multivector::merge_segments(arena, inputs, {writer, number, memory});
}

} /* namespace vecext::inverted */
