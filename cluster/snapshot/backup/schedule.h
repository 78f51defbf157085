/*
 * schedule.h: makes one backup in each period of storage.backups, and removes old ones.
 *
 * Of the peers with a schedule, the one with the lowest id makes it. The next stands in if that one fails or is
 * down. They only ask each other, so a race can give a period two backups.
 */
#pragma once

#include "base/scheduling/periodic_task.h"
#include "snapshot/backup/own_backups.h"
#include "snapshot/context.h"
#include "snapshot/store/store.h"

namespace vecext::snapshot::backup {

class Schedule {
public:
	struct Actions {
		std::function<Store &()> store;
		/* Returns the name when the file is whole. */
		std::function<std::string(const std::string &prefix, const std::string &tag)> back_up;
		std::function<void()> note_backup_of_peer, note_failure;
	};

	/* Starts a thread. The context outlives it. Drain the network and stop back_up() before it is destroyed. */
	Schedule(const Context &context, Actions actions);

private:
	enum class Turn : uint8_t { kOurs, kTheirs, kOver };

	void step();
	bool complete(std::time_t period); /* false while the period has no backup */
	Turn turn_in(std::time_t period) const;
	std::vector<std::string> stored_names() const; /* the oldest first */
	void remove_old(const std::string &newest) const;

	const Context &context_;
	const Actions actions_;
	const std::string prefix_;
	OwnBackups own_;
	std::atomic<std::time_t> saved_period_ = 0;
	std::atomic<bool> is_running_ = false, has_failed_ = false;
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::snapshot::backup */
