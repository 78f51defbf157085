/*
 * mirror.h: etcd's keys as a ClusterState in memory.
 *
 * One thread reads all keys and then watches them. Whenever the watch ends, it reads them again
 * and applies only the difference. The revision never goes back.
 */
#pragma once

#include <deque>
#include <thread>

#include "consensus/etcd_client.h"
#include "consensus/store.h"

namespace vecext::consensus {

class Mirror {
public:
	/* Sees each new state before state() does. If it throws, the mirror stays behind and tries again. */
	using Sink = std::function<void(const StatePtr &state, const Snapshot &before, const Entries &changes)>;

	Mirror(const EtcdClient &etcd, Waits &waits, Sink sink);

	/* Before start(), and without a call of the sink. Throws model::Error if the keys cannot be read. */
	void restore(Snapshot saved);
	void start();
	void stop(); /* after Waits::stop() */

	StatePtr state() const;
	bool await(model::Revision revision, Time deadline) const;

	/* All that has changed after a revision, with deleted keys. Unset if that was too long ago. */
	std::optional<Snapshot> changes_after(model::Revision revision) const;

	/* Whether it has read etcd, with a majority, since the start. */
	bool has_loaded() const { return loads_done_ > 0; }

	/* Why it cannot take what etcd has; "" if it can. */
	std::string failure() const;

	/* False if the keys were not read by the deadline. */
	bool reload(Time deadline);

	/* Reloads if etcd has other keys for longer than a second. Throws rpc::Failure. */
	void audit();

private:
	void run();
	void load();
	void follow();
	enum class Source : uint8_t { kLoad, kWatch };
	void advance(Entries changes, model::Revision revision, Source source);
	void cancel_watch();
	void set_failure(const std::string &text);

	const EtcdClient &etcd_;
	Waits &waits_;
	const Sink sink_;
	std::atomic<uint64_t> loads_wanted_{1}, loads_done_{0};

	mutable std::mutex mutex_; /* for the next five; only the thread writes them */
	Snapshot keys_;
	std::deque<std::pair<model::Revision, std::vector<std::string>>> recent_; /* keys that changed after a revision */
	StatePtr state_ = std::make_shared<const model::ClusterState>();
	std::shared_ptr<Watch> watch_;
	std::string failure_;
	std::thread thread_;
};

} /* namespace vecext::consensus */
