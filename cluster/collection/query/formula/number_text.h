/*
 * number_text.h: numbers in the texts of a formula's errors: the shortest digits that
 * read back equal, never an exponent; "NaN", "inf".
 */
#pragma once

#include <string>

namespace vecext::collection {

std::string number_text(double value);

/* The same for a value that was sent as a 32-bit float. */
std::string float_text(double value);

} /* namespace vecext::collection */
