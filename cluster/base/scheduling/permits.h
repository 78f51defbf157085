/*
 * permits.h: an operator's limit on how many threads do one kind of work at a time.
 *
 * A thread that holds a permit must not wait for a second one of the same kind.
 */
#pragma once

#include <memory>
#include <mutex>

#include "base/scheduling/waiting_line.h"
#include "model/deadline.h"

namespace vecext::scheduling {

using Permit = std::shared_ptr<void>; /* given back with its last copy, which its Permits outlive */

class Permits {
public:
	explicit Permits(size_t count) : free_(count) {}

	/* Null if the deadline comes first. */
	[[nodiscard]] Permit take(model::Deadline deadline);

private:
	void give_back();

	std::mutex mutex_;
	WaitingLine line_;
	size_t free_;
};

} /* namespace vecext::scheduling */
