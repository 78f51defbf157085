/* elements.h: the signs and magnitudes that stand for a vector's values, in documents and in queries. */
#pragma once

#include <algorithm>
#include <cmath>
#include <limits>

#include "core/postings/format.h"

namespace vecext::postings {

/* The cosine operator squares norms in float. Outside this range they may overflow or lose their
 * precision, and then its result is far from the true cosine. */
inline constexpr double kLeastSquaredNorm = 0x1p-100, kGreatestSquaredNorm = 0x1p120;

class Elements {
public:
	Elements(Similarity similarity, VectorView vector) : values_(vector.values)
	{
		if (similarity != Similarity::kCosine)
			return;
		double squares = 0;
		for (uint32_t i = 0; i < vector.count; i++)
			squares += static_cast<double>(values_[i]) * values_[i];
		factor_ = squares >= kLeastSquaredNorm && squares <= kGreatestSquaredNorm ? 1 / std::sqrt(squares) : 0;
	}

	bool has_extreme_norm() const { return factor_ == 0; }

	Sign sign(uint32_t i) const
	{
		if (has_extreme_norm())
			return Sign::kUnbounded;
		return values_[i] < 0 ? Sign::kNegative : Sign::kPositive;
	}

	/* Always positive. Under cosine it is divided by the norm. */
	float magnitude(uint32_t i) const
	{
		return std::max(static_cast<float>(std::fabs(values_[i]) * factor_), std::numeric_limits<float>::denorm_min());
	}

private:
	const float *values_;
	double factor_ = 1;
};

} /* namespace vecext::postings */
