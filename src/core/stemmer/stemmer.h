/*
 * stemmer.h: Snowball's stemmers. The build takes snowball.cpp if it finds libstemmer, and none.cpp otherwise.
 * Any thread may call.
 */
#pragma once

#include <string>

namespace vecext::stemmer {

/* The names of all algorithms, and then a null pointer. */
const char *const *algorithms() noexcept;

/* Replaces a token by its stem. `algorithm` points to a constant. An unknown one leaves the token alone. */
void stem(const char *algorithm, std::string *token);

} /* namespace vecext::stemmer */
