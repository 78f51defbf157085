/*
 * seats.cpp: see seats.h.
 */
#include "base/scheduling/seats.h"

#include <sched.h>

#include <algorithm>
#include <climits>
#include <fstream>
#include <utility>

namespace vecext::scheduling {

namespace {

constexpr auto kMostHeld = SlowTurns::kLong;

/* Of the threads that run on the same physical core ("0,8" or "0-1" in Linux's list). */
int first_sibling(int core, const std::string &folder)
{
	std::ifstream list(folder + "/cpu" + std::to_string(core) + "/topology/thread_siblings_list");
	int first;
	return list >> first ? first : core;
}

} /* namespace */

bool keep_on(pid_t id, const std::vector<int> &cores)
{
	cpu_set_t set;
	CPU_ZERO(&set);
	for (const int core : cores)
		CPU_SET(static_cast<size_t>(core), &set);
	return sched_setaffinity(id, sizeof(set), &set) == 0;
}

std::vector<int> usable_cores()
{
	cpu_set_t set;
	CPU_ZERO(&set);
	std::vector<int> cores;
	if (sched_getaffinity(0, sizeof(set), &set) == 0)
		cores.resize(static_cast<size_t>(CPU_COUNT(&set)));
	for (size_t core = 0, found = 0; found < cores.size(); core++)
		if (CPU_ISSET(core, &set))
			cores[found++] = static_cast<int>(core);
	return cores;
}

std::vector<int> siblings_together(const std::vector<int> &cores, const std::string &folder)
{
	std::vector<std::pair<int, int>> by_sibling;
	for (const int core : cores)
		by_sibling.emplace_back(first_sibling(core, folder), core);
	std::sort(by_sibling.begin(), by_sibling.end());
	std::vector<int> sorted;
	for (const auto &[sibling, core] : by_sibling)
		sorted.push_back(core);
	return sorted;
}

Seats::Seats(std::vector<int> cores) : cores_(std::move(cores))
{
	for (const int core : cores_)
		places_.push_back({.core = core, .since = {}});
}

std::vector<Seats::Place>::iterator Seats::best_free()
{
	const int here = sched_getcpu();
	const auto half = places_.begin() + static_cast<ptrdiff_t>(places_.size() / 2);
	auto best = places_.end();
	int best_rank = INT_MAX;
	for (auto place = places_.begin(); place != places_.end(); ++place) {
		const int rank = (first_preferred_ && place >= half ? 2 : 0) + (place->core == here ? 0 : 1);
		if (place->taken || rank >= best_rank)
			continue;
		best = place;
		best_rank = rank;
	}
	return best;
}

std::optional<Seats::Seat> Seats::take(Time now)
{
	auto place = best_free();
	if (place == places_.end()) {
		place = longest_held();
		if (place == places_.end() || now - place->since < kMostHeld)
			return std::nullopt;
		take_over(&*place, now);
	}
	turns_++;
	place->taken = true;
	place->since = now;
	place->backend = 0;
	return Seat{static_cast<size_t>(place - places_.begin()), ++place->turn};
}

void Seats::take_over(Place *place, Time now)
{
	if (place->backend != 0)
		set_free(place->backend);
	place->taken = false;
	place->turn++;
	slow_.count(turns_, 1, now);
}

void Seats::free_overdue(Time now)
{
	for (Place &place : places_)
		if (place.taken && now - place.since >= kMostHeld)
			take_over(&place, now);
}

Seats::Time Seats::next_overdue()
{
	const auto place = longest_held();
	return place == places_.end() ? Time::max() : place->since + kMostHeld;
}

std::vector<Seats::Place>::iterator Seats::longest_held()
{
	return std::min_element(places_.begin(), places_.end(),
							[](const Place &a, const Place &b) { return a.since < b.since; });
}

void Seats::give_back(const Seat &seat)
{
	if (is_held(seat))
		places_[seat.place].taken = false;
}

bool Seats::bring(const Seat &seat, pid_t backend, bool is_there)
{
	if (!is_held(seat) || (!is_there && !keep_on(backend, {core_of(seat)})))
		return false;
	places_[seat.place].backend = backend;
	return true;
}

std::vector<int> Seats::sit(const Seat &seat) const
{
	std::vector<int> before = usable_cores();
	keep_on(0, {core_of(seat)});
	return before;
}

} /* namespace vecext::scheduling */
