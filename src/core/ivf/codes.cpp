/* codes.cpp: see vecext/ivf/codes.h. */
#include "vecext/ivf/codes.h"

#include <algorithm>
#include <cmath>
#include <new>
#include <vector>

#include "core/ivf/format.h"
#include "core/ivf/middle.h"
#include "core/quantizer/normalise.h"
#include "core/quantizer/state.h"
#include "vecext/kernels.h"

namespace vecext::ivf {
namespace {

/* Followed by the state of a quantizer. */
struct CentreHeader {
	float row_length;
	uint32_t unused;
};

/* Rows are normalized before they reach the quantizer, because the means of lists must not be. */
QuantizerOptions fine_options(Metric metric, uint32_t dimensions)
{
	return {.metric = metric == Metric::kCosine ? Metric::kL2 : metric, .dims = dimensions, .bits = 4};
}

float median_of(std::vector<float> values)
{
	const auto middle = values.begin() + static_cast<ptrdiff_t>(values.size() / 2);
	std::ranges::nth_element(values, middle);
	return *middle;
}

/* The rows as the quantizer gets them. */
std::vector<float> prepared_rows(Metric metric, uint32_t dimensions, std::span<const float> rows)
{
	std::vector<float> all(rows.begin(), rows.end());
	for (size_t first = 0; metric == Metric::kCosine && first < all.size(); first += dimensions)
		normalise(&rows[first], dimensions, &all[first]);
	return all;
}

/* Below it, rounding decides a squared distance. */
double least_square_of(double row_length)
{
	constexpr double kLeastShare = 1e-5;
	return kLeastShare * row_length * kLeastShare * row_length;
}

float typical_length(const std::vector<float> &rows, size_t dimensions)
{
	std::vector<float> squares;
	for (size_t first = 0; first < rows.size(); first += dimensions)
		if (const float square = ordered_dot(&rows[first], &rows[first], dimensions); square > 0)
			squares.push_back(square);
	return squares.empty() ? 1 : std::sqrt(median_of(squares));
}

/* A query by inner product is scaled to the length that the centre knows. One that is much shorter than the rows gets
 * poor estimates, but a longer one does not. Twice the length counts as much as a misfit of 1.4. */
double misfit_of_length(Metric metric, std::span<const float> rows, size_t dimensions, float known_length)
{
	if (metric != Metric::kInnerProduct || rows.size() < kFewestRowsToJudge * dimensions)
		return 1;
	const std::vector<float> usual = usual_rows(rows, dimensions);
	const bool has_length = std::ranges::any_of(usual, [](float value) { return value != 0; });
	return has_length ? std::sqrt(typical_length(usual, dimensions) / double{known_length}) : 1;
}

} /* namespace */

RowKind kind_of_row(Metric metric, std::span<const float> values) noexcept
{
	constexpr float kLeastSquare = 1e-30F, kGreatestSquare = 1e30F;
	const float square = ordered_dot(values.data(), values.data(), values.size());
	if (square > kLeastSquare && square < kGreatestSquare)
		return RowKind::kCoded;
	if (std::ranges::any_of(values, [](float value) { return value != 0; }))
		return RowKind::kExtreme;
	return metric == Metric::kCosine ? RowKind::kZero : RowKind::kCoded;
}

size_t fine_code_bytes(uint32_t dimensions) noexcept
{
	return padded_dims(dimensions) / 2 + sizeof(RabitqFactors);
}

size_t centre_bytes(uint32_t dimensions) noexcept
{
	return sizeof(CentreHeader) + quantizer_state_bytes(fine_options(Metric::kL2, dimensions));
}

Status learn_centre(Metric metric, uint32_t dimensions, std::span<const float> rows, uint8_t *centre) noexcept
{
	try {
		const std::vector<float> usual = usual_rows(prepared_rows(metric, dimensions, rows), dimensions);
		const CentreHeader header = {typical_length(usual, dimensions), 0};
		memcpy(centre, &header, sizeof header);
		return train_quantizer(fine_options(metric, dimensions), usual.data(), usual.size() / dimensions, 1,
							   centre + sizeof header);
	} catch (const std::bad_alloc &) {
		return Status::error(ErrorKind::kOutOfMemory, "out of memory");
	}
}

Status Coder::init(Arena arena, Metric metric, uint32_t dimensions, const uint8_t *centre)
{
	const Status status =
		quantizer_.init(arena, centre + sizeof(CentreHeader), centre_bytes(dimensions) - sizeof(CentreHeader));
	if (!status.is_ok())
		return status;
	const QuantizerOptions &found = quantizer_.options, expected = fine_options(metric, dimensions);
	metric_ = metric;
	row_length_ = read_as<CentreHeader>(centre).row_length;
	if (found.kind != expected.kind || found.metric != expected.metric || found.dims != dimensions ||
		found.bits != expected.bits || !(row_length_ > 1e-16F && row_length_ < 1e16F))
		return Status::error(ErrorKind::kCorruption, "the centre does not fit the index");
	scratch_ = arena.allocate<float>(dimensions + quantizer_.scratch_floats);
	return Status::ok();
}

void Coder::encode(const float *values, uint8_t *code) const noexcept
{
	if (metric_ == Metric::kCosine)
		normalise(values, dimensions(), scratch_);
	quantizer_.encode(metric_ == Metric::kCosine ? scratch_ : values, scratch_ + dimensions(), code);
}

/* core/quantizer/levels.h has the layout. */
void Coder::widen(const uint8_t *__restrict code, float *__restrict point) const noexcept
{
	constexpr size_t kHalf = 32;
	const float scale = factors_of_code(code, padded()).scale / product_weight();
	for (const float *end = point + padded(); point != end; point += 2 * kHalf, code += kHalf)
		for (size_t j = 0; j < kHalf; j++) {
			point[j] = static_cast<float>(15 - 2 * (code[j] & 15)) * scale;
			point[j + kHalf] = static_cast<float>(15 - 2 * (code[j] >> 4)) * scale;
		}
}

void Coder::encode_point(float *point, uint8_t *code) const noexcept
{
	quantizer_.rotation.undo(point);
	for (uint32_t d = 0; d < dimensions(); d++)
		point[d] += quantizer_.state->centre()[d];
	quantizer_.encode(point, scratch_, code);
	turn_into_point(code, point);
}

void Coder::turn_into_point(uint8_t *code, float *point) const noexcept
{
	widen(code, point);
	const RabitqFactors factors = {0, -factors_of_code(code, padded()).scale / product_weight(), 0};
	memcpy(code + padded() / 2, &factors, sizeof factors);
}

bool Coder::is_valid_code(const uint8_t *code) const noexcept
{
	const RabitqFactors factors = factors_of_code(code, padded());
	return std::fabs(factors.add) < 1e32F && factors.scale <= 0 && factors.scale > -1e16F && factors.error >= 0 &&
		   factors.error < 1e16F;
}

Result<double> Coder::misfit(std::span<const float> rows) const noexcept
{
	try {
		return std::max(misfit_of(prepared_rows(metric_, dimensions(), rows),
								  {quantizer_.state->centre(), dimensions()}, least_square_of(row_length_)),
						misfit_of_length(metric_, rows, dimensions(), row_length_));
	} catch (const std::bad_alloc &) {
		return Status::error(ErrorKind::kOutOfMemory, "out of memory");
	}
}

Result<double> Coder::misfit_of_codes(std::span<const uint8_t> codes) const noexcept
{
	try {
		const size_t count = codes.size() / code_bytes();
		std::vector<float> points(count * padded());
		for (size_t i = 0; i < count; i++)
			widen(&codes[i * code_bytes()], &points[i * padded()]);
		/* The points are offsets from the centre. They are about as long as rows that have outgrown it. */
		return std::max(misfit_of(points, std::vector<float>(padded()), least_square_of(row_length_)),
						misfit_of_length(metric_, points, padded(), row_length_));
	} catch (const std::bad_alloc &) {
		return Status::error(ErrorKind::kOutOfMemory, "out of memory");
	}
}

/* The length of a query changes no order by inner product. But the errors of codes are least for a query that is
 * about as long as the rows. */
Query::Query(Arena arena, Metric metric, std::span<const float> values, const Coder *coder, bool is_negated)
	: metric_(metric), coder_(coder), values_(arena.allocate<float>(values.size()), values.size()),
	  sign_(is_negated ? -1 : 1)
{
	if (metric != Metric::kL2)
		scale_ = (metric == Metric::kInnerProduct && coder != nullptr ? coder->row_length() : 1) /
				 std::sqrt(kernels().norm_squared_f32(values.data(), values.size()));
	kernels().scale_f32(values.data(), scale_, values_.data(), values.size());
	if (coder != nullptr)
		prepare(arena);
}

Query::Query(Arena arena, const Query &other, const Coder &coder)
	: metric_(other.metric_), coder_(&coder), values_(other.values_), scale_(other.scale_), sign_(other.sign_)
{
	prepare(arena);
}

void Query::prepare(Arena arena)
{
	fine_.init(arena, coder_->quantizer());
	fine_.prepare(values_.data());
	coarse_.init(arena, coder_->padded(), 1);
	coarse_.prepare(fine_.values);
}

Estimate Query::of_values(const float *row) const noexcept
{
	constexpr float kRounding = 1e-5F;
	if (metric_ == Metric::kL2) {
		const float distance = kernels().l2_squared_f32(values_.data(), row, values_.size());
		return {sign_ * distance, distance * kRounding};
	}
	const CosineTerms terms = kernels().cosine_f32(values_.data(), row, values_.size());
	const float lengths = std::sqrt(terms.norm_a) * std::sqrt(terms.norm_b);
	if (metric_ == Metric::kCosine)
		return {sign_ * (2 - 2 * terms.dot / lengths), kRounding};
	return {sign_ * -terms.dot, lengths * kRounding};
}

/* Near a row, the code errs less than the query's rounding to 8 bits, which the quantizer does not count. */
Estimate Query::of_code(const uint8_t *code) const noexcept
{
	constexpr float kQueryRounding = 0.07F, kFloatRounding = 1e-6F;
	const RabitqFactors factors = factors_of_code(code, coder_->padded());
	const float distance = bounded(fine_.estimate(code));
	const float error = fine_.error(code, distance) + kQueryRounding * factors.error * fine_.norm +
						kFloatRounding * (std::fabs(fine_.base) + std::fabs(factors.add));
	return {sign_ * distance, bounded(error, kLargestFloat / 8)};
}

float Query::graph_distance(double operator_distance) const noexcept
{
	const double factor = metric_ == Metric::kL2       ? std::fabs(operator_distance)
						  : metric_ == Metric::kCosine ? 2
													   : scale_;
	const double distance = operator_distance * factor;
	return std::fabs(distance) < kLargestFloat ? static_cast<float>(distance)
											   : std::copysign(HUGE_VALF, distance < 0 ? -1.0F : 1.0F);
}

void Query::products(const uint8_t *codes, size_t stride, uint32_t count, float *out) const noexcept
{
	QuantizedQuery without_base = fine_;
	without_base.base = 0;
	without_base.estimate(codes, stride, count, out);
}

} /* namespace vecext::ivf */
