/*
 * read_ahead.cpp: see read_ahead.h.
 */
#include "replication/read_ahead.h"

namespace vecext::replication {

/* An error stays in the future. The next call then reads its patch itself, and reports it. */
std::future<void> ReadAhead::begin(const replica::Call &call)
{
	const std::optional<replica::Status> &next = call.request.patch.leaves;
	if (!next || !call.patch_for || call.must_complete)
		return {};
	const size_t budget = replica::Acceptor::step_budget(*call.patch_for);
	return std::async(std::launch::async, [this, budget, peer = call.peer, epoch = call.request.epoch, status = *next] {
		Ready ready{epoch, status, storage_.make_patch(status, budget)};
		const std::lock_guard lock(mutex_);
		ready_[peer] = std::move(ready);
	});
}

std::optional<replica::Patch> ReadAhead::take(const replica::Call &call)
{
	const std::lock_guard lock(mutex_);
	const auto entry = ready_.extract(call.peer);
	if (!entry || !call.patch_for || call.must_complete)
		return std::nullopt;
	const replica::Status &expected = entry.mapped().made_for, &target = *call.patch_for;
	const bool fits = entry.mapped().epoch == call.request.epoch && target.history.last() == expected.history.last() &&
					  target.backlog == expected.backlog && target.wanted == expected.wanted;
	return fits ? std::optional(std::move(entry.mapped().patch)) : std::nullopt;
}

void ReadAhead::forget(model::PeerId peer)
{
	const std::lock_guard lock(mutex_);
	ready_.erase(peer);
}

} /* namespace vecext::replication */
