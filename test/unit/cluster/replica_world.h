/*
 * replica_world.h: the replicas of one shard, with the real Machine and Acceptor. A register stands
 * for consensus. Nothing happens by itself: each message, commit and crash is a step that a test takes.
 *
 * Steps that are not possible do nothing. A broken promise throws std::logic_error.
 */
#pragma once

#include <list>

#include "collection/metadata/transfers.h"
#include "consensus/succession.h"
#include "model/cluster_status.h"
#include "model/error.h"
#include "shard/replica/machine.h"
#include "replica_memory.h"

namespace vecext::replica::simulation {

/* Deliberate mistakes around the real classes, which the checks must find. */
enum class Mistake : uint8_t {
	kNone,
	kForgedReplies,  /* W3 */
	kBlindCommits,   /* W4 and W6 */
	kForgetPromises, /* W7 */
	kForgetBacklog,  /* W8 */
	kUnconfirmedReads,
	kAnyTable,       /* a table that is about to be replaced answers for its successor */
	kEmptiedTarget,  /* a transfer gives an active replica a new table */
	kTrustedCopy,    /* a peer notices an older disk, but only warns */
	kUnconfirmedCut, /* a backup does not confirm its leader after the cut */
};

class World {
public:
	struct Client {
		Ticket ticket;
		Log seen;
		size_t safe_at_start = 0;
		bool is_read = false, is_cut = false;
	};

	struct Peer {
		MemoryStorage disk;
		size_t revision = 0;              /* of the placement that it has saved */
		std::unique_ptr<Machine> machine; /* null while it is stopped */
		std::unique_ptr<Acceptor> acceptor;
		std::optional<Change> unreported; /* a commit that holds the storage's turn */
		std::optional<Proposal> proposal, late_proposal;
		size_t late_revision = 0;
		std::vector<Client> clients;
		std::optional<Epoch> held_in; /* a backup holds new updates, and has planned for this epoch */
		std::optional<Client> cut;    /* of that backup, until it asks for the confirmation */
		bool is_wanted = false;
		bool is_destroyed = false;  /* with its disk, until it is removed by force */
		bool is_older_copy = false; /* its next start notices that */
		MemoryStorage backup;
		model::Stamp backup_table = 0;
		size_t backup_revision = 0;
	};

	struct Flight {
		PeerId from;
		Call call;
		enum Stage : uint8_t { kNew, kSent, kAnswered } stage = kNew;
		Reply reply{};
	};

	/* Peers count from 1, and the first leads. In cut(), 0 is consensus. */
	void found(int count, int write_consistency_factor, int initializing)
	{
		factor_ = std::max(1, write_consistency_factor);
		model::ShardPlacement placement{.replicas = {}, .leader = 1};
		for (int id = 1; id <= count; id++)
			placement.replicas[id] =
				id == initializing ? model::ReplicaState::kInitializing : model::ReplicaState::kActive;
		found(count, placement);
	}

	/* Only the peers with a replica are started. */
	void found(size_t count, const model::ShardPlacement &placement)
	{
		peers.resize(count + 1);
		placements.push_back(placement);
		for (const auto &replica : placement.replicas)
			placements[0].tables[replica.first] = ++last_stamp_;
		for (const auto &replica : placement.replicas)
			start(replica.first);
	}

	/* ---- clients ---- */

	void begin_update(PeerId id, int row, int value)
	{
		Peer &peer = peers.at(id);
		if (!peer.machine || peer.unreported || peer.held_in || !peer.machine->takes_updates())
			return;
		const Change change = peer.disk.execute(peer.machine->placement().epoch, row, value);
		require(numbered_.insert(change.position).second || has_lost_commits_, "a position was given twice");
		peer.unreported = change;
	}

	void end_update(PeerId id, bool is_in_doubt)
	{
		Peer &peer = peers.at(id);
		const std::optional<Change> change = std::exchange(peer.unreported, std::nullopt);
		if (!change)
			return;
		if (is_in_doubt) {
			peer.machine->doubt_storage();
		} else {
			peer.machine->stored(peer.disk.status(), change);
			peer.clients.push_back({peer.machine->ticket_for_update(change->position.epoch), peer.disk.log});
			peer.machine->client_came();
		}
		advance(id);
	}

	void read(PeerId id)
	{
		Peer &peer = peers.at(id);
		if (!can_confirm(peer))
			return;
		Ticket ticket = peer.machine->ticket_for_read(peer.machine->placement().epoch);
		if (mistake == Mistake::kUnconfirmedReads)
			ticket.round = 0;
		peer.clients.push_back({ticket, peer.disk.log, safe.size(), true});
		peer.machine->client_came();
		advance(id);
	}

	/* A client waits there from now on. */
	void want(PeerId id)
	{
		tell(id, [&](Machine &machine) {
			if (!std::exchange(peers[id].is_wanted, true))
				machine.client_came();
		});
	}

	template <class Event> void tell(PeerId id, const Event &event)
	{
		if (!peers.at(id).machine)
			return;
		event(*peers[id].machine);
		advance(id);
	}

	/* ---- a backup of the cluster: steps 3 to 5 of cluster/snapshot/backup/README.md ---- */

	void hold(PeerId id)
	{
		if (Peer &peer = peers.at(id); peer.machine && peer.machine->role() == Role::kLeading)
			peer.held_in = peer.machine->placement().epoch;
	}

	/* It must have all that any leader has acknowledged by now. It may see an update that is still running. */
	void take_cut(PeerId id)
	{
		Peer &peer = peers.at(id);
		if (const std::optional<Epoch> epoch = std::exchange(peer.held_in, std::nullopt))
			peer.cut = Client{.ticket = {*epoch}, .seen = peer.disk.log, .safe_at_start = safe.size(), .is_cut = true};
	}

	void confirm_cut(PeerId id)
	{
		Peer &peer = peers.at(id);
		std::optional<Client> cut = can_confirm(peer) ? std::exchange(peer.cut, std::nullopt) : std::nullopt;
		if (!cut)
			return;
		if (mistake == Mistake::kUnconfirmedCut)
			return answer(*cut);
		cut->ticket = peer.machine->ticket_for_read(cut->ticket.epoch);
		peer.clients.push_back(*cut);
		peer.machine->client_came();
		advance(id);
	}

	/* ---- the network ---- */

	/* Takes the oldest call between the two one stage further. Returns whether it is still under way. */
	bool step(PeerId from, PeerId to)
	{
		const auto flight = oldest(from, to);
		if (flight == flights.end())
			return false;
		std::optional<Failure> failure;
		if (flight->stage == Flight::kNew)
			failure = peers[from].acceptor->add_patch(&flight->call);
		else if (flight->stage == Flight::kSent)
			failure = deliver(&*flight);
		else if (cuts.contains({to, from}))
			failure = Failure{Failure::kSilent};
		if (failure || flight->stage == Flight::kAnswered) {
			end_call(flight, failure);
			return false;
		}
		flight->stage = flight->stage == Flight::kNew ? Flight::kSent : Flight::kAnswered;
		return true;
	}

	void call(PeerId from, PeerId to)
	{
		while (step(from, to)) {
		}
	}

	void fail(PeerId from, PeerId to, Failure::Kind kind)
	{
		if (const auto flight = oldest(from, to); flight != flights.end())
			end_call(flight, Failure{kind});
	}

	/* A request whose call has failed arrives after all, or again. */
	void deliver_late(size_t number)
	{
		if (number < late.size())
			deliver(&late[number]);
	}

	/* ---- consensus ---- */

	void see(PeerId id)
	{
		Peer &peer = peers.at(id);
		if (cuts.contains({id, 0}) || peer.revision + 1 == placements.size() || !peer.machine)
			return;
		const model::ShardPlacement &before = placements[peer.revision], &now = placements.back();
		peer.revision = placements.size() - 1;
		if (now.table_of(id) == before.table_of(id))
			return tell(id, [&](Machine &machine) { machine.see(now, factor_); });
		stop(id);
		peer.disk = {};
		start(id);
	}

	/* A peer has seen many other shards lose `lost`. It may be wrong about that peer. */
	void give_up(PeerId id, PeerId lost)
	{
		const bool was_proposing = peers.at(id).proposal.has_value();
		tell(id, [lost](Machine &machine) { machine.give_up(lost); });
		early_failovers += !was_proposing && peers[id].proposal ? 1 : 0;
	}

	/* ---- operators ---- */

	void transfer(PeerId from, PeerId to, int method, bool keeps_source)
	{
		operate([&](model::CollectionMetadata *collection) {
			if (from != to && placements.back().has(from, model::ReplicaState::kActive))
				collection::start_transfer(collection, 0, to,
										   {from, static_cast<model::TransferMethod>(method), keeps_source});
			if (mistake == Mistake::kEmptiedTarget && collection->shards[0].is_rewritten(to)) {
				collection::renew_table(collection, &collection->shards[0], to);
				collection->shards[0].set_aside(to, model::ReplicaState::kRecovery);
			}
		});
	}

	void restart_transfers(int method)
	{
		for (const model::TransferInfo &shown : model::transfers_of({{0, placements.back()}}, std::nullopt))
			operate([&](auto *collection) {
				collection::restart_transfer(collection,
											 {0, {}, shown.from, shown.to, static_cast<model::TransferMethod>(method)});
			});
	}

	/* As the recovery of a snapshot begins. */
	void claim(PeerId id)
	{
		operate([&](auto *collection) { collection::claim_shard(collection, 0, id); });
	}

	/* An empty peer takes the place of a destroyed one. */
	void remove_by_force(PeerId id)
	{
		if (!peers.at(id).is_destroyed)
			return;
		if (placements.back().replicas.contains(id))
			operate([&](auto *collection) { collection->shards[0].drop(id); });
		peers[id] = Peer();
		peers[id].revision = placements.size() - 1;
	}

	void abort_transfers()
	{
		for (const model::TransferInfo &shown : model::transfers_of({{0, placements.back()}}, std::nullopt))
			operate([&](auto *collection) { collection::abort_transfer(collection, {0, {}, shown.from, shown.to}); });
	}

	void drop_replica(PeerId id)
	{
		operate([&](auto *collection) { collection::drop_replica(collection, {0, id}); });
	}

	/* The controller's step. */
	void drop_leaving()
	{
		const auto step = [this](model::CollectionMetadata *collection) {
			model::ShardPlacement &shard = collection->shards[0];
			const auto is_heir = [&](const auto &one) {
				return shard.is_readable(one.first) && peers[one.first].machine;
			};
			if (std::ranges::any_of(shard.replicas, is_heir))
				shard.drop(*shard.leaving.begin());
			else
				shard.keep_leaving_replicas();
		};
		while (!placements.back().leaving.empty())
			operate(step);
	}

	/* Ends the peer's proposal. Without `commits` it times out, and commit_late() may follow. */
	void propose(PeerId id, bool commits)
	{
		Peer &peer = peers.at(id);
		if (!peer.proposal)
			return;
		peer.late_proposal = std::exchange(peer.proposal, std::nullopt);
		peer.late_revision = placements.size();
		bool is_committed = false;
		if (commits && !cuts.contains({id, 0})) {
			commit_late(id);
			is_committed = placements.size() > peer.late_revision;
			see(id);
		}
		tell(id, [&](Machine &machine) { machine.proposed(is_committed); });
	}

	void commit_late(PeerId id)
	{
		const std::optional<Proposal> proposal = std::exchange(peers.at(id).late_proposal, std::nullopt);
		if (proposal && peers[id].late_revision == placements.size() &&
			(proposal->from == placements.back() || mistake == Mistake::kBlindCommits))
			placements.push_back(proposal->to);
	}

	void activate(PeerId id)
	{
		if (placements.back().has(id, model::ReplicaState::kInitializing) && peers[id].machine)
			placements.emplace_back(placements.back()).replicas[id] = model::ReplicaState::kActive;
	}

	model::ReplicaState state_of(PeerId id) const { return placements.back().replicas.at(id); }

	/* ---- disks; the last one that has all acknowledged writes is spared ---- */

	void destroy(PeerId id)
	{
		if (!has_intact_member_besides(id))
			return;
		switch_off(id);
		peers[id].is_destroyed = true;
	}

	void back_up(PeerId id)
	{
		Peer &peer = peers.at(id);
		peer.backup = peer.disk;
		peer.backup_revision = peer.revision;
		peer.backup_table = placements[peer.revision].table_of(id);
	}

	/* A copy that is too recent to be noticed may lose acknowledged writes. The replicas must still become equal. */
	void restore(PeerId id, bool is_noticed)
	{
		Peer &peer = peers.at(id);
		if (!has_intact_member_besides(id) || peer.backup_table != placements[peer.revision].table_of(id))
			return;
		switch_off(id);
		peer.disk = peer.backup;
		peer.revision = peer.backup_revision;
		peer.is_older_copy = peer.is_older_copy || is_noticed;
		has_lost_commits_ = has_lost_commits_ || !is_noticed;
	}

	/* ---- processes and time ---- */

	void start(PeerId id)
	{
		Peer &peer = peers.at(id);
		if (peer.machine || peer.is_destroyed)
			return;
		if (std::exchange(peer.is_older_copy, false) && mistake != Mistake::kTrustedCopy)
			distrust(id);
		peer.machine = std::make_unique<Machine>(id);
		peer.acceptor = std::make_unique<Acceptor>(peer.disk, ++starts_ << 32);
		peer.machine->set_time(now_);
		peer.machine->see(placements[peer.revision], factor_);
		advance(id);
	}

	void stop(PeerId id)
	{
		Peer &peer = peers.at(id);
		peer.machine.reset();
		propose(id, false);
		for (const Flight &flight : flights)
			if (flight.from == id)
				keep_for_later(flight);
		flights.remove_if([id](const Flight &flight) { return flight.from == id; });
		peer.unreported.reset();
		peer.clients.clear();
		peer.held_in.reset();
		peer.cut.reset();
		peer.is_wanted = false;
		if (mistake == Mistake::kForgetBacklog)
			peer.disk.backlog = 0;
	}

	void prune(PeerId id, size_t kept)
	{
		Peer &peer = peers.at(id);
		if (peer.unreported || kept > peer.disk.log.size())
			return;
		peer.disk.history.forget_through(peer.disk.log.size() - kept);
		tell(id, [&](Machine &machine) { machine.stored(peer.disk.status()); });
	}

	/* A machine runs only when it has asked to, so a forgotten timer stops the world. */
	void wait(int milliseconds)
	{
		now_ += std::chrono::milliseconds(milliseconds);
		for (PeerId id = 1; id < peers.size(); id++) {
			if (!peers[id].machine)
				continue;
			peers[id].machine->set_time(now_);
			if (peers[id].machine->wake_at() <= now_)
				advance(id);
		}
	}

	/* Does all that can happen in so many seconds. */
	void run(int seconds)
	{
		for (int tick = 0; tick < 2 * seconds; tick++) {
			for (int rounds = 0; run_round(); rounds++)
				require(rounds < 200, "the replicas talk without a pause");
			wait(500);
		}
	}

	/* ---- checks ---- */

	void check_members() const
	{
		require(has_intact_member_besides(0), "no intact replica is active");
		for (const auto &replica : placements.back().replicas) {
			const MemoryStorage &disk = peers[replica.first].disk;
			if (!is_intact_member(replica.first) || has_lost_commits_)
				continue;
			require(disk.is_whole(), "an active replica is half repaired");
			require(safe.empty() || (disk.log.size() >= safe.size() && disk.log[safe.size() - 1] == safe.back()),
					"an active replica lacks an acknowledged write");
		}
	}

	/* Ends all faults. Then all replicas must become active, with the rows that the history gives. */
	void settle()
	{
		cuts.clear();
		for (PeerId id = 1; id < peers.size(); id++) {
			remove_by_force(id);
			start(id);
		}
		for (int seconds = 0; !is_settled(); seconds++) {
			drop_leaving();
			require(seconds < 60, "the replicas do not settle");
			run(1);
		}
		const Log &log = peers[placements.back().leader].disk.log;
		require(has_lost_commits_ || (log.size() >= safe.size() && std::equal(safe.begin(), safe.end(), log.begin())),
				"an acknowledged write is lost");
		Rows rows{};
		for (const Write &write : log)
			rows[write.row] = write.value;
		for (const auto &replica : placements.back().replicas)
			require(peers[replica.first].disk.rows == rows, "a replica's rows differ from the history");
	}

	Mistake mistake = Mistake::kNone;
	std::vector<Peer> peers;
	std::vector<model::ShardPlacement> placements; /* by revision */
	std::list<Flight> flights;
	std::vector<Flight> late;
	std::set<std::pair<PeerId, PeerId>> cuts;
	Log safe; /* what clients have been told */
	size_t answered_reads = 0, early_failovers = 0;
	std::vector<Log> confirmed_cuts;

private:
	using Flights = std::list<Flight>;

	Flights::iterator oldest(PeerId from, PeerId to)
	{
		return std::find_if(flights.begin(), flights.end(),
							[&](const Flight &flight) { return flight.from == from && flight.call.peer == to; });
	}

	static bool can_confirm(const Peer &peer)
	{
		return peer.machine && !peer.unreported && peer.machine->role() == Role::kLeading &&
			   peer.machine->knows_storage();
	}

	bool is_intact_member(PeerId id) const
	{
		return placements.back().has(id, model::ReplicaState::kActive) && !peers[id].is_destroyed &&
			   !peers[id].is_older_copy;
	}

	bool has_intact_member_besides(PeerId id) const
	{
		return std::ranges::any_of(placements.back().replicas,
								   [&](const auto &one) { return one.first != id && is_intact_member(one.first); });
	}

	/* Work on a disk takes longer than any message or proposal lives. */
	void switch_off(PeerId id)
	{
		stop(id);
		peers[id].late_proposal.reset();
		late.clear();
	}

	/* As maintenance::RollbackGuard does before the replica serves. */
	void distrust(PeerId id)
	{
		operate([&](model::CollectionMetadata *collection) {
			model::ClusterState state;
			for (PeerId each = 1; each < peers.size(); each++)
				state.peers[each].joined = true;
			state.collections[""] = std::make_shared<model::CollectionMetadata>(*collection);
			consensus::distrust_replicas(&state, id);
			*collection = *state.collections[""];
		});
		Peer &peer = peers[id];
		if (placements.back().table_of(id) != placements[peer.revision].table_of(id))
			peer.disk = {};
		peer.revision = placements.size() - 1;
	}

	/* A request that the rules refuse does nothing. */
	template <class Request> void operate(const Request &request)
	{
		model::CollectionMetadata collection;
		collection.config.write_consistency_factor = factor_;
		collection.shards[0] = placements.back();
		collection.sharding.last_stamp = last_stamp_;
		try {
			request(&collection);
		} catch (const model::Error &) {
			return;
		}
		last_stamp_ = collection.sharding.last_stamp;
		if (collection.shards[0] != placements.back())
			placements.push_back(collection.shards[0]);
	}

	void advance(PeerId id)
	{
		Peer &peer = peers[id];
		Actions actions = peer.machine->advance();
		for (Call &next : actions.calls)
			flights.push_back({id, std::move(next)});
		if (actions.proposal)
			peer.proposal = std::move(actions.proposal);
		std::erase_if(peer.clients, [&](const Client &client) {
			if (peer.machine->is_acknowledged(client.ticket))
				answer(client);
			else if (peer.machine->leads(client.ticket.epoch))
				return false;
			peer.machine->client_left();
			return true;
		});
	}

	void answer(const Client &client)
	{
		if (has_lost_commits_)
			return;
		const size_t shared = std::min(safe.size(), client.seen.size());
		require(shared == 0 || safe[shared - 1] == client.seen[shared - 1],
				"two clients were told different histories");
		require(client.seen.size() >= client.safe_at_start, "a read went back in time");
		if (client.seen.size() > safe.size())
			safe = client.seen;
		answered_reads += client.is_read ? 1 : 0;
		if (client.is_cut)
			confirmed_cuts.push_back(client.seen);
	}

	std::optional<Failure> deliver(Flight *flight)
	{
		const PeerId to = flight->call.peer;
		const Request &request = flight->call.request;
		Peer &peer = peers[to];
		if (cuts.contains({flight->from, to}))
			return Failure{Failure::kSilent};
		if (!peer.machine)
			return Failure{Failure::kRefused};
		if (request.kind == Request::kRecover) {
			peer.machine->asked_to_recover(flight->from);
		} else if (request.kind == Request::kTakeOver) {
			peer.machine->asked_to_take_over(request.epoch, "");
		} else if (peer.unreported ||
				   (request.table != placements[peer.revision].table_of(to) && mistake != Mistake::kAnyTable)) {
			return Failure{Failure::kBusy};
		} else {
			if (mistake == Mistake::kForgetPromises && to != flight->from)
				peer.disk.promised = 0;
			flight->reply = peer.acceptor->answer(request);
			peer.machine->stored(flight->reply.status);
		}
		advance(to);
		return std::nullopt;
	}

	void keep_for_later(const Flight &flight)
	{
		if (flight.stage != Flight::kNew && flight.from != flight.call.peer)
			late.push_back(flight);
	}

	void end_call(Flights::iterator place, const std::optional<Failure> &failure)
	{
		const Flight flight = std::move(*place);
		flights.erase(place);
		Peer &peer = peers[flight.from];
		if (!failure) {
			peer.machine->answered(flight.call, flight.reply);
		} else if (mistake == Mistake::kForgedReplies && flight.call.request.kind == Request::kAppend) {
			peer.machine->answered(flight.call, {peer.disk.status()});
		} else {
			keep_for_later(flight);
			peer.machine->failed(flight.call, *failure);
		}
		advance(flight.from);
	}

	/* Returns whether anything happened. */
	bool run_round()
	{
		const size_t revisions = placements.size();
		for (PeerId id = 1; id < peers.size(); id++) {
			end_update(id, false);
			activate(id);
			see(id);
			propose(id, true);
		}
		const size_t calls = flights.size();
		for (size_t i = 0; i < calls; i++)
			call(flights.front().from, flights.front().call.peer);
		check_members();
		return calls > 0 || placements.size() > revisions;
	}

	bool is_settled() const
	{
		const Peer &leader = peers[placements.back().leader];
		for (const auto &replica : placements.back().replicas)
			if (const Peer &peer = peers[replica.first]; !placements.back().is_readable(replica.first) ||
														 !peer.clients.empty() || peer.disk.log != leader.disk.log)
				return false;
		return leader.machine->takes_updates() && placements.back().transfers.empty();
	}

	bool has_lost_commits_ = false; /* unnoticed */
	uint32_t factor_ = 1;
	uint64_t starts_ = 0;
	model::Stamp last_stamp_ = 0;
	Time now_;
	std::set<Position> numbered_;
};

} /* namespace vecext::replica::simulation */
