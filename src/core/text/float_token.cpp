/*
 * float_token.cpp: three ways to read a number, the fastest first. The elements of embeddings, such as -0.0421, are read
 * eight digits at a time. std::from_chars reads other decimal numbers. strtof or strtod read the rest: a plus sign,
 * hexadecimal, words, and numbers outside the type's range.
 */
#include "core/text/float_token.h"

#include <algorithm>
#include <bit>
#include <cerrno>
#include <charconv>
#include <clocale>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <limits>
#include <string>
#include <system_error>

#include <locale.h>
#if __has_include(<xlocale.h>)
#include <xlocale.h>
#endif

#include "vecext/decimal_text.h"

namespace vecext {

namespace {

locale_t c_locale() noexcept
{
	static const locale_t locale = newlocale(LC_ALL_MASK, "C", nullptr);
	return locale;
}

/* libc++ has no from_chars for floats before version 20, and Apple's has none before macOS 26. */
template <class Float>
std::from_chars_result read_ordinary(const char *at, [[maybe_unused]] const char *limit,
									 [[maybe_unused]] Float &value) noexcept
{
#ifdef __cpp_lib_to_chars
	return std::from_chars(at, limit, value);
#else
	return {at, std::errc::not_supported};
#endif
}

FloatToken read_any_float(const char *at) noexcept
{
	char *end;
	errno = 0;
	const float value = strtof_l(at, &end, c_locale());
	return {value, end, errno == ERANGE && std::isinf(value), errno == ERANGE && value == 0};
}

bool is_hexadecimal_prefix(const char *end) noexcept
{
	return *end == 'x' || *end == 'X';
}

/* The digits with which eight bytes of text begin. */
struct DigitRun {
	static constexpr uint64_t kOnes = 0x0101010101010101;

	uint64_t digits; /* one in each byte; 0 from the run's end on */
	int length;

	explicit DigitRun(const char *at) noexcept
	{
		std::memcpy(&digits, at, sizeof digits);
		digits ^= '0' * kOnes;
		const uint64_t others = ((digits + (0x80 - 10) * kOnes) | digits) & 0x80 * kOnes;
		length = std::countr_zero(others) / 8;
		digits &= ((others & -others) >> 7) - 1;
	}

	/* Lemire, "Number Parsing at a Gigabyte per Second", 2021: neighbours are joined in three steps. */
	uint64_t as_eight_digits() const noexcept
	{
		const uint64_t pairs = (digits * 10 + (digits >> 8)) & 0x00ff00ff00ff00ff;
		const uint64_t fours = (pairs * 100 + (pairs >> 16)) & 0x0000ffff0000ffff;
		return (fours * 10000 + (fours >> 32)) & 0xffffffff;
	}
};

/* Reads one digit, a point and fewer than 24 digits, without a branch on their number. The first 16 give an interval.
 * If both its ends round to the same float, so does the number. False for all else, and near the text's end. */
bool read_fraction(const char *at, const char *limit, FloatToken &token) noexcept
{
	constexpr ptrdiff_t kMostBytes = 3 + 24;
	constexpr double kUnit = 1e-16, kRounding = 0x1p-50;
	if (std::endian::native != std::endian::little || limit - at < kMostBytes)
		return false;
	const bool is_negative = *at == '-';
	at += is_negative ? 1 : 0;
	const uint64_t whole = static_cast<unsigned char>(at[0] - '0');
	if (whole > 9 || at[1] != '.')
		return false;
	const DigitRun first(at + 2), second(at + 10), third(at + 18);
	const int has_second = first.length / 8, has_third = has_second * (second.length / 8);
	const char *end = at + 2 + first.length + has_second * second.length + has_third * third.length;
	const auto units = static_cast<int64_t>((whole * 100'000'000 + first.as_eight_digits()) * 100'000'000 +
											static_cast<uint64_t>(has_second) * second.as_eight_digits());
	const auto least = static_cast<float>(static_cast<double>(units) * (kUnit * (1 - kRounding)));
	const auto most = static_cast<float>(static_cast<double>(units + 1) * (kUnit * (1 + kRounding)));
	token = {std::bit_cast<float>(std::bit_cast<uint32_t>(least) | uint32_t{is_negative} << 31), end, false, false};
	return least == most && has_third * third.length < 8 && (*end | 0x20) != 'e';
}

} /* namespace */

FloatToken read_float(const char *at, const char *limit) noexcept
{
	if (FloatToken token = {}; read_fraction(at, limit, token))
		return token;
	float value = 0;
	const auto [end, error] = read_ordinary(at, limit, value);
	if (error != std::errc() || !std::isfinite(value) || is_hexadecimal_prefix(end))
		return read_any_float(at);
	return {value, end, false, false};
}

double read_any_double(std::string_view text)
{
	char on_stack[1000];
	std::string on_heap;
	const char *terminated = on_stack;
	if (text.size() < sizeof on_stack)
		on_stack[text.copy(on_stack, text.size())] = '\0';
	else
		terminated = on_heap.assign(text).c_str();
	constexpr double kLargest = std::numeric_limits<double>::max();
	return std::clamp(strtod_l(terminated, nullptr, c_locale()), -kLargest, kLargest);
}

double read_double(std::string_view text)
{
	double value = 0;
	return read_ordinary(text.data(), text.data() + text.size(), value).ec == std::errc() ? value
																						  : read_any_double(text);
}

} /* namespace vecext */
