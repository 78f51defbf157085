/*
 * resync.h: the one procedure for the first copy and for every repair.
 *
 * It creates the slot anew, and copies the tables under that slot's snapshot. One transaction then writes the rows that
 * differ, and subscribes. After a failure there is no subscription, and the next resync begins again.
 */
#pragma once

#include <functional>
#include <mutex>

#include "base/scheduling/periodic_task.h"
#include "source/subscriber.h"

namespace vecext::source {

/* The resync has made room for a migration of the source. */
class GaveWay : public model::Error {
public:
	GaveWay() : Error(model::ErrorKind::kUnavailable, "a resync gave way to a migration of the source") {}
};

struct ResyncPlan {
	std::string local_conninfo, source_conninfo; /* the latter is for the subscription */
	std::string publication, slot;
	std::string description; /* that Subscriber::follow() has stored */
	std::string reason;
	bool is_requested = false;            /* only then may it delete most of a table */
	std::function<void()> require_wanted; /* called often, on another thread; what it throws ends the resync */
};

/* For one run. It uses both sides on a second thread too, so the caller leaves them alone. */
class Resync {
public:
	Resync(Publisher &publisher, Subscriber &subscriber, ResyncPlan plan);

	void run(); /* throws model::Error */

	/* Whether it has read rows. Then another attempt is costly for the source. */
	bool has_copied() const { return has_copied_; }

private:
	struct Table {
		std::string name, query;
		std::string argument; /* its description, as an SQL literal */
		bool needs_merge = false;
	};

	void run_steps();
	void watch();
	void take_snapshot();
	void copy(Table *table);
	void merge();
	postgres::Result call_when_unlocked(const std::string &sql);

	Publisher &publisher_;
	Subscriber &subscriber_;
	const ResyncPlan plan_;
	std::atomic<bool> given_up_ = false;
	std::unique_ptr<postgres::Connection> from_, to_;
	std::vector<Table> tables_;
	std::chrono::steady_clock::time_point began_;
	bool has_copied_ = false;

	std::mutex mutex_; /* for publisher_, subscriber_ and these: */
	int reader_ = 0;   /* the source's process, while it has the snapshot */
	std::string awaited_;
	std::exception_ptr why_given_up_;
	scheduling::PeriodicTask watcher_;
};

} /* namespace vecext::source */
