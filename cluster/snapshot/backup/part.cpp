/*
 * part.cpp: see part.h.
 */
#include "snapshot/backup/part.h"

#include <utility>

namespace vecext::snapshot::backup {

namespace {

constexpr std::chrono::milliseconds kLongestHold{1000}, kLongestCall{1000}, kStopGlance{50};
constexpr size_t kSentBlockBytes = 1 << 20, kWaitingBlocks = 2;
constexpr size_t kTrailerBytes = 64; /* a call appends a few bytes, which must not move the block */

} /* namespace */

Part::Lock Part::wait_in_task(const std::function<bool()> &condition)
{
	Lock lock(mutex_);
	do
		task_->require_wanted();
	while (!changed_.wait_for(lock, kStopGlance, condition));
	return lock;
}

Part::Lock Part::wait_in_call(const std::function<bool()> &condition)
{
	Lock lock(mutex_);
	changed_.wait_for(lock, kLongestCall, [&] { return failure_ || condition(); });
	if (failure_)
		std::rethrow_exception(failure_);
	return lock;
}

void Part::reach(pb::Stage stage)
{
	const Lock lock(mutex_);
	stage_ = std::max(stage_, stage);
	changed_.notify_all();
}

void Part::fail(const std::exception_ptr &failure)
{
	const Lock lock(mutex_);
	failure_ = failure;
	hold_.reset();
	changed_.notify_all();
}

void Part::hold(const ClusterCalls &cluster)
{
	const Lock lock = wait_in_call([] { return true; });
	held_until_ = Task::Clock::now() + kLongestHold;
	hold_ = cluster.hold_updates(held_until_);
}

void Part::cut(const std::function<void()> &take)
{
	wait_in_task([this] { return stage_ >= pb::CUTTING; });
	take();
	const Lock lock(mutex_);
	hold_.reset();
	if (Task::Clock::now() >= held_until_)
		throw model::Error(model::ErrorKind::kUnavailable, "the peers were too slow for the pause of updates");
}

bool Part::await(pb::Stage stage)
{
	const Lock lock = wait_in_call([&] { return stage_ >= stage; });
	return stage_ >= stage;
}

void Part::append(std::string_view bytes)
{
	while (!bytes.empty()) {
		unsent_.reserve(kSentBlockBytes + kTrailerBytes);
		const std::string_view piece = bytes.substr(0, kSentBlockBytes - unsent_.size());
		bytes.remove_prefix(piece.size());
		if (unsent_.append(piece).size() == kSentBlockBytes)
			send({});
	}
}

void Part::end_collection(pb::Reply summary)
{
	summary.set_yes(true);
	send(std::move(summary));
}

void Part::send(pb::Reply block)
{
	block.set_data(std::exchange(unsent_, {}));
	const Lock lock = wait_in_task([this] { return blocks_.size() < kWaitingBlocks; });
	blocks_.push_back(std::move(block));
	changed_.notify_all();
}

pb::Reply Part::pull()
{
	const Lock lock = wait_in_call([this] { return !blocks_.empty(); });
	if (blocks_.empty())
		return {};
	pb::Reply block = std::move(blocks_.front());
	blocks_.pop_front();
	changed_.notify_all();
	return block;
}

} /* namespace vecext::snapshot::backup */
