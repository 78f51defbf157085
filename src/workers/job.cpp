/*
 * job.cpp: the requests of job.h.
 */
#include <algorithm>
#include <utility>

#include "workers/job.h"

extern "C" {
#include "miscadmin.h"
}

#include "workers/job_rules.h"
#include "workers/launcher.h"
#include "workers/shared_state.h"

namespace vecext::workers {

namespace {

/* Sessions repeat their requests, so the log gets this only once. */
bool has_worker_slots()
{
	if (worker_slots() > 0 || IsBinaryUpgrade || !IsUnderPostmaster)
		return worker_slots() > 0;
	bool has_complained = false;
	with_state([&](SharedState &state) { has_complained = std::exchange(state.has_complained, true); });
	if (!has_complained)
		ereport(LOG,
				(errmsg("vecext does no background work, because max_worker_processes is %d", max_worker_processes),
				 errhint("Raise max_worker_processes to at least 4.")));
	return false;
}

} /* namespace */

void request(const Job &job)
{
	request_after_pause(job, 0);
}

void request_after_pause(const Job &job, uint32 milliseconds)
{
	Assert(job.sweeps || rules_of(job.kind).serves_one_index == OidIsValid(job.index));
	if (shared_state() == nullptr || !has_worker_slots())
		return;
	bool needs_call = false;
	with_state([&](SharedState &state) {
		needs_call = state.queue.add(job, clock_now(), milliseconds) || state.launcher == nullptr;
	});
	if (needs_call)
		call_launcher();
}

bool is_put_off(const Job &job)
{
	bool is_resting = false;
	if (shared_state() != nullptr)
		with_state([&](SharedState &state) { is_resting = state.queue.is_put_off(job, clock_now()); });
	return is_resting;
}

void request_everywhere(JobKind kind)
{
	if (shared_state() == nullptr || !has_worker_slots())
		return;
	with_state([&](SharedState &state) { state.rounds[static_cast<int>(kind)] = {true, InvalidOid}; });
	call_launcher();
}

bool has_jobs(JobKind kind)
{
	bool has_any = false;
	const auto is_open = [&](const QueuedJob &job) { return job.kind == kind && (job.is_wanted || job.worker != 0); };
	if (shared_state() != nullptr)
		with_state([&](SharedState &state) {
			has_any = state.rounds[static_cast<int>(kind)].is_due || std::ranges::any_of(state.queue.jobs(), is_open);
		});
	return has_any;
}

} /* namespace vecext::workers */
