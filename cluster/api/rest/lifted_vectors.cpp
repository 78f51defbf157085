/*
 * lifted_vectors.cpp: see lifted_vectors.h.
 *
 * Each read_ function returns the end of what it has read, or null if it leaves that to others.
 */
#include "api/rest/lifted_vectors.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <limits>

namespace vecext::api::rest {

namespace {

constexpr size_t kFewestLifted = 16;
constexpr ptrdiff_t kUsualNumberBytes = 32; /* that read_usual_number() may look at */

bool is_decimal_digit(char c)
{
	return c >= '0' && c <= '9';
}

const char *behind_spaces(const char *at, const char *end)
{
	while (at < end && *at <= ' ' && (*at == ' ' || *at == '\n' || *at == '\t' || *at == '\r'))
		at++;
	return at;
}

/* The digits at the start of eight bytes, filled up to eight with zeros on the right. */
struct EightDigits {
	int64_t value;
	int count;
};

inline EightDigits eight_digits(const char *at)
{
	static_assert(std::endian::native == std::endian::little);
	constexpr uint64_t kEachByte = 0x0101010101010101;
	uint64_t word = 0;
	memcpy(&word, at, sizeof(word));
	word ^= '0' * kEachByte;
	const uint64_t above_nine = ((word + (0x80 - 10) * kEachByte) | word) & (0x80 * kEachByte);
	word &= ((above_nine & -above_nine) >> 7) - 1;
	word = ((word * (10 * 0x100 + 1)) >> 8) & 0x00ff00ff00ff00ff;
	word = ((word * (100 * 0x10000 + 1)) >> 16) & 0x0000ffff0000ffff;
	word = (word * (10000 * 0x100000000 + 1)) >> 32;
	return {static_cast<int64_t>(word), std::countr_zero(above_nine) / 8};
}

/* Whether doubles a few steps away could round to another float. */
bool is_near_tie(double value)
{
	constexpr uint64_t kDropped = (uint64_t{1} << 29) - 1, kTie = uint64_t{1} << 28, kSteps = 16;
	return (std::bit_cast<uint64_t>(value) & kDropped) - (kTie - kSteps) <= 2 * kSteps;
}

/* One digit, a point, and fewer than 24 digits. The sign and the number of digits below 16 are as good as
 * random, so no branch depends on them. The sum is off by a few steps of a double at most. */
inline const char *read_usual_number(const char *at, float *number)
{
	const uint32_t is_negative = *at == '-';
	at += is_negative;
	const EightDigits first = eight_digits(at + 2), second = eight_digits(at + 10);
	const int second_mask = -(first.count / 8);
	int count = first.count + (second.count & second_mask);
	double value = static_cast<double>(at[0] - '0') + static_cast<double>(first.value) * 1e-8 +
				   static_cast<double>(second.value & second_mask) * 1e-16;
	if (count == 16) {
		const EightDigits third = eight_digits(at + 18);
		count += third.count;
		value += static_cast<double>(third.value) * 1e-24;
	}
	const char *end = at + 2 + count;
	if (!is_decimal_digit(at[0]) || at[1] != '.' || count == 0 || *end != ',' || is_near_tie(value))
		return nullptr;
	*number = std::bit_cast<float>(std::bit_cast<uint32_t>(static_cast<float>(value)) | is_negative << 31);
	return end;
}

/* from_chars() takes more than JSON allows. The general parser has its own rules for long integers and
 * for numbers beyond a float's range. */
const char *read_any_number(const char *at, const char *end, float *number)
{
	constexpr ptrdiff_t kMostWholeDigits = 15, kMostBytes = 64;
	const char *whole = at + (at < end && *at == '-');
	const char *point = std::find_if_not(whole, end, is_decimal_digit);
	if (point == whole || point - whole > kMostWholeDigits || (*whole == '0' && point - whole > 1) || end - point < 2 ||
		(*point == '.' && !is_decimal_digit(point[1])))
		return nullptr;
	double value = 0;
	const std::from_chars_result read = std::from_chars(at, end, value);
	if (read.ec != std::errc() || read.ptr - at > kMostBytes || std::abs(value) > std::numeric_limits<float>::max())
		return nullptr;
	*number = read.ptr == point && value == 0 ? 0 : static_cast<float>(value); /* the integer -0 has no sign */
	return read.ptr;
}

/* From the first element to behind the closing bracket. */
const char *read_numbers(const char *at, const char *end, std::vector<float> *numbers)
{
	for (;;) {
		at = behind_spaces(at, end);
		float number = 0;
		const char *next = end - at >= kUsualNumberBytes ? read_usual_number(at, &number) : nullptr;
		if (!next) {
			next = read_any_number(at, end, &number);
			next = next ? behind_spaces(next, end) : end;
			if (next == end || (*next != ',' && *next != ']'))
				return nullptr;
		}
		numbers->push_back(number);
		at = next + 1;
		if (*next == ']')
			return at;
	}
}

/* From behind a string's opening quote to behind its closing one. */
const char *behind_string(const char *at, const char *end)
{
	while (const auto *quote = static_cast<const char *>(memchr(at, '"', static_cast<size_t>(end - at)))) {
		const char *backslashes = quote;
		while (backslashes > at && backslashes[-1] == '\\')
			backslashes--;
		at = quote + 1;
		if ((quote - backslashes) % 2 == 0)
			return at;
	}
	return end;
}

/* Lists in their values are no vectors, and lifting one would cost a second reading of the body. */
bool names_other_values(std::string_view quoted)
{
	return quoted == "\"payload\"" || quoted == "\"payloads\"" || quoted == "\"filter\"";
}

/* Ids and indices are integers. */
bool begins_with_fractions(const char *at, const char *end)
{
	constexpr ptrdiff_t kLookedAt = 32;
	const char *last = at + std::min(end - at, kLookedAt);
	const char *found = std::find_if(at, last, [](char c) { return c == '.' || c == ']'; });
	return found != last && *found == '.';
}

} /* namespace */

LiftedVectors::LiftedVectors(std::string_view json) : copied_(json.data())
{
	constexpr ptrdiff_t kNowhere = PTRDIFF_MAX;
	const char *end = json.data() + json.size();
	ptrdiff_t depth = 0, other_values_below = kNowhere;
	for (const char *at = json.data(); at < end;) {
		const char *token = at++;
		if (*token == '"') {
			at = behind_string(at, end);
			if (depth <= other_values_below)
				other_values_below = names_other_values({token, at}) ? depth : kNowhere;
		} else if (*token == '{') {
			depth++;
		} else if (*token == '}') {
			if (depth-- <= other_values_below)
				other_values_below = kNowhere;
		} else if (*token == '[') {
			at = behind_spaces(at, end);
			if (at < end && *at == 'n') { /* it could pass for a lifted list */
				vectors_.clear();
				return;
			}
			if (other_values_below == kNowhere && begins_with_fractions(at, end))
				at = lift(at, end);
		}
	}
	if (vectors_.empty())
		return;
	rest_.reserve(rest_.size() + static_cast<size_t>(end - copied_) + simdjson::SIMDJSON_PADDING);
	rest_.append(copied_, end);
}

/* `list` is at the first element. Returns where the text goes on. */
const char *LiftedVectors::lift(const char *list, const char *end)
{
	constexpr size_t kUsualSize = 1024, kMostReserved = 4096;
	std::vector<float> numbers;
	numbers.reserve(vectors_.empty() ? kUsualSize : std::min(vectors_.back().size(), kMostReserved));
	const char *behind = read_numbers(list, end, &numbers);
	if (!behind || numbers.size() < kFewestLifted)
		return list;
	if (numbers.capacity() > 2 * numbers.size())
		numbers.shrink_to_fit();
	rest_.append(copied_, list).append("null,").append(std::to_string(vectors_.size())).append("]");
	vectors_.push_back(std::move(numbers));
	copied_ = behind;
	return behind;
}

} /* namespace vecext::api::rest */
