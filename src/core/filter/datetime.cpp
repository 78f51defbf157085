/*
 * datetime.cpp: see datetime.h. Days from dates by H. Hinnant's formula for the
 * proleptic Gregorian calendar ("chrono-Compatible Low-Level Date Algorithms").
 */
#include "vecext/filter/datetime.h"

#include <algorithm>

namespace vecext::filter {

namespace {

/* Of as many digits as there are, at least one and at most `most`. */
bool take_number(std::string_view *text, size_t most, int *value)
{
	size_t digits = 0;
	*value = 0;
	for (; digits < std::min(most, text->size()); digits++) {
		const char c = (*text)[digits];
		if (c < '0' || c > '9')
			break;
		*value = *value * 10 + (c - '0');
	}
	text->remove_prefix(digits);
	return digits > 0;
}

bool take_two_digits(std::string_view *text, int *value)
{
	const size_t size = text->size();
	return take_number(text, 2, value) && text->size() == size - 2;
}

bool take_char(std::string_view *text, char expected)
{
	if (!text->starts_with(expected))
		return false;
	text->remove_prefix(1);
	return true;
}

int days_of_month(int year, int month)
{
	constexpr int kDays[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
	const bool leap = (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;
	return kDays[month - 1] + (month == 2 && leap);
}

int64_t days_since_epoch(int year, int month, int day)
{
	const int y = year - (month <= 2);
	const int era = (y >= 0 ? y : y - 399) / 400;
	const int year_of_era = y - era * 400;
	const int day_of_year = (153 * (month + (month > 2 ? -3 : 9)) + 2) / 5 + day - 1;
	const int day_of_era = year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year;
	return static_cast<int64_t>(era) * 146097 + day_of_era - 719468;
}

bool take_date(std::string_view *text, int64_t *days)
{
	int year, month, day;
	if (!take_number(text, 4, &year) || !take_char(text, '-') || !take_number(text, 2, &month) ||
		!take_char(text, '-') || !take_number(text, 2, &day))
		return false;
	if (month < 1 || month > 12 || day < 1 || day > days_of_month(year, month))
		return false;
	*days = days_since_epoch(year, month, day);
	return true;
}

bool take_fraction(std::string_view *text, int64_t *nanoseconds)
{
	size_t digits = 0;
	int64_t weight = 100000000;
	for (; digits < text->size() && (*text)[digits] >= '0' && (*text)[digits] <= '9'; digits++) {
		*nanoseconds += weight * ((*text)[digits] - '0');
		weight /= 10;
	}
	text->remove_prefix(digits);
	return digits > 0;
}

/* hh:mm[:ss[.fraction]]. A leap second counts as the second after it. */
bool take_time(std::string_view *text, int64_t *nanoseconds)
{
	int hour, minute, second = 0;
	if (!take_number(text, 2, &hour) || !take_char(text, ':') || !take_number(text, 2, &minute))
		return false;
	const bool with_seconds = take_char(text, ':');
	if (with_seconds && !take_number(text, 2, &second))
		return false;
	if (hour > 23 || minute > 59 || second > 60)
		return false;
	*nanoseconds = ((hour * 60 + minute) * 60 + second) * INT64_C(1000000000);
	return !with_seconds || !take_char(text, '.') || take_fraction(text, nanoseconds);
}

bool take_utc(std::string_view *text)
{
	const bool named = text->starts_with("UTC");
	text->remove_prefix(named ? 3 : 0);
	return named || take_char(text, 'Z') || take_char(text, 'z');
}

/* Nothing, which is UTC; or, perhaps behind blanks, a name of that or +hh[[:]mm]. */
bool take_offset(std::string_view *text, int64_t *minutes)
{
	*minutes = 0;
	if (text->empty())
		return true;
	while (take_char(text, ' ')) {
	}
	if (take_utc(text))
		return true;
	const bool west = text->starts_with('-');
	int hour, minute = 0;
	if (!(take_char(text, '+') || take_char(text, '-')) || !take_two_digits(text, &hour))
		return false;
	const bool has_minutes = take_char(text, ':') || !text->empty();
	if ((has_minutes && !take_two_digits(text, &minute)) || hour > 23 || minute > 59)
		return false;
	*minutes = (west ? -1 : 1) * (hour * 60 + minute);
	return true;
}

} /* namespace */

bool read_instant(std::string_view text, Instant *instant) noexcept
{
	int64_t days, time = 0, offset = 0;
	if (!take_date(&text, &days))
		return false;
	if (!text.empty()) {
		if (!take_char(&text, 'T') && !take_char(&text, 't') && !take_char(&text, ' '))
			return false;
		if (!take_time(&text, &time) || !take_offset(&text, &offset) || !text.empty())
			return false;
	}
	instant->microseconds = days * INT64_C(86400000000) + time / 1000 - offset * INT64_C(60000000);
	instant->nanoseconds = static_cast<int32_t>(time % 1000);
	return true;
}

bool read_datetime(std::string_view text, int64_t *microseconds) noexcept
{
	Instant instant;
	if (!read_instant(text, &instant))
		return false;
	*microseconds = instant.microseconds;
	return true;
}

bool read_request_datetime(std::string_view text, int64_t *microseconds) noexcept
{
	const size_t colon = text.find(':');
	const size_t after_minutes = colon == text.npos ? colon : text.find_first_not_of("0123456789", colon + 1);
	return (after_minutes == text.npos || text[after_minutes] == ':') && read_datetime(text, microseconds);
}

} /* namespace vecext::filter */
