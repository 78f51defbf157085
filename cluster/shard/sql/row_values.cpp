/*
 * row_values.cpp: see row_values.h.
 */
#include "shard/sql/row_values.h"

#include <fmt/chrono.h>
#include <simdjson.h>

#include <charconv>
#include <cmath>

#include "postgres/binary.h"
#include "vecext/row_format.h"

namespace vecext::shard {

namespace {

std::optional<int64_t> signed_of_bytes(std::string_view bytes, size_t size)
{
	if (bytes.size() != size)
		return std::nullopt;
	uint64_t bits = static_cast<signed char>(bytes.front()) < 0 ? UINT64_MAX : 0;
	for (const char byte : bytes)
		bits = bits << 8 | static_cast<unsigned char>(byte);
	return static_cast<int64_t>(bits);
}

/* "" for another type. */
std::string_view json_of_value(std::string_view type, std::string_view bytes)
{
	return type == "jsonb" && bytes.starts_with(rows::kJsonbVersion) ? bytes.substr(1) : "";
}

template <class Number> std::optional<Number> parsed_whole(std::string_view text)
{
	Number number{};
	const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
	return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

std::optional<model::NumberBound> bound_of_double(double number)
{
	if (!(std::abs(number) < 0x1p53))
		return std::nullopt;
	return number == std::trunc(number) ? model::NumberBound(static_cast<int64_t>(number)) : model::NumberBound(number);
}

/* A decimal of up to 15 digits is the shortest text of its double, as the numbers of a plain field are. */
std::optional<model::NumberBound> bound_of_decimal(std::string_view text)
{
	constexpr ptrdiff_t kMostDigits = 15;
	if (text.find('.') != text.npos) {
		text = text.substr(0, text.find_last_not_of('0') + 1);
		text.remove_suffix(text.ends_with('.') ? 1 : 0);
	}
	if (const auto integer = parsed_whole<int64_t>(text))
		return *integer;
	const std::string_view digits = text.substr(std::min(text.find_first_not_of("-0."), text.size()));
	const auto number = parsed_whole<double>(text);
	if (!number || !std::isnormal(*number) || std::ssize(digits) - std::ranges::count(digits, '.') > kMostDigits)
		return std::nullopt;
	return bound_of_double(*number);
}

/* The form is the number of digits to the base 10,000, the power of the first, the sign, the scale and the digits. */
std::string decimal_of_numeric(std::string_view bytes)
{
	constexpr int64_t kNegative = 0x4000, kFarthestPower = 8, kHead = 4;
	const auto word = [&](int64_t place) {
		return signed_of_bytes(bytes.substr(std::min<size_t>(2 * place, bytes.size()), 2), 2).value_or(-1);
	};
	const int64_t count = word(0), first = word(1), sign = word(2);
	if (count < 0 || std::ssize(bytes) != 2 * (kHead + count) || (sign != 0 && sign != kNegative) ||
		std::abs(first) > kFarthestPower)
		return "";
	std::string text = sign == kNegative ? "-" : "";
	for (int64_t power = std::max<int64_t>(first, 0); power >= std::min<int64_t>(first - count + 1, 0); power--)
		text += fmt::format("{}{:04}", power == -1 ? "." : "",
							power <= first && first - power < count ? word(kHead + first - power) : 0);
	return text;
}

constexpr int kFirstYear = 1001, kLastYear = 9000;

int64_t seconds_of(std::chrono::year_month_day date)
{
	return std::chrono::seconds(std::chrono::sys_days(date).time_since_epoch()).count();
}

std::optional<Period> period_of_text(std::string_view text)
{
	using namespace std::chrono;
	const auto part = [&](size_t start, size_t size) {
		const bool is_there = text.size() >= start + size && (start == 0 || text[start - 1] == '-');
		return is_there ? parsed_whole<unsigned>(text.substr(start, size)).value_or(0) : 0;
	};
	const year_month_day date(year(static_cast<int>(part(0, 4))), month(part(5, 2)), day(part(8, 2)));
	if (date.year() < year(kFirstYear) || date.year() > year(kLastYear))
		return std::nullopt;
	if (date.ok())
		return Period{seconds_of(date), seconds_of(sys_days(date) + days(1))};
	if (date.month().ok())
		return Period{seconds_of(date.year() / date.month() / 1),
					  seconds_of(date.year() / date.month() / 1 + months(1))};
	return Period{seconds_of(date.year() / 1 / 1), seconds_of(date.year() / 1 / 1 + years(1))};
}

} /* namespace */

std::optional<std::string> string_of_value(std::string_view type, std::string_view bytes)
{
	if (type == "text")
		return std::string(bytes);
	if (model::Uuid uuid; type == "uuid" && bytes.size() == sizeof(uuid)) {
		memcpy(&uuid, bytes.data(), sizeof(uuid));
		return model::to_string(model::PointId(uuid));
	}
	simdjson::dom::parser parser;
	std::string_view text;
	if (parser.parse(simdjson::padded_string(json_of_value(type, bytes))).get(text) != simdjson::SUCCESS)
		return std::nullopt;
	return std::string(text);
}

std::optional<bool> truth_of_value(std::string_view type, std::string_view bytes)
{
	if (type == "bool" && bytes.size() == 1)
		return bytes.front() != 0;
	const std::string_view text = type == "text" ? bytes : json_of_value(type, bytes);
	return text == "true" || text == "false" ? std::optional(text == "true") : std::nullopt;
}

std::optional<model::NumberBound> number_of_value(std::string_view type, std::string_view bytes)
{
	if (type.starts_with("int"))
		return signed_of_bytes(bytes, type.back() - '0');
	if (type == "float8")
		return bytes.size() == sizeof(double) ? bound_of_double(postgres::read_float8(bytes)) : std::nullopt;
	if (type != "text")
		return bound_of_decimal(type == "numeric" ? decimal_of_numeric(bytes)
												  : std::string(json_of_value(type, bytes)));
	const std::optional<int64_t> integer = parsed_whole<int64_t>(bytes);
	return integer && std::to_string(*integer) == bytes ? integer : std::nullopt;
}

std::optional<Period> period_of_value(std::string_view type, std::string_view bytes)
{
	using std::chrono::year;
	constexpr int64_t kSecondsOfDay = 86400, kMicroseconds = 1'000'000;
	if (type != "date" && !type.starts_with("timestamp"))
		return period_of_text(string_of_value(type, bytes).value_or(""));
	const std::optional<int64_t> stored = signed_of_bytes(bytes, type == "date" ? 4 : 8);
	if (!stored)
		return std::nullopt;
	const int64_t seconds =
		seconds_of(year(2000) / 1 / 1) + (type == "date" ? *stored * kSecondsOfDay : *stored / kMicroseconds);
	if (seconds < seconds_of(year(kFirstYear) / 1 / 1) || seconds > seconds_of(year(kLastYear) / 1 / 1))
		return std::nullopt;
	return Period{seconds - 1, seconds + 1};
}

std::string rfc3339_of(int64_t seconds)
{
	return fmt::format("{:%Y-%m-%dT%H:%M:%S}Z", fmt::gmtime(static_cast<time_t>(seconds)));
}

} /* namespace vecext::shard */
