/*
 * wide_numbers.h: an application's numbers can be larger than parsers of JSON accept. PostgreSQL also writes the
 * double 1e30 as an integer of 31 digits.
 */
#pragma once

#include <string>

namespace vecext::shard {

/* In the text of a jsonb, an integer beyond 64 bits becomes a float, and a number beyond a double becomes a string. */
std::string with_readable_numbers(std::string json);

} /* namespace vecext::shard */
