/*
 * update_order.cpp: see update_order.h.
 */
#include "dispatch/update_order.h"

#include <algorithm>
#include <condition_variable>

#include "base/scheduling/lanes.h"
#include "model/error.h"
#include "model/sorted_ranges.h"
#include "tracing/span.h"

namespace vecext::dispatch {

struct UpdateOrder::Entry {
	WriteSet points; /* sorted */
	Time entered;
	size_t predecessors = 0; /* that are still present */
	std::vector<std::shared_ptr<Entry>> successors;
	std::condition_variable has_turn;

	bool overlaps(const Entry &entry) const
	{
		const WriteSet &other = entry.points;
		return points.collection == other.collection &&
			   (!points.keys || !other.keys || model::intersect(*points.keys, *other.keys)) &&
			   (!points.ids || !other.ids || model::intersect(*points.ids, *other.ids));
	}
};

WriteSet write_set_of(std::span<const model::UpdateOperation> operations)
{
	WriteSet set{0, std::vector<model::PointId>(), std::vector<model::ShardKey>()};
	for (const model::UpdateOperation &operation : operations) {
		if (model::selects_by_filter(operation))
			set.ids.reset();
		else if (set.ids)
			std::ranges::copy(model::named_ids(operation), std::back_inserter(*set.ids));
		const auto selector = std::visit([](const auto &request) { return request.shard_key; }, operation);
		if (!selector) {
			set.keys.reset();
		} else if (set.keys) {
			std::ranges::copy(selector->keys, std::back_inserter(*set.keys));
			if (const std::optional<model::ShardKey> &fallback = selector->fallback)
				set.keys->push_back(*fallback);
		}
	}
	return set;
}

UpdateOrder::Place::Place(UpdateOrder &order, WriteSet points) : order_(order), entry_(std::make_shared<Entry>())
{
	constexpr std::chrono::seconds kRecent{1};
	if (points.ids)
		std::ranges::sort(*points.ids);
	if (points.keys)
		std::ranges::sort(*points.keys);
	entry_->points = std::move(points);
	{
		const std::lock_guard lock(order_.mutex_);
		entry_->entered = std::chrono::steady_clock::now();
		for (const std::shared_ptr<Entry> &earlier : order_.present_) {
			if (earlier->overlaps(*entry_)) {
				earlier->successors.push_back(entry_);
				entry_->predecessors++;
			}
		}
		order_.recent_.push_back(entry_);
		for (; order_.recent_.front()->entered < entry_->entered - kRecent; order_.recent_.pop_front())
			order_.forgotten_until_ = order_.recent_.front()->entered;
		order_.present_.push_back(entry_);
	}
	/* A client that is still here sends its next update later, so that update enters behind this one. */
	const std::atomic<bool> *gone = scheduling::Worker::watch_client();
	if (gone && *gone && may_be_overtaken(scheduling::Worker::sent_after())) {
		leave();
		throw model::Error(model::ErrorKind::kTimeout,
						   "the update was dropped, because its client has gone and a later update has begun");
	}
}

bool UpdateOrder::Place::may_be_overtaken(Time sent_after) const
{
	const std::lock_guard lock(order_.mutex_);
	return order_.forgotten_until_ > sent_after || std::ranges::any_of(order_.recent_, [&](const auto &other) {
			   return other != entry_ && other->entered > sent_after && other->overlaps(*entry_);
		   });
}

void UpdateOrder::Place::await_turn(const model::UpdateParams &params) const
{
	const tracing::Wait wait("earlier updates");
	const Time soon = std::chrono::steady_clock::now() + std::chrono::milliseconds(100);
	std::unique_lock lock(order_.mutex_);
	const auto has_turn_by = [&](Time end) {
		return entry_->has_turn.wait_until(lock, end, [this] { return entry_->predecessors == 0; });
	};
	if (has_turn_by(std::min(soon, params.begin_until())))
		return;
	if (!has_turn_by(params.begin_until()))
		throw model::update_timed_out(params);
	/* A client that has left during a long wait may have written through a view, which has no place here. */
	if (const auto *gone = order_.has_other_writers_ ? scheduling::Worker::watch_client() : nullptr; gone && *gone)
		throw model::Error(model::ErrorKind::kTimeout,
						   "the update was dropped, because its client left while it waited");
}

void UpdateOrder::Place::leave()
{
	const std::lock_guard lock(order_.mutex_);
	std::erase(order_.present_, entry_);
	for (const std::shared_ptr<Entry> &later : entry_->successors)
		if (--later->predecessors == 0)
			later->has_turn.notify_one();
	entry_->successors.clear();
}

} /* namespace vecext::dispatch */
