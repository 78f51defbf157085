/*
 * queue.cpp: see queue.h.
 */
#include <algorithm>

#include "workers/queue.h"

extern "C" {
#include "access/xlog.h"
}

#include "workers/job_rules.h"

namespace vecext::workers {

namespace {

constexpr Milliseconds kFirstRest = 250, kLongestRest = 60000;
constexpr uint8 kMostSetbacks = 5;

/* After so many errors in a row, only a new request brings a job back. */
constexpr uint8 kMostFailures = 4;

Milliseconds rest_after(uint8 setbacks)
{
	Assert(setbacks >= 1 && setbacks <= kMostSetbacks);
	return Min(kFirstRest << (2 * (setbacks - 1)), kLongestRest);
}

bool is_of_group(const QueuedJob &queued, const Job &job)
{
	return queued.database == job.database && queued.kind == job.kind;
}

bool is_entry_of(const QueuedJob &queued, const Job &job)
{
	return is_of_group(queued, job) && queued.sweeps == job.sweeps && (job.sweeps || queued.index == job.index);
}

bool is_over(const QueuedJob &queued)
{
	return !queued.is_wanted && queued.worker == 0;
}

/* An entry outlasts its rest, so that a job that always ends badly keeps its setbacks. */
bool is_forgotten(const QueuedJob &queued, Milliseconds now)
{
	return is_over(queued) && queued.rest_left(now) == 0 &&
		   (queued.setbacks == 0 || now - queued.rests_until > kLongestRest);
}

} /* namespace */

/* A greater difference is a time in the past, or a clock that was set back. */
Milliseconds QueuedJob::rest_left(Milliseconds now) const
{
	return rests_until - now <= kLongestRest ? rests_until - now : 0;
}

bool QueuedJob::is_due(Milliseconds now) const
{
	return is_waiting() && rest_left(now) == 0 && !(rules_of(kind).needs_primary && RecoveryInProgress());
}

template <class Predicate> void Queue::remove_if(Predicate predicate)
{
	count_ = static_cast<uint32>(std::remove_if(jobs_, jobs_ + count_, predicate) - jobs_);
}

bool Queue::add(const Job &job, Milliseconds now, Milliseconds pause)
{
	for (QueuedJob &queued : jobs()) {
		if (!is_entry_of(queued, job))
			continue;
		/* The session that asks has just used the index, so nothing may be in the way any more. */
		const bool ends_rest = pause == 0 && (queued.is_put_off || (queued.was_busy && rules_of(job.kind).is_pressing));
		const bool is_news = ends_rest || !queued.is_wanted;
		queued.is_put_off = pause > 0 && (queued.is_put_off || (!queued.is_wanted && queued.rest_left(now) <= pause));
		if (ends_rest || queued.is_put_off)
			queued.rests_until = now + pause;
		if (queued.worker == 0)
			queued.index = job.index;
		queued.was_busy = false;
		queued.is_wanted = true;
		return is_news;
	}
	remove_if([&](const QueuedJob &queued) { return is_forgotten(queued, now); });
	if (count_ == kMostJobs)
		return make_room(now) && add(job, now, pause);
	jobs_[count_++] = {job.database, job.index, now + pause, 0,     job.kind, 0,
					   job.sweeps,   true,      false,       false, false,    pause > 0};
	return true;
}

bool Queue::is_put_off(const Job &job, Milliseconds now)
{
	return std::ranges::any_of(jobs(), [&](const QueuedJob &queued) {
		return is_entry_of(queued, job) && queued.is_put_off && queued.rest_left(now) > 0;
	});
}

/* The latest requests are likely to be those of the database that fills the queue. */
bool Queue::make_room(Milliseconds now)
{
	remove_if(is_over);
	for (uint32 i = count_; i > 0 && count_ == kMostJobs; i--)
		if (QueuedJob &queued = jobs_[i - 1]; queued.is_waiting() && !queued.sweeps && queued.index != InvalidOid) {
			queued.rests_until = now;
			fold_into_sweep(queued);
		}
	return count_ < kMostJobs;
}

/* The sweep takes the place of the group's first job, unless the group has a sweep already. */
void Queue::fold_into_sweep(QueuedJob &queued)
{
	const Job sweep = {queued.kind, queued.database, InvalidOid, true};
	const Milliseconds rests_until = queued.rests_until;
	const auto is_folded = [&](const QueuedJob &other) {
		return is_of_group(other, sweep) && other.is_waiting() && !other.sweeps;
	};
	QueuedJob *end = jobs_ + count_;
	QueuedJob *place = std::find_if(jobs_, end, [&](const QueuedJob &other) { return is_entry_of(other, sweep); });
	if (place == end)
		place = std::find_if(jobs_, end, is_folded);
	if (place->worker == 0)
		*place = {sweep.database, InvalidOid, rests_until, 0, sweep.kind, 0, true, true, false, false, false};
	place->is_wanted = true;
	remove_if(is_folded);
}

/* A kind without a worker goes first, so that a thousand merges cannot keep one copy waiting. */
QueuedJob *Queue::choose(Budget &budget, const Slot *leaving, Milliseconds now)
{
	int workers[kJobKinds];
	for (int kind = 0; kind < kJobKinds; kind++)
		workers[kind] = budget.count_workers(static_cast<JobKind>(kind));
	if (leaving != nullptr)
		workers[static_cast<int>(leaving->kind)]--;

	QueuedJob *measurement = nullptr, *further = nullptr;
	for (QueuedJob &queued : jobs()) {
		const int running = workers[static_cast<int>(queued.kind)];
		if (!queued.is_due(now) || running >= most_workers(queued.kind, worker_slots()))
			continue;
		if (running == 0 && queued.kind != JobKind::kMeasure)
			return &queued;
		QueuedJob *&first = running == 0 ? measurement : further;
		first = first != nullptr ? first : &queued;
	}
	return measurement != nullptr ? measurement : further;
}

QueuedJob *Queue::first_for(const Job &last, Milliseconds now)
{
	for (QueuedJob &queued : jobs())
		if (is_of_group(queued, last) && queued.is_due(now) && !queued.is_urgent)
			return &queued;
	return nullptr;
}

bool Queue::starves_pressing_job(Budget &budget, Milliseconds now)
{
	return std::ranges::any_of(jobs(), [&](const QueuedJob &queued) {
		return rules_of(queued.kind).is_pressing && queued.is_due(now) && budget.count_workers(queued.kind) == 0;
	});
}

void Queue::assign(QueuedJob &queued, Ticket worker)
{
	Assert(queued.is_waiting() && worker != 0);
	queued.worker = worker;
	queued.is_wanted = queued.was_busy = queued.is_put_off = false;
}

QueuedJob *Queue::job_of(Ticket worker)
{
	QueuedJob *found = std::ranges::find(jobs_, jobs_ + count_, worker, &QueuedJob::worker);
	return found != jobs_ + count_ ? found : nullptr;
}

void Queue::release(QueuedJob &queued, Release reason, Milliseconds now)
{
	Assert(queued.worker != 0);
	const bool is_setback = reason == Release::kBusy || reason == Release::kInVain || reason == Release::kFailed;
	queued.worker = 0;
	queued.setbacks = is_setback ? Min(queued.setbacks + 1, kMostSetbacks) : 0;
	queued.is_urgent = reason == Release::kStarved;
	queued.was_busy = reason == Release::kBusy;
	queued.is_put_off = queued.is_put_off && !is_setback && !queued.is_urgent;
	if (!queued.is_put_off)
		queued.rests_until = now + (is_setback                 ? rest_after(queued.setbacks)
									: reason == Release::kDone ? rules_of(queued.kind).pause_milliseconds
															   : 0);
	/* A sweep begins again if it was requested meanwhile. Otherwise it leaves out the index that has failed. */
	if (queued.sweeps)
		queued.index = queued.is_wanted ? InvalidOid : queued.index + (reason == Release::kFailed ? 1 : 0);
	if (reason == Release::kFailed)
		queued.is_wanted = queued.is_wanted || queued.setbacks < kMostFailures;
	else if (reason != Release::kDone && reason != Release::kInVain)
		queued.is_wanted = true;

	if (queued.is_urgent)
		std::rotate(jobs_, &queued, &queued + 1);
	else
		std::rotate(&queued, &queued + 1, jobs_ + count_);
}

void Queue::postpone_database(Oid database, Milliseconds until)
{
	for (QueuedJob &queued : jobs()) {
		if (queued.database != database)
			continue;
		queued.was_claimed = true;
		if (queued.worker == 0 && queued.rest_left(until) == 0)
			queued.rests_until = until;
	}
}

void Queue::forget_database(Oid database)
{
	remove_if([&](const QueuedJob &queued) { return queued.database == database && queued.worker == 0; });
}

} /* namespace vecext::workers */
