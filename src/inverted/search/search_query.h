/*
 * search_query.h: the query of an exact search, which is a sparse vector or a textquery.
 *
 * It hides that difference from the stream of candidates and from those who measure rows.
 */
#pragma once

#include "inverted/pages/segment_reader.h"
#include "inverted/search/query_terms.h"
#include "types/textquery.h"
#include "vecext/postings/search.h"

namespace vecext::inverted {

/* How the operand of &&, or of @@ for texts, relates to the query. With kSomeTerms, each match has a term of the
 * query. With kAllTerms, that is also enough. */
enum class OverlapOperand : uint8 { kOther, kSomeTerms, kAllTerms };

/* An error may jump over it. */
class SearchQuery {
public:
	/* It lives in the current memory context. The datum must live as long. */
	SearchQuery(Relation index, NullableDatum query);

	bool is_null() const { return value_.is_null(); }
	bool is_empty() const { return value_.vector.count == 0; }
	/* False if the index may hold other dimensions, or cuts its texts into other tokens. */
	bool has_bounds(const MetaPage &meta) const;
	/* Whether estimate() is the distance. For a text it is only a lower bound. */
	bool is_estimate_exact() const { return !is_text(traits_.kind); }
	/* Whether a row may have several entries. */
	bool repeats_rows() const { return traits_.kind == ValueKind::kTextArray && !has_fields_; }

	postings::Search *open_search(Arena arena, SegmentReader &reader, std::span<const Segment> segments) const;

	/* The query must not be NULL for the rest. This takes what the index stores. */
	Comparison estimate(postings::VectorView entry) const;
	/* This takes a detoasted value of the table, and leaves garbage in the current memory context.
	 * A vector of other dimensions gets the least distance. */
	Comparison measure(Datum value) const;
	OverlapOperand relate(Datum operand) const;
	/* Null unless the operand is this very textquery. It spares parsing it again. */
	const bm25::TextQuery *text_query_if(Datum operand) const;

private:
	OpclassTraits traits_;
	types::TextRanker *ranker_; /* null for vectors and NULL */
	IndexedValue value_;        /* of a textquery, its keys */
	QueryTerms terms_;
	bool has_other_tokens_, has_fields_;
	Datum datum_;
};

} /* namespace vecext::inverted */
