/*
 * decimal_text.h: reads a double from text, with every standard library and in every locale.
 */
#pragma once

#include <string_view>

namespace vecext {

/* The double that is nearest to `text`, which must be a number in JSON's form, leading zeros allowed. A number
 * beyond the range becomes the largest double of its sign. May throw std::bad_alloc for 1,000 characters or more. */
double read_double(std::string_view text);

} /* namespace vecext */
