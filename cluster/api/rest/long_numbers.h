/*
 * long_numbers.h: the decoders round a payload's numbers to doubles, as Qdrant does. An attached table must not lose
 * digits that way.
 */
#pragma once

#include <string_view>

namespace vecext::api::rest {

/* Throws kWrongInput if a payload in this valid JSON has a number that is neither a double nor a 64-bit integer. */
void refuse_long_numbers(std::string_view body);

} /* namespace vecext::api::rest */
