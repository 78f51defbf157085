/*
 * build.h: makes a segment from vectors, or from other segments.
 *
 * To index more vectors than fit in memory, write a temporary segment whenever the builder is
 * full, and merge these at the end. Merging loses no precision.
 */
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "vecext/postings/segment.h"

namespace vecext::postings {

/* Makes one segment. Drop the arena afterwards. */
class Builder {
public:
	/* Memory grows on demand: 12 bytes for an element, and up to 100 for a distinct key.
	 * write() takes another 250 kB that the limit does not count. */
	static Builder *create(Arena arena, Similarity similarity, size_t memory_limit);

	/* Takes the vector as the table has it, also for cosine. It may be empty. */
	virtual void add(Row row, VectorView vector) = 0;
	virtual void add_null(Row row) = 0;
	/* Gives the segment a vocabulary. Call it for all texts or for none, with their packed spellings (words.h). */
	virtual void add_words(std::string_view packed) = 0;
	virtual uint32_t documents() const = 0;
	/* If so, add nothing more. An empty builder is never full. */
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

/* A merge takes this much memory for each input, 2 bits for each document and list, and 250 kB.
 * A vocabulary adds up to 16 bytes for each term. */
inline constexpr size_t kMergeBytesPerInput = 36 * 1024;

/* ErrorKind::kLimitExceeded for more than kMaxDocuments. */
Status check_merged_documents(uint64_t documents);

/* Writes the documents of the inputs, in order, as one segment. It drops removed rows. It keeps killed
 * ones, because a standby may still see them. No row may be removed meanwhile.
 * More than kMaxDocuments give ErrorKind::kLimitExceeded. */
Result<Segment> merge_segments(Arena arena, std::span<const MergeInput> inputs, PageWriter &writer, uint64_t number,
							   Similarity similarity);

} /* namespace vecext::postings */
