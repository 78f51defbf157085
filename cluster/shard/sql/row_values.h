/*
 * row_values.h: values of a read from SQL, in PostgreSQL's binary form, as the values of a payload filter.
 *
 * Each function takes any type and any bytes. Its result is unset unless the filter can mean exactly the same.
 */
#pragma once

#include "model/filter.h"

namespace vecext::shard {

/* Of a text, a uuid, or a jsonb with a string. */
std::optional<std::string> string_of_value(std::string_view type, std::string_view bytes);

/* Of a boolean, or a text or jsonb with one. */
std::optional<bool> truth_of_value(std::string_view type, std::string_view bytes);

/* Of a number, a jsonb with one, or a text that is an integer as JSON writes it. Whole numbers become int64_t. */
std::optional<model::NumberBound> number_of_value(std::string_view type, std::string_view bytes);

/* In seconds since 1970. */
struct Period {
	int64_t first, last;
};

/* Of a date or timestamp, or the year, month or day that a string begins with. The year is from 1001 to 9000. */
std::optional<Period> period_of_value(std::string_view type, std::string_view bytes);

std::string rfc3339_of(int64_t seconds);

} /* namespace vecext::shard */
