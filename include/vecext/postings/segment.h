/*
 * segment.h: an inverted index over a fixed set of sparse vectors.
 *
 * A segment numbers its vectors from 0 and calls them documents. Only its row map changes after
 * it is written. src/core/postings/README.md describes the format.
 */
#pragma once

#include <cstdint>

#include "vecext/arena.h"
#include "vecext/postings/pages.h"

namespace vecext::postings {

inline constexpr uint32_t kMaxDocuments = uint32_t{1} << 31;

/* The distance is minus the inner product, one minus the cosine, minus the BM25 score of a
 * text (text.h), or the Euclidean one between dense vectors. These numbers are stored. */
enum class Similarity : uint8_t { kInnerProduct = 0, kCosine = 1, kBm25 = 2, kL2 = 3 };

/* At most 16,000 elements, or kMaxTextElements of a text. Keys ascend strictly. Values are finite and not zero. */
struct VectorView {
	const uint32_t *keys;
	const float *values;
	uint32_t count;
};

/* The table row of a document. */
struct Row {
	uint32_t block;
	uint16_t offset; /* 1 to 8,191 */

	bool operator==(const Row &) const = default;
};

/* What the caller stores to find a segment again. It has no padding and may be stored as it is.
 * In a segment of multivectors, the postings are the rows of its documents, the terms are its
 * centroids, `dictionary` names its header, and `longest` is the number of dimensions. For dense
 * vectors, the terms are lists and the postings are their entries. */
struct Segment {
	uint64_t number;   /* the caller's name for it, passed to PageReader::read() */
	uint64_t postings; /* elements of all documents */
	union {
		double squares;         /* sum over the terms of (documents that have the term)^2 */
		double centroid_cosine; /* of multivectors: the mean cosine between a row and its centroid */
		uint64_t tokens;        /* of texts: the sum of their lengths */
	};
	uint32_t documents; /* includes dead, NULL and empty ones */
	uint32_t dead;      /* 0 when written; only the caller uses it */
	uint32_t nulls;
	uint32_t empties;
	uint32_t terms; /* distinct keys */
	uint32_t columns;
	uint32_t pages;
	Block dictionary; /* kNoBlock without terms */
	Block row_map;    /* kNoBlock without documents */
	uint16_t longest; /* no document has more elements */
	uint8_t dictionary_height;
	uint8_t flags;

	static constexpr uint8_t kExtremeNorms = 1, kVocabulary = 2, kBareRuns = 4;
	/* Whether a norm may overflow or underflow in the cosine operator. */
	bool has_extreme_norms() const { return (flags & kExtremeNorms) != 0; }
	bool has_vocabulary() const { return (flags & kVocabulary) != 0; }
	bool has_bare_runs() const { return (flags & kBareRuns) != 0; }
};
static_assert(sizeof(Segment) == 64);

/* Adds to frequencies[i] the number of documents that have keys[i], dead ones included. Keys ascend. */
Status add_document_frequencies(PageReader &reader, const Segment &segment, const uint32_t *keys, uint32_t count,
								uint64_t *frequencies);

/* Visits each page of the segment once. It reads nearly all of them, so free none before it returns. */
Status visit_pages(PageReader &reader, const Segment &segment, PageVisitor &visitor);

} /* namespace vecext::postings */
