/*
 * observations.cpp: see observations.h.
 */
#include "shard/routing/observations.h"

#include <algorithm>
#include <cmath>

namespace vecext::shard {

namespace {

using FractionalSeconds = std::chrono::duration<double>;

constexpr std::chrono::seconds kKeepRemotePoints{1}, kShunAfterFailure{1};
constexpr FractionalSeconds kLatencyHalfLife{1};
constexpr double kWeightOfAnswer = 0.25;

} /* namespace */

void Observations::note_points(uint64_t points, Clock::time_point now)
{
	const std::lock_guard lock(mutex_);
	points_ = points;
	points_expire_ = now + kKeepRemotePoints;
}

std::optional<uint64_t> Observations::points(Clock::time_point now) const
{
	const std::lock_guard lock(mutex_);
	return now < points_expire_ ? std::optional(points_) : std::nullopt;
}

void Observations::begin_read(model::PeerId peer)
{
	const std::lock_guard lock(mutex_);
	replicas_[peer].under_way++;
}

void Observations::end_read(model::PeerId peer, End end, Clock::time_point begun, Clock::time_point now)
{
	const std::lock_guard lock(mutex_);
	Replica &replica = replicas_[peer];
	replica.under_way--;
	replica.average = replica.average_at(now);
	replica.averaged = now;
	const double took = FractionalSeconds(now - begun).count();
	switch (end) {
	case End::kAnswered:
		replica.average = std::lerp(replica.average, took, kWeightOfAnswer);
		replica.durations[replica.answers++ % kKeptAnswers] = now - begun;
		break;
	case End::kOvertaken:
		replica.average = std::max(replica.average, took);
		break;
	case End::kFailed:
		replica.shunned_until = now + kShunAfterFailure;
		break;
	case End::kUntimed:
		break;
	}
}

double Observations::cost(model::PeerId peer, Clock::time_point now) const
{
	const std::lock_guard lock(mutex_);
	const Replica &replica = replicas_[peer];
	return replica.average_at(now) * (replica.under_way + 1);
}

bool Observations::has_just_failed(model::PeerId peer, Clock::time_point now) const
{
	const std::lock_guard lock(mutex_);
	return now < replicas_[peer].shunned_until;
}

Observations::Clock::duration Observations::slow_answer(model::PeerId peer) const
{
	const std::lock_guard lock(mutex_);
	const Replica &replica = replicas_[peer];
	auto durations = replica.durations;
	const size_t count = std::min(replica.answers, kKeptAnswers), rank = count * 95 / 100;
	std::nth_element(durations.begin(), durations.begin() + rank, durations.begin() + count);
	return durations[rank];
}

double Observations::Replica::average_at(Clock::time_point now) const
{
	return average * std::exp2(-std::max(0.0, (now - averaged) / kLatencyHalfLife));
}

} /* namespace vecext::shard */
