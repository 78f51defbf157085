/*
 * commit_queue.cpp: see commit_queue.h.
 */
#include "shard/commit_queue.h"

#include <algorithm>
#include <cassert>

#include "model/sorted_ranges.h"
#include "tracing/span.h"

namespace vecext::shard {

namespace {

/* A larger update gains little from sharing its commit, and would delay the others. */
constexpr size_t kMostPointsOfMember = 32, kMostMembers = 64;
constexpr std::chrono::milliseconds kLookAtCaller{100};

/* Each of its points gets a copy, and a leader holds those of the whole group in memory. */
bool sets_long_payload(const model::UpdateOperation &operation)
{
	const auto payload_bytes = [](const auto &request) -> size_t {
		if constexpr (requires { request.payload; })
			return request.payload.size();
		return 0;
	};
	return std::visit(payload_bytes, operation) > (64 << 10);
}

} /* namespace */

/* Filters and guards are read before the transaction, so they would miss the changes of earlier members. */
CommitQueue::Member::Member(CommitQueue &queue, const UpdateRequest &update, const LeaderCall &leader_call)
	: request(update), call(leader_call), queue_(queue)
{
	if (!model::selects_by_filter(request.operation) && !model::guard_of(request.operation))
		ids_ = model::named_ids(request.operation);
	if (ids_.size() > kMostPointsOfMember || sets_long_payload(request.operation))
		ids_.clear();
	std::ranges::sort(ids_);
}

bool CommitQueue::Member::await_turn(model::Deadline deadline)
{
	const tracing::Wait wait("earlier updates");
	std::unique_lock lock(queue_.mutex_);
	const bool led_group = group_.size() > 1;
	release_group();
	queue_.waiting_.insert(led_group ? queue_.waiting_.begin() : queue_.waiting_.end(), this);
	release_turn();
	for (;;) {
		called_.wait(lock, [this] { return !is_gathered_; });
		if (outcome.operation)
			return false;
		if (!queue_.writer_ && queue_.waiting_.front() == this) {
			queue_.waiting_.pop_front();
			queue_.writer_ = this;
			return true;
		}
		if (deadline.is_over()) {
			std::erase(queue_.waiting_, this);
			return false;
		}
		called_.wait_until(lock, std::min(deadline.time, std::chrono::steady_clock::now() + kLookAtCaller));
	}
}

CommitQueue::Group CommitQueue::Member::gather(const std::function<bool(const Member &)> &admits)
{
	const std::lock_guard lock(queue_.mutex_);
	assert(queue_.writer_ == this && group_.empty());
	const auto can_share = [](const Member &member) {
		return !member.ids_.empty() && !member.is_repeated && !member.call.deadline.is_over();
	};
	group_ = {this};
	while (!queue_.waiting_.empty() && group_.size() < kMostMembers && can_share(*this)) {
		Member &next = *queue_.waiting_.front();
		const auto overlaps = [&](const Member *member) { return model::intersect(member->ids_, next.ids_); };
		if (!can_share(next) || std::ranges::any_of(group_, overlaps) || !admits(next))
			break;
		group_.push_back(&next);
		next.is_gathered_ = true;
		queue_.waiting_.pop_front();
	}
	return group_;
}

void CommitQueue::Member::pass_turn()
{
	const std::lock_guard lock(queue_.mutex_);
	release_turn();
}

void CommitQueue::Member::end_turn()
{
	const std::lock_guard lock(queue_.mutex_);
	release_group();
	release_turn();
}

void CommitQueue::Member::release_group()
{
	for (; group_.size() > 1; group_.pop_back()) {
		Member &member = *group_.back();
		if (!member.outcome.operation) {
			is_repeated = member.is_repeated = true;
			queue_.waiting_.push_front(&member);
		}
		member.is_gathered_ = false;
		member.called_.notify_one();
	}
	group_.clear();
}

void CommitQueue::Member::release_turn()
{
	if (queue_.writer_ == this)
		queue_.writer_ = nullptr;
	if (!queue_.writer_ && !queue_.waiting_.empty())
		queue_.waiting_.front()->called_.notify_one();
}

model::Deadline::Time CommitQueue::first_deadline(Group group)
{
	model::Deadline::Time first = model::Deadline::Time::max();
	for (const Member *member : group)
		first = std::min(first, member->call.deadline.time);
	return first;
}

} /* namespace vecext::shard */
