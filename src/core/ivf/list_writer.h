/* list_writer.h: turns the fine codes of a list into its head and its blocks of 1-bit codes. */
#pragma once

#include "core/ivf/format.h"

namespace vecext::ivf {

/* An entry of a list while a segment is built. Its fine code follows it. */
struct EntryRecord {
	uint32_t place; /* among all entries of the segment */
	uint32_t document;
	uint8_t row[RowEntry::kBytes];
	bool is_home; /* each document has one such entry */
	uint8_t unused;
};
static_assert(sizeof(EntryRecord) == 16);

/* Codes at equal distances from each other. */
struct CodeArray {
	const uint8_t *first;
	size_t stride, count;

	const uint8_t *operator[](size_t i) const { return first + i * stride; }
};

/* Writes the 1-bit code of a row's offset from a mean, and returns its factors. They estimate the row's graph
 * distance, less the query's base, plus product_weight() times its product with the mean. `scratch` has room for a
 * point. All machines get the same bits. */
CodeFactors encode_entry(const Coder &coder, const uint8_t *fine_code, const float *mean, float *scratch,
						 uint64_t *bits);

/* clusters.h explains the outliers. */
enum class ListKind : uint8_t { kByDirection, kFarRows, kNearRows };

class ListWriter {
public:
	/* Writes the first head, with the mean of a sample of the segment's rows. */
	ListWriter(Arena arena, const Coder &coder, postings::SegmentWriter &segment, CodeArray sample);

	const float *segment_mean() const { return segment_mean_; }
	uint32_t lists() const { return lists_; }

	/* Takes at least one EntryRecord, each with its code. */
	void add_list(const uint8_t *records, size_t count, ListKind kind);
	void finish(SegmentHeader &header);

private:
	struct Errors;

	/* Leaves the coded mean in `mean` and in head_. Leaves the rows' squared distances from the segment's mean in squares_. */
	void find_mean(CodeArray codes, float *mean);
	ListHead head_for(uint32_t blocks);
	void write_head(const ListHead &head);
	void write_block(const uint8_t *records, size_t count, Errors &errors);

	const Coder *coder_;
	Sizes sizes_;
	StreamWriter heads_, blocks_;
	uint32_t lists_ = 0, next_block_ = 0;
	float *segment_mean_, *mean_, *point_;
	float *centre_; /* rotated */
	ArenaVector<float> lengths_, squares_;
	uint8_t *head_, *segment_head_; /* coded means */
	uint64_t *bits_, *block_;
};

} /* namespace vecext::ivf */
