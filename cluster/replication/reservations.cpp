/*
 * reservations.cpp: see reservations.h.
 */
#include "replication/reservations.h"

#include "model/sorted_ranges.h"
#include "tracing/span.h"

namespace vecext::replication {

bool Reservations::Entry::was_taken_by(const ShardName &name, uint64_t number) const
{
	return is_reservation() && state != kWaiting && shard == name && commit == number;
}

bool Reservations::Entry::excludes(const Entry &other) const
{
	if (shard != other.shard || commit == other.commit || (!is_reservation() && !other.is_reservation()))
		return false;
	return kind == kUpdateByFilter || other.kind == kUpdateByFilter ||
		   (kind == kSerialReservation && other.kind == kSerialReservation) || model::intersect(ids, other.ids);
}

std::shared_ptr<void> Reservations::admit(const shard::ShardAddress &shard, const model::UpdateOperation &operation,
										  model::Deadline deadline)
{
	const Entry::Kind kind = model::selects_by_filter(operation) ? Entry::kUpdateByFilter : Entry::kUpdate;
	Entry entry{{shard.collection, shard.shard}, model::commit_of(operation), kind, model::named_ids(operation)};
	std::ranges::sort(entry.ids);
	std::unique_lock lock(mutex_);
	const std::optional<Line::iterator> place = enter(lock, std::move(entry), deadline);
	lock.unlock();
	if (!place)
		return nullptr;
	return {this, [this, own = *place](void *) {
				const std::lock_guard leaving(mutex_);
				line_.erase(own);
				has_moved_.notify_all();
			}};
}

bool Reservations::take(const shard::ShardAddress &shard, const shard::Reservation &wanted, model::Deadline deadline)
{
	constexpr std::chrono::minutes kForgottenAfter{5};
	const Entry::Kind kind = wanted.is_serial ? Entry::kSerialReservation : Entry::kReservation;
	Entry entry{{shard.collection, shard.shard}, wanted.commit, kind, wanted.ids};
	std::ranges::sort(entry.ids);
	std::unique_lock lock(mutex_);
	line_.remove_if([oldest = Clock::now() - kForgottenAfter](const Entry &other) { return other.expiry < oldest; });
	const std::optional<Line::iterator> place = enter(lock, std::move(entry), deadline);
	if (place)
		(*place)->expiry = Clock::now() + lease_;
	return place.has_value();
}

bool Reservations::renew(const shard::ShardAddress &shard, uint64_t commit)
{
	const std::lock_guard lock(mutex_);
	bool has_any = false, has_all = true;
	for (Entry &entry : line_) {
		if (entry.was_taken_by({shard.collection, shard.shard}, commit)) {
			entry.expiry = Clock::now() + lease_;
			has_any = true;
			has_all = has_all && entry.state == Entry::kGranted;
		}
	}
	return has_any && has_all;
}

void Reservations::release(const shard::ShardAddress &shard, uint64_t commit)
{
	const std::lock_guard lock(mutex_);
	line_.remove_if([&](const Entry &entry) { return entry.was_taken_by({shard.collection, shard.shard}, commit); });
	has_moved_.notify_all();
}

std::optional<Reservations::Line::iterator> Reservations::enter(std::unique_lock<std::mutex> &lock, Entry entry,
																model::Deadline deadline)
{
	constexpr std::chrono::milliseconds kLookAtLeases{100};
	const tracing::Wait wait("earlier updates");
	const auto own = line_.insert(line_.end(), std::move(entry));
	while (!clear_way(*own)) {
		if (deadline.is_over()) {
			line_.erase(own);
			has_moved_.notify_all();
			return std::nullopt;
		}
		has_moved_.wait_until(lock, std::min(deadline.time, Clock::now() + kLookAtLeases));
	}
	own->state = Entry::kGranted;
	return own;
}

/* Takes expired reservations out of the way. False if something else is in it. */
bool Reservations::clear_way(const Entry &own)
{
	const auto is_own = [&](const Entry &other) { return other.was_taken_by(own.shard, own.commit); };
	bool yields_to_waiting = std::ranges::none_of(line_, is_own);
	for (Entry &other : line_) {
		yields_to_waiting = yields_to_waiting && &other != &own;
		const bool is_ahead = other.state == Entry::kGranted || (other.state == Entry::kWaiting && yields_to_waiting);
		if (!is_ahead || !other.excludes(own))
			continue;
		if (other.expiry > Clock::now())
			return false;
		other.state = Entry::kLost;
	}
	return true;
}

} /* namespace vecext::replication */
