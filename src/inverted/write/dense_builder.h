/*
 * dense_builder.h: makes one segment of dense vectors, from rows and from other segments. If the index has no centre
 * yet, it learns one from its first rows. Rows whose codes have the former centre are read from the table again.
 *
 * It keeps within maintenance_work_mem, and puts the rest into a temporary file. Its memory is that of the current
 * context, which must stay current. An error may jump over it.
 */
#pragma once

#include "inverted/pages/indexed_value.h"
#include "inverted/pages/segment_reader.h"
#include "inverted/write/scratch_pages.h"
#include "vecext/ivf/build.h"

namespace vecext::inverted {

class DenseBuilder {
public:
	/* Nobody else may give the index a centre meanwhile, unless this builder gets no floats. */
	DenseBuilder(Relation index, const MetaPage &meta);
	DenseBuilder(const DenseBuilder &) = delete;

	void add(postings::Row row, const ValueContent &value, bool is_null);
	/* It reports its progress to the writer. */
	void add_segment(SegmentReader &reader, const Segment &segment, postings::PageWriter &writer);
	uint64 documents() const { return rows_->documents() + waiting_rows_.size() + former_rows_.size(); }
	/* Null until there is a centre. */
	const ivf::Coder *coder() const { return coder_; }
	/* Gives an index its first centre, from rows of RowKind::kCoded. */
	void learn_centre(std::span<const float> rows, uint32 dimensions);
	bool is_full() const { return documents() >= ivf::kFullSegmentRows; }

	/* If too few vectors have come for a centre, calls take(row, value) for each, and leaves them out. */
	template <class Take> void give_back_few_vectors(Take take)
	{
		if (waiting_rows_.size() >= kFewestRowsForCentre)
			return;
		for (uint32 i = 0; i < waiting_rows_.size(); i++)
			take(waiting_rows_[i], IndexedValue{{.dense = {waiting_values(i)}}, dimensions_});
		waiting_rows_.clear();
	}

	/* Ends the builder. A segment without documents has no pages. */
	Segment write(postings::PageWriter &writer, uint64 number);
	/* Ends it without a segment. */
	void discard() { scratch_.close(); }
	/* Call it in the change of the metapage that publishes the segment. */
	void publish_centre(MetaPage &meta) const;

private:
	std::span<const float> waiting_values(uint32 i) const
	{
		return {waiting_values_.begin() + Size{i} * dimensions_, dimensions_};
	}
	void add_values(postings::Row row, std::span<const float> values);
	void code_waiting_rows();
	void add_former_row(postings::Row row, postings::PageWriter &progress);
	void read_former_rows(postings::PageWriter &progress);

	Relation index_;
	MetaPage meta_;
	Metric metric_;
	Size memory_ = Size{1024} * maintenance_work_mem;
	ScratchPages scratch_{scratch_memory(ValueKind::kDense)};
	ivf::Builder *rows_;
	const ivf::Coder *coder_;
	uint8 *code_ = nullptr;
	ArenaVector<postings::Row> former_rows_; /* to be read from the table */

	/* The rows that a new centre is learned from. */
	uint32 dimensions_ = 0;
	ArenaVector<postings::Row> waiting_rows_;
	ArenaVector<float> waiting_values_;
	std::span<uint8> new_centre_;
	CentrePlace written_centre_ = {};
};

} /* namespace vecext::inverted */
