/*
 * update_order.h: the order of the updates that clients send to this node.
 *
 * An update takes a place as soon as it is decoded, and keeps it until it is answered. It begins when all earlier
 * updates of its points have left. So no wait, retry, failover or resharding below this point can reorder them.
 * Updates of different points commute, and do not wait for each other.
 *
 * An update can leave while an attempt is still on its way. The layer that sent the attempt then shuts it out:
 * see shard::SenderMark and LocalShard::update(). All calls may come from any thread.
 */
#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "model/deadline.h"
#include "model/update.h"

namespace vecext::dispatch {

/* The points that a request may change or depend on. */
struct WriteSet {
	uint64_t collection = 0;                            /* its number */
	std::optional<std::vector<model::PointId>> ids{};   /* unset: any id, as with a filter */
	std::optional<std::vector<model::ShardKey>> keys{}; /* unset: any shard key */
};

/* The result lacks its collection. */
WriteSet write_set_of(std::span<const model::UpdateOperation> operations);

class UpdateOrder {
	struct Entry;

public:
	using Time = model::Deadline::Time;

	/* `has_other_writers` is for a single node, whose views write without a place. */
	explicit UpdateOrder(bool has_other_writers) : has_other_writers_(has_other_writers) {}

	/* The place of the calling thread's request. The order outlives it. */
	class Place {
	public:
		/* Never waits. Throws kTimeout if the client has gone, and its next update may be ahead already. */
		Place(UpdateOrder &order, WriteSet points);
		~Place() { leave(); }

		Place(const Place &) = delete;
		Place &operator=(const Place &) = delete;

		/* Throws kTimeout if an earlier update outlasts this one's timeout, or its client on a single node. */
		void await_turn(const model::UpdateParams &params) const;

	private:
		bool may_be_overtaken(Time sent_after) const;
		void leave();

		UpdateOrder &order_;
		const std::shared_ptr<Entry> entry_;
	};

private:
	const bool has_other_writers_;
	std::mutex mutex_;
	std::vector<std::shared_ptr<Entry>> present_;
	std::deque<std::shared_ptr<Entry>> recent_; /* all that have entered in the last second, the oldest first */
	Time forgotten_until_ = Time::min();        /* when the last entry entered that recent_ lacks */
};

} /* namespace vecext::dispatch */
