/*
 * write_lock.h: an operator's ban on requests that add data (POST /locks).
 */
#pragma once

#include <optional>
#include <string>

namespace vecext::model {

struct WriteLock {
	std::optional<std::string> message{}; /* for the refused clients; UTF-8 */
	bool operator==(const WriteLock &) const = default;
};

} /* namespace vecext::model */
