/* coded_lanes.cpp: see coded_lanes.h. */
#include "core/multivector/coded_lanes.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>

#include "vecext/kernels.h"

namespace vecext::multivector {
namespace {

/* Magnitudes sort like their bits, and a compiler may vectorize a maximum of integers. */
float greatest_magnitude(const float *row, uint32_t dimensions)
{
	int32_t greatest = 0;
	for (uint32_t i = 0; i < dimensions; i++)
		greatest = std::max(greatest, std::bit_cast<int32_t>(row[i]) & INT32_MAX);
	return std::bit_cast<float>(greatest);
}

double length_of_codes(const uint8_t *coded, uint32_t dimensions)
{
	const auto *codes = reinterpret_cast<const int8_t *>(coded + sizeof(CodeHeader));
	return std::sqrt(kernels().inner_product_i8(codes, codes, dimensions));
}

} /* namespace */

/* Under cosine the codes are normalized instead of the row. Their norm is exact on every machine. */
void encode_row(const float *row, uint32_t dimensions, Similarity similarity, int range, uint8_t *coded)
{
	const double greatest = greatest_magnitude(row, dimensions), factor = greatest > 0 ? range / greatest : 0;
	auto *codes = reinterpret_cast<int8_t *>(coded + sizeof(CodeHeader));
	CodeHeader header = {static_cast<float>(greatest / range), 0};
	for (uint32_t i = 0; i < dimensions; i++) {
		/* The shift keeps the number positive, so that truncation rounds it. */
		const int32_t code = static_cast<int32_t>(row[i] * factor + 128.5) - 128;
		codes[i] = static_cast<int8_t>(code);
		header.sum += code;
	}
	std::fill(codes + dimensions, codes + size_t{quads_for(dimensions)} * 4, 0);
	if (similarity == Similarity::kCosine && greatest > 0)
		header.scale = static_cast<float>(1 / length_of_codes(coded, dimensions));
	memcpy(coded, &header, sizeof header);
}

double norm_of_codes(const uint8_t *coded, uint32_t dimensions)
{
	CodeHeader header = {};
	memcpy(&header, coded, sizeof header);
	return header.scale * length_of_codes(coded, dimensions);
}

CodedLanes::CodedLanes(Arena arena, uint32_t lanes, uint32_t dimensions)
	: groups_(groups_for(lanes)), dimensions_(dimensions),
	  bytes_(arena.allocate<uint8_t>(size_t{groups_} * kLanes * quads_for(dimensions) * 4)),
	  scales_(arena.allocate<float>(size_t{groups_} * kLanes))
{
	std::fill_n(bytes_, size_t{groups_} * kLanes * quads_for(dimensions) * 4, kLaneOffset);
	std::fill_n(scales_, size_t{groups_} * kLanes, 0.0F);
}

double CodedLanes::set(uint32_t lane, const float *row, Similarity similarity)
{
	uint8_t coded[coded_row_bytes(kMaxDenseDimensions)];
	encode_row(row, dimensions_, similarity, kLaneOffset - 1, coded);
	memcpy(&scales_[lane], coded, sizeof(float));
	uint8_t *quads = bytes_ + (size_t{lane / kLanes} * kLanes * quads_for(dimensions_) + lane % kLanes) * 4;
	for (size_t i = 0; i < dimensions_; i++)
		quads[i / 4 * kLanes * 4 + i % 4] = static_cast<uint8_t>(coded[sizeof(CodeHeader) + i] + kLaneOffset);
	return norm_of_codes(coded, dimensions_);
}

} /* namespace vecext::multivector */
