/*
 * scale.h: fits a query into scores of 16 bits, and turns scores back into bounds of distances.
 *
 * Every rounding goes towards a higher score. README.md lists them under "Why the bound holds".
 */
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <span>

#include "core/postings/format.h"

namespace vecext::postings {

/* A list that the query reads. */
struct QueryTerm {
	List list;
	float magnitude; /* of the query's element */
	Sign sign;       /* of the products */
	uint16_t weight; /* for the kernels */
};

class Scale {
public:
	/* The score of a document in a list of Sign::kUnbounded. No sum reaches it. */
	static constexpr uint16_t kUnboundedScore = UINT16_MAX;

	Scale() = default;
	/* Takes the terms in the order of their keys. Sets their weights, makes them unbounded if the
	 * operator may overflow, and reorders them. */
	Scale(Similarity similarity, std::span<QueryTerm> terms, uint32_t query_length, uint32_t longest_document);

	/* The score of a document without postings. */
	uint16_t zero() const { return zero_; }
	/* Whether a document with postings can have that score too. */
	bool is_zero_ambiguous() const { return is_zero_ambiguous_; }
	bool may_overflow() const { return std::isinf(ceiling_); }

	/* No document with this score is nearer. A higher score never has a greater bound. */
	double bound(uint16_t score) const
	{
		const double similarity =
			score == kUnboundedScore ? ceiling_ : std::min(ceiling_, (score + offset_) * unit_ + underflow_);
		return similarity_ == Similarity::kCosine ? 1 - std::max(similarity, -1.0) : -similarity;
	}

private:
	void assign_weights(std::span<QueryTerm> terms, double rounding, uint32_t most_common);

	Similarity similarity_ = Similarity::kInnerProduct;
	bool is_zero_ambiguous_ = false;
	uint16_t zero_ = 0;
	int32_t offset_ = 0;
	double unit_ = 1;      /* the similarity that one point of a score stands for */
	double underflow_ = 0; /* the operator's absolute error */
	double ceiling_ = 0;   /* no document is more similar */
};

} /* namespace vecext::postings */
