/*
 * retries.h: when and how often to repeat a request that failed for a passing reason.
 */
#pragma once

#include <chrono>

#include "base/http_client/client.h"
#include "base/scheduling/retries.h"
#include "model/text.h"

namespace vecext::http_client {

/* Pauses double from 0.1 s up to 15 s. Five add up to 3 s, and ten to 55 s. */
constexpr scheduling::Pauses pauses(unsigned most = 5)
{
	return {std::chrono::milliseconds(100), std::chrono::seconds(15), most};
}

inline bool is_passing_status(long status)
{
	return status == 408 || status == 429 || status == 500 || (status >= 502 && status <= 504);
}

/* 0 unless the header Retry-After has a number. */
inline std::chrono::seconds retry_after(const Response &response)
{
	return std::chrono::seconds(model::parse_number<uint32_t>(response.header("retry-after")).value_or(0));
}

} /* namespace vecext::http_client */
