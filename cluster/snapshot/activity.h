/*
 * activity.h: what snapshots are doing, for metrics and telemetry.
 */
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace vecext::snapshot {

enum class TaskKind : uint8_t { kCreation, kRecovery };

struct TaskStatus {
	TaskKind kind = TaskKind::kCreation;
	std::string collection; /* "" for the whole storage, between two of its collections */
	std::string step;
	uint64_t done = 0, total = 0; /* of the step; the total is 0 if it is unknown */
	const char *unit = "";        /* of these two, in the plural */
	double seconds = 0;           /* since the task began */
};

struct Activity {
	std::vector<TaskStatus> running;
	std::map<std::string, uint64_t> created;       /* since the start, by collection */
	std::map<std::string, int64_t> last_success{}; /* in seconds since 1970, by collection */
	uint64_t schedule_failures = 0;                /* since the start */

	uint64_t count_running(const std::string &collection, TaskKind kind) const
	{
		return std::count_if(running.begin(), running.end(), [&](const TaskStatus &task) {
			return task.collection == collection && task.kind == kind;
		});
	}

	uint64_t count_created(const std::string &collection) const
	{
		return created.contains(collection) ? created.at(collection) : 0;
	}
};

} /* namespace vecext::snapshot */
