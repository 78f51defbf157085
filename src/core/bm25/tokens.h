/*
 * tokens.h: small helpers that the files of this folder share.
 */
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "vecext/filter/text.h"

namespace vecext::bm25 {

using filter::is_shorter_or_less;

/* Calls add(token) while it returns true. False if it stopped. */
template <class Add>
bool for_each_token(const filter::TextOptions &options, std::string_view text, filter::TextSide side, Add add)
{
	const auto stops = [](void *context, std::string_view token) { return !(*static_cast<Add *>(context))(token); };
	return !filter::visit_tokens(options, text, side, {stops, &add});
}

/* A text that fits into a message, cut between characters. */
inline std::string excerpt_of(std::string_view text)
{
	size_t end = 60;
	if (text.size() <= end)
		return std::string(text);
	while (end > 0 && (static_cast<uint8_t>(text[end]) & 0xc0) == 0x80)
		end--;
	return std::string(text.substr(0, end)) + "...";
}

} /* namespace vecext::bm25 */
