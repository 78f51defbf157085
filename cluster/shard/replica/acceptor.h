/*
 * acceptor.h: a replica's answers to leaders (rules W2 and W7). It never looks at the placement,
 * so a peer that has lost consensus still follows.
 *
 * Calls block on the storage and throw its errors. answer() runs once at a time, and never beside
 * an update that this replica leads. add_patch() may run at any time.
 */
#pragma once

#include <atomic>

#include "shard/replica/messages.h"

namespace vecext::replica {

class Acceptor {
public:
	/* Bytes of rows in a step of a repair, and in a patch that must make its target whole at once. */
	static constexpr size_t kStepBudget = size_t{8} << 20, kWholeBudget = size_t{512} << 20;

	static size_t step_budget(const Status &target);

	/* `first_token` is random, so that no token of an earlier run is valid. */
	Acceptor(Storage &storage, uint64_t first_token) : storage_(storage), token_(first_token) {}

	Reply answer(const Request &request);

	/* Makes the patch that an outgoing call needs, if any, unless it is `ready`. A failure means: do not send it. */
	std::optional<Failure> add_patch(Call *call, std::optional<Patch> ready = std::nullopt);

private:
	void append(const Request &request, const Status &status);
	Patch fetch(const History &leader, const Status &status);

	Storage &storage_;
	/* Changes with each reply. A patch can take operations back, so one that arrives after its
	 * leader has heard a newer status must not be applied. */
	uint64_t token_;
	std::atomic<Epoch> newest_{0}; /* that a request has named */
};

} /* namespace vecext::replica */
