/* fmt_once.cpp: the instantiation that fmt_once.h declares. */
#include <fmt/format.h>

template void fmt::detail::vformat_to<char>(fmt::detail::buffer<char> &, fmt::string_view, fmt::format_args,
											fmt::detail::locale_ref);
