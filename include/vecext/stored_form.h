/*
 * stored_form.h: what a collection does to a vector before it stores it.
 *
 * vecextd and the SQL function stored_vector() share this, so both write the same bits.
 */
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <span>
#include <string_view>

namespace vecext {

enum class StoredForm : uint8_t { kPlain, kUnit, kBytes, kFloat16 };
inline constexpr std::string_view kStoredFormNames[] = {"plain", "unit", "bytes", "float16"};

/* A double holds the square of every float, so only a vector of zeros has no direction. */
inline void scale_to_unit(std::span<float> vector) noexcept
{
	double squared = 0;
	for (const double x : vector)
		squared += x * x;
	const double length = std::sqrt(squared);
	if (length == 0 || std::abs(length - 1) <= 1e-6)
		return;
	for (float &x : vector)
		x = static_cast<float>(x / length);
}

inline void make_storable(StoredForm form, std::span<float> vector) noexcept
{
	constexpr float kLargestHalf = 65504; /* Qdrant stores infinity beyond it, which halfvec does not have */
	if (form == StoredForm::kUnit)
		scale_to_unit(vector);
	else if (form == StoredForm::kBytes)
		for (float &x : vector)
			x = std::trunc(std::clamp(x, 0.0F, 255.0F));
	else if (form == StoredForm::kFloat16)
		for (float &x : vector)
			x = std::isfinite(x) ? std::clamp(x, -kLargestHalf, kLargestHalf) : x;
}

} /* namespace vecext */
