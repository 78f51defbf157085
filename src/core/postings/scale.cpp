/* scale.cpp: chooses the unit of scores and the weight of each term. */
#include "core/postings/scale.h"

#include <cmath>
#include <limits>

#include "vecext/sparse_limits.h"

namespace vecext::postings {
namespace {

/* The operator's result for a document with each term's greatest product. It adds in the same
 * order and precision, and rounding is monotonic. So this bound has no slack, and it can end a
 * search among any number of tied rows. */
float greatest_inner_product(std::span<const QueryTerm> terms)
{
	float sum = 0;
	for (const QueryTerm &term : terms)
		if (term.sign == Sign::kPositive)
			sum += term.magnitude * term.list.greatest;
	return sum;
}

/* The product that a code of 256 would stand for. */
double reach_of(const QueryTerm &term)
{
	return 256 * step_of(term.list.greatest) * term.magnitude;
}

/* The most that `count` terms of one sign can reach together. */
double greatest_reach(std::span<QueryTerm> terms, Sign sign, uint32_t count)
{
	auto end = std::partition(terms.begin(), terms.end(), [&](const QueryTerm &term) { return term.sign == sign; });
	if (end - terms.begin() > count) {
		std::nth_element(terms.begin(), terms.begin() + count, end,
						 [](const QueryTerm &a, const QueryTerm &b) { return reach_of(a) > reach_of(b); });
		end = terms.begin() + count;
	}
	double sum = 0;
	for (auto term = terms.begin(); term != end; ++term)
		sum += reach_of(*term);
	return sum;
}

} /* namespace */

Scale::Scale(Similarity similarity, std::span<QueryTerm> terms, uint32_t query_length, uint32_t longest_document)
	: similarity_(similarity)
{
	const uint32_t most_common =
		std::min({static_cast<uint32_t>(terms.size()), longest_document, uint32_t{kMaxSparseElements}});
	uint32_t roundings = most_common + 4;
	if (similarity == Similarity::kCosine) {
		roundings += query_length + longest_document;
		/* 2^14 products lose 2^-150 each, and are divided by at least kLeastSquaredNorm. */
		underflow_ = 0x1p-32;
		ceiling_ = 1;
	} else {
		underflow_ = most_common * 0x1p-149;
		ceiling_ = greatest_inner_product(terms);
	}
	if (may_overflow())
		for (QueryTerm &term : terms)
			term.sign = Sign::kUnbounded;

	/* Epsilon is twice the error of one rounding. The other half covers higher orders and our own doubles. */
	const double rounding = roundings * double{std::numeric_limits<float>::epsilon()};
	const double up = greatest_reach(terms, Sign::kPositive, most_common) * (1 + rounding);
	const double down = greatest_reach(terms, Sign::kNegative, most_common);
	/* A posting gains at most one point from its weight's rounding, and one from its own. */
	if (up + down > 0)
		unit_ = (up + down) / (kUnboundedScore - 4 - 2 * most_common);
	zero_ = static_cast<uint16_t>(std::ceil(down / unit_));
	assign_weights(terms, rounding, most_common);
}

void Scale::assign_weights(std::span<QueryTerm> terms, double rounding, uint32_t most_common)
{
	uint32_t added_columns = 0;
	for (QueryTerm &term : terms) {
		if (term.sign == Sign::kNegative) {
			term.weight = static_cast<uint16_t>(reach_of(term) * (1 - rounding) / unit_);
			is_zero_ambiguous_ = true;
		} else if (term.sign == Sign::kPositive) {
			term.weight = static_cast<uint16_t>(std::ceil(reach_of(term) * (1 + rounding) / unit_));
			if (term.list.layout == Layout::kColumn) {
				added_columns++;
				is_zero_ambiguous_ = is_zero_ambiguous_ || term.weight < 256;
			}
		}
	}
	/* The column kernel rounds down, so each column may cost a document one point. */
	offset_ = static_cast<int32_t>(std::min(added_columns, most_common)) - zero_;
}

} /* namespace vecext::postings */
