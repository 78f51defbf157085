/* middle.cpp: see middle.h and vecext/ivf/middle.h. */
#include "core/ivf/middle.h"

#include <algorithm>
#include <cmath>
#include <new>
#include <string_view>
#include <unordered_set>

#include "core/ivf/format.h"
#include "core/quantizer/vectors.h"
#include "vecext/ivf/middle.h"

namespace vecext::ivf {
namespace {

float square_between(const float *a, const float *b, size_t dimensions)
{
	return ordered_sum(dimensions, [=](size_t d) { return (a[d] - b[d]) * (a[d] - b[d]); });
}

float take_median(std::vector<float> &values)
{
	const auto middle = values.begin() + static_cast<ptrdiff_t>(values.size() / 2);
	std::ranges::nth_element(values, middle);
	return *middle;
}

/* Copies, such as those of a placeholder, need no precise codes. So they must not draw the centre to them. */
std::vector<const float *> distinct_rows(std::span<const float> rows, size_t dimensions)
{
	std::unordered_set<std::string_view> seen;
	std::vector<const float *> distinct;
	for (size_t first = 0; first < rows.size(); first += dimensions)
		if (seen.emplace(reinterpret_cast<const char *>(&rows[first]), dimensions * sizeof(float)).second)
			distinct.push_back(&rows[first]);
	return distinct;
}

/* Wild rows would move a mean away from all others. The median of each dimension stays among the majority. */
std::vector<const float *> without_outliers(std::vector<const float *> rows, size_t dimensions)
{
	constexpr size_t kRowsForMedian = 255;
	std::vector<float> median(dimensions), values(std::min(rows.size(), kRowsForMedian));
	for (size_t d = 0; d < dimensions; d++) {
		for (size_t i = 0; i < values.size(); i++)
			values[i] = rows[i * rows.size() / values.size()][d];
		median[d] = take_median(values);
	}
	const auto square_of = [&](const float *row) { return square_between(row, median.data(), dimensions); };
	values.resize(rows.size());
	std::ranges::transform(rows, values.begin(), square_of);
	const float most = kOutlierFactor * kOutlierFactor * take_median(values);
	std::erase_if(rows, [&](const float *row) { return square_of(row) > most; });
	return rows;
}

} /* namespace */

std::vector<float> usual_rows(std::span<const float> rows, size_t dimensions)
{
	std::vector<float> usual;
	for (const float *row : without_outliers(distinct_rows(rows, dimensions), dimensions))
		usual.insert(usual.end(), row, row + dimensions);
	return usual;
}

/* A mean of logarithms is one figure for each centre. So two centres cannot each seem better than the other, even
 * where the rows fall into two distant groups. */
double misfit_of(std::span<const float> rows, std::span<const float> centre, double least_square)
{
	constexpr double kStandardErrors = 3;
	const size_t dimensions = centre.size();
	const std::vector<const float *> distinct = distinct_rows(rows, dimensions);
	if (distinct.size() < kFewestRowsToJudge)
		return 1;
	const std::vector<const float *> usual = without_outliers(distinct, dimensions);
	std::vector<float> middle(dimensions);
	for (const float *row : usual)
		for (size_t d = 0; d < dimensions; d++)
			middle[d] += row[d] / static_cast<float>(usual.size());
	/* Rows lie nearer to their own mean than new ones would. */
	const double flattery = std::pow(1 - 1 / static_cast<double>(usual.size()), 2);
	double sum = 0, squares = 0;
	for (const float *row : distinct) {
		const double gain = std::log((square_between(row, centre.data(), dimensions) + least_square) /
									 (square_between(row, middle.data(), dimensions) / flattery + least_square));
		sum += gain;
		squares += gain * gain;
	}
	const auto count = static_cast<double>(distinct.size());
	const double mean = sum / count, variance = std::max(squares / count - mean * mean, 0.0);
	return std::exp(mean - kStandardErrors * std::sqrt(variance / (count - 1)));
}

Result<double> misfit_of_centre(std::span<const float> rows, std::span<const float> centre) noexcept
{
	/* Near copies differ from their own mean by its rounding, and no centre would end that. */
	constexpr double kRoundingShare = 1e-9, kLeastSquare = 1e-37;
	try {
		const double square = ordered_dot(centre.data(), centre.data(), centre.size());
		return misfit_of(rows, centre, kRoundingShare * square + kLeastSquare);
	} catch (const std::bad_alloc &) {
		return Status::error(ErrorKind::kOutOfMemory, "out of memory");
	}
}

Result<size_t> keep_usual_rows(std::span<float> rows, size_t dimensions) noexcept
{
	try {
		const std::vector<float> usual = usual_rows(rows, dimensions);
		std::ranges::copy(usual, rows.begin());
		return usual.size() / dimensions;
	} catch (const std::bad_alloc &) {
		return Status::error(ErrorKind::kOutOfMemory, "out of memory");
	}
}

} /* namespace vecext::ivf */
