/*
 * driver_clients.cpp: updates and confirmed reads at a shard's leader, in their clients' threads.
 */
#include <spdlog/spdlog.h>

#include "replication/driver.h"
#include "tracing/span.h"

namespace vecext::replication {

using model::ErrorKind;

namespace {

constexpr std::chrono::milliseconds kWaitForEpoch{200}, kWaitForTakeover{3000}, kHangUpCheckPeriod{100};
constexpr std::chrono::seconds kLeastTimeForFollowers{1}, kWaitForSuccessor{1};
constexpr std::chrono::seconds kLookAtLeadership{1};

bool is_fault_of_storage(const model::Error &error)
{
	const ErrorKind kind = error.kind();
	return kind == ErrorKind::kInternal || kind == ErrorKind::kInsufficientStorage || kind == ErrorKind::kUnavailable;
}

} /* namespace */

/* A request's stay at the leader. It holds the driver's mutex, except while it waits and in unlocked(). */
class Driver::Client {
public:
	Client(Driver &driver, model::Deadline until)
		: deadline(until), driver_(driver), machine_(driver.machine_), lock_(driver.mutex_)
	{
		tell([this] { machine_.client_came(); });
	}

	~Client() { machine_.client_left(); }

	Client(const Client &) = delete;
	Client &operator=(const Client &) = delete;

	template <class Event> void tell(const Event &event)
	{
		machine_.set_time(Clock::now());
		event();
		driver_.advance();
	}

	template <class Work> void unlocked(const Work &work)
	{
		lock_.unlock();
		try {
			work();
		} catch (...) {
			lock_.lock();
			throw;
		}
		lock_.lock();
	}

	/* Sets `epoch`. If this replica does not lead it, the next wait() throws. */
	void await_leadership(const shard::LeaderCall &call)
	{
		const tracing::Wait waiting("leadership");
		const bool takes_over = call.take_over && !driver_.services_.database.is_down();
		if (takes_over)
			tell([&] { machine_.asked_to_take_over(call.epoch, "a request cannot reach the last leader"); });
		const auto is_decided = [&] {
			const uint64_t known = machine_.placement().epoch;
			const bool is_candidate = takes_over && known == call.epoch && machine_.role() == replica::Role::kFollowing;
			const bool is_informed = known >= call.epoch && machine_.placement().routing >= call.routing;
			return driver_.is_closed_ || (is_informed && !is_candidate);
		};
		const replica::Time until = since_ + (takes_over ? kWaitForTakeover : kWaitForEpoch);
		driver_.changed_.wait_until(lock_, std::min(until, deadline.time), is_decided);
		epoch = call.is_pinned ? call.epoch : machine_.placement().epoch;
		routing_ = call.routing;
		if (machine_.placement().routing < routing_)
			throw shard::NotLeader(
				fmt::format("peer {} has not heard of the last change of {}", driver_.self_, driver_.title_), false);
	}

	bool is_misrouted() const { return machine_.placement().routing != routing_; }

	shard::Rerouted rerouted() const
	{
		return shard::Rerouted(fmt::format("the points of {} are being moved", driver_.title_));
	}

	/* After a fault of the own storage. Throws NotLeader if a member takes over soon, so that the
	 * request is repeated there. */
	void hand_over()
	{
		if (!machine_.has_successor())
			return;
		tell([this] { machine_.resign(); });
		driver_.changed_.wait_for(lock_, kWaitForSuccessor, [this] { return !machine_.leads(epoch); });
		require_leadership();
	}

	/* False at the deadline. Throws if waiting cannot help. */
	template <class Condition> bool wait(const Condition &condition)
	{
		for (require_leadership(); !condition(); require_leadership()) {
			if (const std::optional<std::string> missing = machine_.missing_replica(since_))
				throw error(ErrorKind::kInternal, *missing);
			if (const std::optional<replica::Failure> failure = machine_.storage_failure(since_))
				throw error(failure->kind == replica::Failure::kBusy ? ErrorKind::kUnavailable : ErrorKind::kInternal,
							failure->text);
			if (deadline.is_over())
				return false;
			driver_.changed_.wait_until(lock_, std::min(deadline.time, Clock::now() + kHangUpCheckPeriod));
		}
		return true;
	}

	template <class Condition> void await(const Condition &condition)
	{
		if (!wait(condition))
			throw error(ErrorKind::kTimeout, "its replicas did not answer in time");
	}

	/* Until every awaited replica has all operations, and has answered a new call. */
	void confirm()
	{
		replica::Ticket ticket;
		tell([&] { ticket = machine_.ticket_for_read(epoch); });
		const tracing::Wait waiting("replicas");
		await([&] { return machine_.is_acknowledged(ticket); });
	}

	/* Until the replicas have all that is committed here. As on one node, an update that has begun in time may end late. */
	void await_followers(replica::Time start)
	{
		const replica::Time now = Clock::now();
		deadline.time = std::max(deadline.time, now + 2 * (now - start) + kLeastTimeForFollowers);
		const replica::Ticket ticket = machine_.ticket_for_update(epoch);
		const tracing::Wait waiting("replicas");
		await([&] { return machine_.is_acknowledged(ticket) && !machine_.has_too_few_members(); });
	}

	void require_room()
	{
		if (machine_.obstacle_to_growth())
			confirm(); /* it may have passed */
		if (const std::optional<std::string> obstacle = machine_.obstacle_to_growth())
			throw error(ErrorKind::kInsufficientStorage, *obstacle);
	}

	model::Error error(ErrorKind kind, const std::string &why) const
	{
		return {kind, fmt::format("The request to {} {}: {}", driver_.title_,
								  has_written ? "may or may not have been applied" : "failed", why)};
	}

	model::Deadline deadline;
	replica::Epoch epoch = 0;
	bool has_written = false;

private:
	void require_leadership() const
	{
		if (driver_.closing_error_)
			std::rethrow_exception(driver_.closing_error_);
		if (!machine_.leads(epoch))
			throw shard::NotLeader(fmt::format("peer {} does not lead {}", driver_.self_, driver_.title_), has_written);
	}

	Driver &driver_;
	replica::Machine &machine_;
	const replica::Time since_ = Clock::now();
	model::Stamp routing_ = 0;
	std::unique_lock<std::mutex> lock_;
};

shard::UpdateOutcome Driver::update(const shard::LeaderCall &call, const shard::UpdateRequest &request)
{
	Client client(*this, call.deadline);
	client.await_leadership(call);
	Member own(queue_, request, call);
	while (write_next(client, own) && !own.outcome.operation)
		;
	if (!own.outcome.operation && client.has_written)
		throw client.error(ErrorKind::kTimeout, "it did not reach all of its points in time");
	return own.outcome;
}

/* Takes one turn, for the request's next operation or for a group. False if the request has got no turn. */
bool Driver::write_next(Client &client, Member &own)
{
	bool is_first = false;
	client.unlocked([&] { is_first = own.await_turn(client.deadline); });
	client.has_written = client.has_written || own.is_repeated;
	if (!is_first)
		return false;
	if (storage_->adds_data(own.request.operation) &&
		client.wait([this] { return machine_.role() == replica::Role::kLeading; }))
		client.require_room();
	Turn turn = take_turn(client);
	if (!turn)
		return false;
	if (!accepts(own.call.mark))
		throw shard::NotLeader(title_ + " has seen a later update of the same sender", client.has_written);
	const shard::CommitQueue::Group group = own.gather([&](const Member &next) {
		return !client.is_misrouted() && next.call.routing == own.call.routing && next.call.epoch == client.epoch &&
			   !machine_.obstacle_to_growth() && accepts(next.call.mark);
	});
	if (group.size() > 1)
		write_group(client, std::move(turn), group);
	else
		write_alone(client, std::move(turn), own);
	return true;
}

/* Returns with the turn while this replica takes updates, or without it at the deadline. */
Driver::Turn Driver::take_turn(Client &client)
{
	const tracing::Wait wait("earlier updates");
	while (client.wait([this] { return machine_.takes_updates() || machine_.has_too_few_members(); })) {
		if (machine_.has_too_few_members())
			throw client.error(ErrorKind::kInternal, "it has fewer active replicas than write_consistency_factor");
		Turn turn;
		/* The turn's holder may hang in a frozen PostgreSQL, while another replica takes over. */
		const model::Deadline look_again = client.deadline.not_after(Clock::now() + kLookAtLeadership);
		client.unlocked([&] { turn = Turn(turn_, look_again.time); });
		if (client.deadline.is_over())
			break;
		if (turn && machine_.leads(client.epoch) && machine_.takes_updates())
			return turn;
	}
	return {};
}

/* With the turn held, so that no update with a higher mark is written between this and the caller's own write. */
bool Driver::accepts(const shard::SenderMark &mark)
{
	uint64_t &highest = marks_[mark.sender];
	highest = std::max(highest, mark.abandoned);
	return highest == mark.abandoned;
}

shard::Leadership Driver::leadership(replica::Epoch epoch)
{
	const auto lasts = [this, epoch] {
		const std::lock_guard lock(mutex_);
		return machine_.leads(epoch);
	};
	return {epoch, machine_.journal_needed_after(), machine_.placement().replicas.size() > 1, lasts};
}

/* A misrouted request may repeat one that was applied before the change. It must not be applied again by its new route. */
void Driver::write_alone(Client &client, Turn turn, Member &own)
{
	const replica::Time start = Clock::now();
	const bool is_misrouted = client.is_misrouted();
	const shard::Leadership as_leader = leadership(client.epoch);
	const auto statement = [&] {
		return std::vector{is_misrouted ? shard::Executed{storage_->recall(own.request.id)}
										: storage_->execute(own.request, as_leader, client.deadline)};
	};
	shard::Executed executed;
	try {
		executed = execute(client, statement).front();
	} catch (const model::Error &error) {
		turn.unlock();
		client.has_written = true; /* perhaps */
		if (is_fault_of_storage(error) && machine_.leads(client.epoch))
			client.hand_over();
		throw;
	}
	turn.unlock();
	own.pass_turn();
	if (is_misrouted && !executed.outcome.operation)
		throw client.rerouted();
	if (!executed.outcome.operation)
		return;
	client.has_written = true;
	client.await_followers(start);
	if (executed.is_last)
		own.outcome = executed.outcome;
}

/* After any failure, the members run alone. Each then meets its own error, or finds its outcome in the journal. */
void Driver::write_group(Client &client, Turn turn, shard::CommitQueue::Group group)
{
	const replica::Time start = Clock::now(), until = shard::CommitQueue::first_deadline(group);
	const shard::Leadership as_leader = leadership(client.epoch);
	std::vector<shard::UpdateRequest> requests;
	for (const Member *member : group)
		requests.push_back(member->request);
	const model::Deadline own_deadline = std::exchange(client.deadline, until);
	try {
		const auto executed = execute(client, [&] { return storage_->execute_group(requests, as_leader, until); });
		turn.unlock();
		group.front()->pass_turn();
		client.await_followers(start);
		if (std::ranges::all_of(executed,
								&shard::Executed::is_last)) /* otherwise the journal tells each what is left */
			for (size_t i = 0; i < group.size(); i++)
				group[i]->outcome = executed[i].outcome;
	} catch (const model::Error &error) {
		spdlog::debug("{}: {} updates run alone, because their group failed: {}", title_, group.size(), error.what());
	}
	client.deadline = own_deadline;
}

/* With the turn held. */
std::vector<shard::Executed> Driver::execute(Client &client, const Statement &statement)
{
	std::vector<shard::Executed> executed;
	updates_begun_++;
	client.unlocked([&] {
		try {
			executed = statement();
			const replica::Status status = storage_->status();
			tell([&] {
				updates_ended_ = updates_begun_;
				for (shard::Executed &operation : executed)
					machine_.stored(status, std::exchange(operation.change, std::nullopt));
			});
		} catch (...) {
			tell([this] {
				updates_ended_ = updates_begun_;
				machine_.doubt_storage();
			});
			throw;
		}
	});
	return executed;
}

void Driver::replace_rows(const shard::LeaderCall &call, const std::function<void(uint64_t)> &replace)
{
	Client client(*this, call.deadline);
	client.await_leadership(call);
	const shard::Columns no_columns;
	const model::UpdateOperation no_points;
	const shard::UpdateRequest request{{}, no_columns, no_points};
	Member own(queue_, request, call);
	bool is_first = false;
	client.unlocked([&] { is_first = own.await_turn(client.deadline); });
	const Turn turn = is_first ? take_turn(client) : Turn();
	if (!turn)
		throw shard::NotLeader(title_ + " did not get to it in time", false);
	if (client.is_misrouted())
		throw client.rerouted();
	execute(client, [&] {
		storage_->forget_status();
		replace(client.epoch);
		return std::vector<shard::Executed>(1);
	});
}

/* It begins after all updates of an older routing have ended, so a relay that drains misses none. */
void Driver::read_confirmed(const shard::LeaderCall &call, const std::function<void()> &read)
{
	Client client(*this, call.deadline);
	client.await_leadership(call);
	client.await([this] {
		return machine_.role() == replica::Role::kLeading && updates_ended_ >= updates_before_routing_ &&
			   machine_.knows_storage();
	});
	client.unlocked(read);
	if (client.is_misrouted())
		throw client.rerouted();
	if (machine_.placement().replicas.size() == 1 && machine_.leads(client.epoch))
		return;
	/* The read may have seen a commit that the machine has not heard of. */
	const uint64_t begun = updates_begun_;
	client.await([&] { return updates_ended_ >= begun && machine_.knows_storage(); });
	client.confirm();
}

} /* namespace vecext::replication */
