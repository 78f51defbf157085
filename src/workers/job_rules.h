/*
 * job_rules.h: how the scheduler treats each kind of job.
 */
#pragma once

#include "workers/job.h"

namespace vecext::workers {

struct JobRules {
	const char *backend_type;
	bool serves_one_index;
	bool needs_primary;
	bool is_nice;              /* its worker has a low priority, so that searches and inserts go first */
	bool is_pressing;          /* searches are slow until it is done, so a measurement gives it its slot */
	bool keeps_worker;         /* its progress is in the worker's memory, so it does not share the worker's time */
	uint32 pause_milliseconds; /* between two runs, however often sessions ask */
};

/* In the order of JobKind. Copies have normal priority, because a busy server needs them most. */
constexpr JobRules kJobRules[kJobKinds] = {
	/* backend_type, one index, primary, nice, pressing, keeps worker, pause */
	{"vecext copy follower", false, false, false, true, false, 0},
	{"vecext merge worker", true, true, true, true, false, 0},
	{"vecext loader", false, false, false, false, true, 500},
	{"vecext recall worker", true, true, true, false, false, 1000},
};

constexpr const JobRules &rules_of(JobKind kind)
{
	return kJobRules[static_cast<int>(kind)];
}

/* How many of the budget's `slots` a kind may fill. One merge can take minutes, so merges leave a slot to others. */
constexpr int most_workers(JobKind kind, int slots)
{
	return kind == JobKind::kCopy ? slots : kind == JobKind::kMerge ? Max(slots - 1, 1) : 1;
}

} /* namespace vecext::workers */
