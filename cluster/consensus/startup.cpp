/*
 * startup.cpp: see startup.h.
 */
#include "consensus/startup.h"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "consensus/join.h"
#include "consensus/leader_duties.h"
#include "consensus/roll_call.h"
#include "model/random_uuid.h"

namespace vecext::consensus {

using namespace std::chrono_literals;

namespace {

constexpr unsigned kMostFailedRuns = 6; /* of etcd, in about 3 s */
constexpr auto kLongestStart = kLongestJoin + 15s;

/* How long a returning peer waits for the newest state: in any case, and if a majority is running. */
constexpr auto kElectionWait = 3s, kCatchUpWait = 15s;

constexpr char kJoinAnew[] = "remove the peer from its cluster and join with an empty storage";

std::vector<std::string> members_in_book(const peer::Network &network, const std::string &own)
{
	std::vector<std::string> names{own};
	for (const peer::Address &address : network.addresses())
		if (!address.removed && address.peer != network.options().peer_id)
			names.push_back(peer::member_name(address.peer, address.member));
	return names;
}

bool has_active_replica(const model::CollectionMetadata &collection, model::PeerId peer)
{
	return std::ranges::any_of(collection.shards, [&](const auto &shard) {
		const auto replica = shard.second.replicas.find(peer);
		return replica != shard.second.replicas.end() && replica->second == model::ReplicaState::kActive;
	});
}

class Startup {
public:
	Startup(Context &context, const LocalCatalog &local)
		: context_(context), options_(context.options), read_local_(local)
	{
	}

	void run();

private:
	void found();
	void join();
	void resume_join(const Identity &identity);
	void return_to(const Identity &identity);

	void become(const Identity &identity);
	void start_etcd(const Identity &identity);
	void announce(const Identity &identity);
	bool await_state();
	void await_newest_state();
	void pause_or_fail(Time end, const std::string &awaited);

	const model::ClusterState &local();
	void check_address_is_free() const;
	void check_catalog_is_free();
	void check_catalog_id(const Identity &identity);
	void check_catalog_fits(const model::ClusterState &state);

	bool has_bootstrap() const;
	bool has_state() const;

	Context &context_;
	const Options &options_;
	const LocalCatalog &read_local_;
	StatePtr local_;
};

void Startup::run()
{
	const std::optional<Identity> identity = context_.directory.identity();
	context_.member = identity ? identity->member : 0;
	if (!identity && context_.saved.exists())
		throw std::runtime_error(context_.directory.path() + " has lost its file `identity`; " + kJoinAnew);
	if (!identity)
		has_bootstrap() ? join() : found();
	else if (identity->peer != options_.peer_id)
		throw std::runtime_error(fmt::format("{} belongs to peer {}, but this peer has the id {}",
											 context_.directory.path(), identity->peer, options_.peer_id));
	else if (context_.saved.exists())
		return_to(*identity);
	else
		resume_join(*identity);
	check_catalog_fits(*context_.publisher.state());
}

/* Nobody can join before the identity is written, so an interrupted attempt simply starts over. */
void Startup::found()
{
	if (options_.uri.empty())
		throw std::runtime_error("the first peer of a cluster needs --uri; any other peer needs --bootstrap");
	if (context_.server.has_log())
		check_catalog_is_free();
	context_.server.discard_data();
	const Identity identity{model::random_uuid(), options_.peer_id, 1};
	start_etcd(identity);
	check_catalog_is_free();

	model::ClusterState state = local();
	state.id = identity.cluster;
	state.peers.clear();
	state.next_member = identity.member;
	admit(&state, {identity.peer, options_.uri, options_.version, context_.network.options().levels.highest}, {});
	state.peers[identity.peer].joined = true;
	for (const Time end = from_now(kLongestStart); !context_.monitor.refresh().leader;)
		pause_or_fail(end, "etcd to start");
	context_.proposer.write_first_state(state, Timeout(kLongestStart));

	check_address_is_free();
	become(identity);
	context_.publisher.expect_cluster(identity.cluster);
	context_.announce({identity.peer, identity.member, 1, options_.uri});
	context_.network.set_cluster_id(identity.cluster);
	await_state();
	spdlog::info("peer {} founded cluster {} with {} collections", identity.peer, identity.cluster,
				 state.collections.size());
}

void Startup::join()
{
	check_catalog_is_free();
	if (!local().collections.empty())
		throw JoinRefused("a node with collections cannot join a cluster, and this one has `" +
						  local().collections.begin()->first +
						  "`; start it as the first peer, or join with an empty storage and copy the collections with "
						  "vecext-migrate");
	context_.server.discard_data();
	const Admission admission = ask_to_join(context_);
	become(admission.identity);
	context_.publisher.expect_cluster(admission.identity.cluster);
	context_.network.learn(admission.addresses);
	context_.announce(context_.own_address());
	context_.network.set_cluster_id(admission.identity.cluster);
	const std::string uri = context_.own_address().uri;
	start_etcd(admission.identity);
	if (!await_state())
		throw std::runtime_error(
			"the cluster gave up the join of this peer; check that the other peers can reach it at " + uri);
	spdlog::info("peer {} joined cluster {} at {}", options_.peer_id, admission.identity.cluster, uri);
}

/* A member with a log may be a voter by now, and the majority may depend on it. */
void Startup::resume_join(const Identity &identity)
{
	check_catalog_id(identity);
	if (context_.server.has_log() && !context_.was_removed()) {
		announce(identity);
		start_etcd(identity);
		if (await_state())
			return;
		context_.server.stop();
	}
	if (!has_bootstrap())
		throw std::runtime_error("this peer has not finished joining cluster " + identity.cluster +
								 "; start it with --bootstrap");
	/* Another cluster must refuse us, or our book would spread this one's members there. */
	context_.network.set_cluster_id(identity.cluster);
	join();
}

void Startup::return_to(const Identity &identity)
{
	context_.publisher.expect_cluster(identity.cluster);
	if (std::optional<Snapshot> saved = context_.saved.load()) {
		context_.mirror.restore(std::move(*saved));
		context_.publisher.restore(context_.mirror.state());
	} else
		spdlog::warn("the saved state in {} is damaged, so this start needs a majority", context_.directory.path());
	if (!context_.was_removed() && !context_.server.has_log())
		throw std::runtime_error(context_.directory.path() + " has lost etcd's data; " + kJoinAnew);
	announce(identity);
	if (!context_.was_removed()) {
		start_etcd(identity);
		context_.mirror.start();
	}
	check_catalog_id(identity);
	if (!await_state())
		throw std::runtime_error("this peer was removed from its cluster, and its saved state is damaged");
	await_newest_state();
}

void Startup::become(const Identity &identity)
{
	context_.directory.set_identity(identity);
	context_.member = identity.member;
}

/* Only a storage without an identity may begin a new etcd cluster. */
void Startup::start_etcd(const Identity &identity)
{
	const std::string name = peer::member_name(identity.peer, identity.member);
	context_.server.start(name, [&context = context_, name] {
		if (context.saved.exists() && !context.server.has_log())
			throw std::runtime_error(std::string("its data is lost; ") + kJoinAnew);
		return Directory::has_identity(context.directory.path()) ? members_in_book(context.network, name)
																 : std::vector<std::string>();
	});
}

void Startup::announce(const Identity &identity)
{
	const peer::Address last = context_.own_address();
	const std::string &uri = options_.uri.empty() ? last.uri : options_.uri;
	if (uri.empty())
		throw std::runtime_error("this peer does not know its address; start it with --uri");
	context_.publisher.expect_cluster(identity.cluster);
	peer::Address own{identity.peer, identity.member, last.boot, uri};
	if (context_.saved.exists() && !context_.was_removed())
		own.boot = call_the_roll(context_, identity.cluster, own);
	if (own.boot > last.boot)
		spdlog::warn("this storage is an older copy, and its shards lack the updates since it was made; if etcd keeps "
					 "failing, restart the cluster's leader");
	own.boot = std::max<uint64_t>(own.boot, 1) + 1; /* a crash may have kept the first boot out of the book */
	try {
		context_.announce(own);
	} catch (const std::runtime_error &error) {
		spdlog::warn("{}", error.what()); /* a peer with a full disk still serves reads */
	}
	context_.network.set_cluster_id(identity.cluster);
}

/* False if this peer was removed first. */
bool Startup::await_state()
{
	for (const Time end = from_now(kLongestStart); !has_state();) {
		if (context_.was_removed())
			return false;
		context_.mirror.start();
		pause_or_fail(end, "a majority of the cluster's peers");
	}
	return true;
}

void Startup::await_newest_state()
{
	const auto wait_for = [&](Clock::duration time) {
		for (const Time end = from_now(time); Clock::now() < end && context_.waits.sleep();)
			if (context_.mirror.has_loaded() || context_.was_removed())
				return true;
		return false;
	};
	if (wait_for(kElectionWait))
		return;
	const bool healthy = context_.server.failures().count == 0 && context_.mirror.failure().empty();
	PeerSet members; /* the book knows of joins and removals that the saved state has missed */
	for (const peer::Address &address : context_.network.addresses())
		if (!address.removed)
			members.insert(address.peer);
	if (healthy && 2 * context_.monitor.probe(members, 1s).running.size() > members.size() && wait_for(kCatchUpWait))
		return;
	spdlog::warn("etcd has no majority or does not run; this peer starts with its saved state of revision {}",
				 context_.publisher.state()->revision);
}

void Startup::pause_or_fail(Time end, const std::string &awaited)
{
	if (!context_.waits.sleep())
		throw std::runtime_error("stopped while waiting for " + awaited);
	if (const EtcdServer::Failures failures = context_.server.failures(); failures.count >= kMostFailedRuns)
		throw std::runtime_error(failures.last);
	if (const std::string failure = context_.mirror.failure(); !failure.empty())
		throw std::runtime_error(failure);
	if (Clock::now() > end)
		throw std::runtime_error(fmt::format("gave up after waiting {} s for {}", kLongestStart.count(), awaited));
}

const model::ClusterState &Startup::local()
{
	if (!local_)
		local_ = std::make_shared<const model::ClusterState>(read_local_());
	return *local_;
}

/* A first peer that has lost its storage gets its usual command line, and would serve an empty
 * cluster beside the real one. The others' etcds have been calling it ten times a second. */
void Startup::check_address_is_free() const
{
	if (const std::optional<model::PeerId> expected = context_.network.expected_peer())
		throw JoinRefused(
			fmt::format("a running cluster expects its peer {} at {}, but this storage is not that peer's; join that "
						"cluster with --bootstrap, or stop it before you start a new one here",
						*expected, options_.uri));
}

void Startup::check_catalog_is_free()
{
	if (!local().id.empty())
		throw std::runtime_error(fmt::format("the database belongs to cluster {}, but {} has no consensus data; {}",
											 local().id, context_.directory.path(), kJoinAnew));
}

void Startup::check_catalog_id(const Identity &identity)
{
	if (!local().id.empty() && local().id != identity.cluster)
		throw std::runtime_error(fmt::format("the database belongs to cluster {}, but {} belongs to cluster {}",
											 local().id, context_.directory.path(), identity.cluster));
}

/* The tables will be made to match the state. That must neither drop a collection that the cluster
 * never had, nor pass empty tables off as the shards of a lost database. */
void Startup::check_catalog_fits(const model::ClusterState &state)
{
	const bool unmarked = local().id.empty();
	for (const auto &[name, collection] : local().collections) {
		const auto known = state.collections.find(name);
		const bool same = known != state.collections.end() && known->second->number == collection->number;
		if (!same && (unmarked || collection->number >= state.next_collection))
			throw std::runtime_error(
				fmt::format("the database has the collection `{}`, which the consensus data in {} does not know", name,
							context_.directory.path()));
	}
	for (const auto &[name, collection] : state.collections)
		if (unmarked && !local().collections.contains(name) && has_active_replica(*collection, options_.peer_id))
			throw std::runtime_error(
				fmt::format("the database has lost this peer's shards of `{}`; restore it, or {}", name, kJoinAnew));
}

/* The publisher gets a state a moment before the mirror shows it. */
bool Startup::has_state() const
{
	const model::Revision published = context_.publisher.state()->revision;
	return published > 0 && context_.mirror.await(published, from_now(1s));
}

bool Startup::has_bootstrap() const
{
	return !options_.bootstrap.empty() &&
		   (options_.uri.empty() || peer::host_and_port(options_.bootstrap) != peer::host_and_port(options_.uri));
}

} /* namespace */

void enter_cluster(Context &context, const LocalCatalog &local)
{
	Startup(context, local).run();
}

} /* namespace vecext::consensus */
