/*
 * fmt_once.h: keeps fmt's formatting engine out of every file that logs.
 *
 * spdlog calls this template, and fmt 9 does not declare it extern, so each translation
 * unit would spend seconds on its own copy. The build includes this header in all that
 * link spdlog. fmt_once.cpp has the one copy.
 */
#pragma once

#include <fmt/core.h>

extern template void fmt::detail::vformat_to<char>(fmt::detail::buffer<char> &, fmt::string_view, fmt::format_args,
												   fmt::detail::locale_ref);
