/*
 * unknown_fields.cpp: see unknown_fields.h.
 */
#include "api/common/unknown_fields.h"

#include <spdlog/spdlog.h>

namespace vecext::api {

namespace {

std::string_view end_of_name(std::string_view name)
{
	return name.substr(name.size() - std::min(name.size(), UnknownFields::kLongestName));
}

/* Only printable ASCII stays, so that a name cannot forge a line or steer a terminal. */
std::string escaped_for_log(std::string_view text)
{
	std::string out;
	for (const unsigned char c : text)
		if (c < 0x20 || c >= 0x7f || c == '`' || c == '\\')
			out += fmt::format("\\x{:02x}", c);
		else
			out += static_cast<char>(c);
	return out;
}

} /* namespace */

void UnknownFields::note(std::string_view name, std::string_view request, Clock::time_point now)
{
	name = end_of_name(name);
	const std::lock_guard lock(mutex_);
	if (named_.contains(name))
		return;
	if (now >= minute_end_) {
		minute_end_ = now + std::chrono::minutes(1);
		lines_ = 0;
	}
	if (lines_++ >= kLinesPerMinute) {
		if (lines_ == kLinesPerMinute + 1)
			write_line_("more unknown fields are ignored; each is named when it comes again after this minute");
		return;
	}
	if (named_.size() == kRememberedNames)
		named_.clear();
	named_.emplace(name);
	write_line_(fmt::format("the unknown field `{}` is ignored, first in {}", escaped_for_log(name),
							escaped_for_log(end_of_name(request))));
}

UnknownFields &unknown_fields()
{
	static UnknownFields fields([](const std::string &line) { spdlog::warn("{}", line); });
	return fields;
}

} /* namespace vecext::api */
