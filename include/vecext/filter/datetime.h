/*
 * datetime.h: points in time as payloads and filters write them.
 */
#pragma once

#include <compare>
#include <cstdint>
#include <string_view>

namespace vecext::filter {

struct Instant {
	int64_t microseconds; /* since 1970-01-01 UTC */
	int32_t nanoseconds;  /* beyond these, below 1000 */

	auto operator<=>(const Instant &) const = default;
};

/* Reads RFC 3339, and what Qdrant takes beside it: a blank for the "T", numbers of one
 * digit, or a date only; no offset (UTC), no seconds; "UTC", and offsets
 * without colon, without minutes, or behind blanks. Digits beyond nanoseconds are cut
 * off. False for anything else. */
bool read_instant(std::string_view text, Instant *instant) noexcept;

/* The same, cut to whole microseconds. */
bool read_datetime(std::string_view text, int64_t *microseconds) noexcept;

/* The same for a request to Qdrant's API, which needs seconds before an offset. */
bool read_request_datetime(std::string_view text, int64_t *microseconds) noexcept;

} /* namespace vecext::filter */
