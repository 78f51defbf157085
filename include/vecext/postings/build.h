/*
 * build.h: makes a segment from vectors, or from other segments.
 *
 * To index more vectors than fit in memory, write a temporary segment whenever the builder is
 * full, and merge these at the end. Merging loses no precision.
 */
#pragma once

#include <cstddef>
#include <span>

#include "vecext/postings/segment.h"

namespace vecext::postings {

/* Makes one segment. Drop the arena afterwards. */
class Builder {
public:
	/* Memory grows on demand: 12 bytes for an element, and up to 100 for a distinct key. */
	static Builder *create(Arena arena, Similarity similarity, size_t memory_limit);

	/* Takes the vector as the table has it, also for cosine. It may be empty. */
	virtual void add(Row row, VectorView vector) = 0;
	virtual void add_null(Row row) = 0;
	virtual uint32_t documents() const = 0;
	/* If so, add nothing more. The limit includes what write() needs. An empty builder is never full. */
	virtual bool is_full() const = 0;
	/* A segment without documents has no pages. */
	virtual Segment write(PageWriter &writer, uint64_t number) = 0;

protected:
	~Builder() = default;
};

struct MergeInput {
	PageReader *reader;
	Segment segment;
};

/* A merge takes this much memory for each input, and 2 bits for each document. */
inline constexpr size_t kMergeBytesPerInput = 36 * 1024;

/* Writes the live documents of the inputs, in order, as one segment. Rows may be killed meanwhile,
 * but not removed. More than kMaxDocuments give ErrorKind::kLimitExceeded. */
Result<Segment> merge_segments(Arena arena, std::span<const MergeInput> inputs, PageWriter &writer, uint64_t number);

} /* namespace vecext::postings */
