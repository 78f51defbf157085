/*
 * languages.h: the best parameters of a text index for a language.
 *
 * What is best may change with each version, so store the parameters and not the language.
 * Texts are UTF-8, and results lie in the arena. Functions may throw std::bad_alloc.
 */
#pragma once

#include <string_view>

#include "vecext/arena.h"
#include "vecext/status.h"

namespace vecext::bm25 {

/* Takes a name or a code in any case, such as "English", "en" or "en-US". Empty for an unknown language. */
std::string_view name_of_language(std::string_view spelling, Arena arena);

/* Their names in alphabetical order, with commas between them. */
std::string_view known_languages(Arena arena);

/* Completes `given`, which read_parameters() accepts. Its own members stay. 22023 if it has another language. */
Result<std::string_view> parameters_for_language(std::string_view name, std::string_view given, Arena arena);

} /* namespace vecext::bm25 */
