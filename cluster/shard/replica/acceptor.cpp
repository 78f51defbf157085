/*
 * acceptor.cpp: see acceptor.h.
 */
#include "shard/replica/acceptor.h"

#include <algorithm>

namespace vecext::replica {

size_t Acceptor::step_budget(const Status &target)
{
	return target.patch_room > 0 ? std::min<size_t>(target.patch_room, kStepBudget) : kStepBudget;
}

Reply Acceptor::answer(const Request &request)
{
	const Status status = storage_.status();
	if (request.epoch < status.promised)
		return {status, token_};
	if (request.epoch > status.promised)
		storage_.promise(request.epoch);
	newest_ = request.epoch;

	Patch patch;
	if (request.kind == Request::kAppend)
		append(request, status);
	else if (request.kind == Request::kFetch)
		patch = fetch(request.history, status);
	else if (request.kind == Request::kRepair && request.token == token_ && request.patch.from == status.history.last())
		storage_.apply_patch(request.patch);
	return {storage_.status(), ++token_, std::move(patch)};
}

void Acceptor::append(const Request &request, const Status &status)
{
	const Position last = status.history.last();
	auto first_new = request.changes.begin();
	if (last != request.previous) {
		first_new = std::ranges::find(request.changes, last, &Change::position);
		if (first_new != request.changes.end())
			++first_new;
	}
	if (status.is_whole() && first_new != request.changes.end())
		storage_.append({first_new, request.changes.end()}, request.acknowledged);
}

Patch Acceptor::fetch(const History &leader, const Status &status)
{
	if (!status.is_whole() || common_position(status.history, leader) != leader.last())
		return {};
	const Patch patch = storage_.make_patch({.history = leader}, kWholeBudget);
	return patch.completes ? patch : Patch{};
}

std::optional<Failure> Acceptor::add_patch(Call *call, std::optional<Patch> ready)
{
	if (!call->patch_for)
		return std::nullopt;
	const size_t budget = call->must_complete ? kWholeBudget : step_budget(*call->patch_for);
	call->request.patch = ready ? *std::move(ready) : storage_.make_patch(*call->patch_for, budget);
	/* The newer leader may have been repairing the rows that were just read. */
	if (newest_ > call->request.epoch)
		return Failure{Failure::kUnsent, "another replica leads now"};
	if (call->must_complete && !call->request.patch.completes)
		return Failure{Failure::kTooFar, "it is too far behind"};
	return std::nullopt;
}

} /* namespace vecext::replica */
