/*
 * float_token.cpp: std::from_chars for ordinary decimal numbers, which is several
 * times faster than strtof, and strtof or strtod for what from_chars does not read: a plus
 * sign, hexadecimal, words, and numbers outside the type's range.
 */
#include "core/text/float_token.h"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <clocale>
#include <cmath>
#include <cstdlib>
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

} /* namespace */

FloatToken read_float(const char *at, const char *limit) noexcept
{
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
