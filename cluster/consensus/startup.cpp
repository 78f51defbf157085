/*
 * startup.cpp: see startup.h.
 */
#include "consensus/startup.h"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "consensus/founding.h"
#include "consensus/join.h"
#include "consensus/leader_duties.h"
#include "consensus/roll_call.h"
#include "consensus/state_codec.h"
#include "model/random_uuid.h"

namespace vecext::consensus {

using namespace std::chrono_literals;

namespace {

constexpr unsigned kMostFailedRuns = 6; /* of etcd, in about 3 s */
constexpr auto kLongestStart = kLongestJoin + 15s;

/* How long a returning peer waits for the newest state: in any case, and if a majority is running. */
constexpr auto kElectionWait = 3s, kCatchUpWait = 15s;

/* Exists from a --reinit that founds a cluster until the first start without the flag. */
constexpr char kReinitDone[] = "reinit-done";

constexpr char kJoinAnew[] = "remove the peer from its cluster and join with an empty storage";
constexpr char kReturnAnew[] = "start it once with --reinit and --bootstrap, or remove the peer from its cluster and "
							   "join with an empty storage";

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
	void found_with(model::ClusterState state, const Identity &identity, const std::string &uri);
	bool wants_successor() const;
	void plan_successor();
	void found_successor();
	void join();
	void rejoin();
	void enter(const Admission &admission);
	void resume_join(const Identity &identity);
	void return_to(const Identity &identity);

	std::optional<model::ClusterState> saved_state() const;
	void become(const Identity &identity);
	void start_etcd(const Identity &identity);
	void announce(const Identity &identity);
	bool await_state();
	void await_newest_state();
	void pause_or_fail(Time end, const std::string &awaited);

	const model::ClusterState &local();
	void check_catalog_is_free();
	void check_catalog_id(const Identity &identity);
	void check_catalog_fits(const model::ClusterState &state);

	bool has_bootstrap() const;
	bool has_state() const;

	Context &context_;
	const Options &options_;
	const LocalCatalog &read_local_;
	StatePtr local_;
	SavedState successor_{context_.directory, "successor"}; /* the first state of a --reinit under way */
};

void Startup::run()
{
	const std::optional<Identity> identity = context_.directory.identity();
	if (identity && identity->peer != options_.peer_id)
		throw std::runtime_error(fmt::format("{} belongs to peer {}, but this peer has the id {}",
											 context_.directory.path(), identity->peer, options_.peer_id));
	context_.member = identity ? identity->member : 0;
	context_.etcd.set_base(identity ? identity->base : 0);
	const bool founds_anew = wants_successor();
	if (successor_.exists())
		found_successor();
	else if (options_.reinit && has_bootstrap() && !local().id.empty())
		rejoin();
	else if (founds_anew && (identity || !local().id.empty()))
		plan_successor();
	else if (!identity && context_.saved.exists())
		throw std::runtime_error(context_.directory.path() + " has lost its file `identity`; " + kReturnAnew);
	else if (!identity)
		has_bootstrap() ? join() : found();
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
	if (context_.server.has_log() || !options_.peers.empty())
		check_catalog_is_free();
	await_fellow_founders(context_);
	context_.server.discard_data();
	const Identity identity{model::random_uuid(), options_.peer_id, 1};
	start_etcd(identity);
	check_catalog_is_free();

	model::ClusterState state = local();
	state.id = identity.cluster;
	state.next_member = identity.member;
	found_with(std::move(state), identity, options_.uri);
	spdlog::info("peer {} founded cluster {} with {} collections", identity.peer, identity.cluster,
				 local().collections.size());
}

void Startup::found_with(model::ClusterState state, const Identity &identity, const std::string &uri)
{
	context_.seat.use_own_etcd();
	admit_first(&state, {identity.peer, uri, options_.version, context_.network.level(), {}, options_.zone});
	for (const Time end = from_now(kLongestStart); !context_.monitor.refresh().leader;)
		pause_or_fail(end, "etcd to start");
	context_.proposer.write_first_state(state, Timeout(kLongestStart));

	forget_claim(context_);
	if (state.ancestors.empty()) /* the peers of an ancestor may still call */
		claim_address(context_);
	become(identity);
	successor_.remove();
	context_.publisher.expect_cluster(identity.cluster);
	context_.announce({identity.peer, identity.member, 1, uri});
	context_.network.set_cluster_id(identity.cluster);
	await_state();
}

/* A flag that was left on would split the cluster at a restart while the other peers are unreachable. */
bool Startup::wants_successor() const
{
	if (!options_.reinit || has_bootstrap()) {
		context_.directory.remove(kReinitDone);
		return false;
	}
	if (!context_.directory.has(kReinitDone))
		return true;
	spdlog::warn("--reinit is ignored, because the last start had it too; to use it again, start once without it");
	return false;
}

/* Nothing changes until the successor's state is on disk. From then on, every start founds it. */
void Startup::plan_successor()
{
	const std::optional<model::ClusterState> saved = saved_state();
	if (!saved)
		throw std::runtime_error("--reinit needs the saved state in " + context_.directory.path() +
								 ", which is missing or damaged; give --reinit to another peer, and then start this "
								 "one with --reinit and --bootstrap");
	if (local().id != saved->id && !saved->ancestors.contains(local().id))
		throw std::runtime_error(fmt::format("the database does not belong to cluster {}, as {} does", saved->id,
											 context_.directory.path()));
	check_catalog_fits(*saved);
	peer::Address own = context_.own_address();
	own.uri = options_.uri.empty() ? own.uri : options_.uri;
	if (own.uri.empty())
		throw std::runtime_error("this peer does not know its address; start it with --uri");
	check_succession(context_, *saved, own);

	const model::ClusterState state = successor_of(*saved, options_.peer_id, model::random_uuid());
	successor_.save({}, difference({}, state), state.revision);
	found_successor();
}

void Startup::found_successor()
{
	const std::optional<Snapshot> planned = successor_.load();
	if (!planned)
		throw std::runtime_error(context_.directory.path_of("successor") + " is damaged");
	const model::ClusterState state = with_changes({}, planned->entries, planned->revision);
	const Identity identity{state.id, options_.peer_id, state.next_member, planned->revision};
	const std::string uri = options_.uri.empty() ? context_.own_address().uri : options_.uri;
	if (options_.reinit)
		context_.directory.replace(kReinitDone, "");
	context_.saved.remove();
	context_.directory.remove_identity();
	context_.server.discard_data();
	context_.etcd.set_base(identity.base);
	start_etcd(identity);
	found_with(state, identity, uri);
	spdlog::warn("--reinit: peer {} founded cluster {} with {} collections; start the other peers once with --reinit "
				 "and --bootstrap, and leave --reinit out at the next start",
				 identity.peer, identity.cluster, state.collections.size());
	for (const model::PeerId peer : absent_peers(state))
		if (peer != identity.peer)
			spdlog::warn("peer {0} is absent and has replicas; if it is lost, remove it with "
						 "DELETE /cluster/peer/{0}?force=true",
						 peer);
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
	enter(ask_to_join(context_, std::nullopt));
}

/* The old membership ends only after the admission, so a refusal changes nothing. */
void Startup::rejoin()
{
	Past past{local().id, last_collection_change(local())};
	if (const std::optional<model::ClusterState> saved = saved_state(); saved && saved->id == past.cluster)
		past.last_change = std::max(past.last_change, last_collection_change(*saved));
	const Admission admission = ask_to_join(context_, past);
	context_.saved.remove();
	context_.server.discard_data();
	/* The book may have members that the cluster has never heard of. etcd needs the exact list. */
	for (const peer::Address &address : context_.network.addresses())
		if (std::ranges::none_of(admission.addresses, [&](const peer::Address &known) {
				return known.peer == address.peer && known.member == address.member;
			}))
			context_.network.forget(address.peer);
	enter(admission);
	spdlog::warn("--reinit: this peer has returned with its tables; leave --reinit out at the next start");
}

void Startup::enter(const Admission &admission)
{
	forget_claim(context_);
	admission.has_seat ? context_.seat.use_own_etcd() : context_.seat.use_voters();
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
	if ((context_.seat.resume_unseated() || context_.server.has_log()) && !context_.was_removed()) {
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
	check_has_not_yielded(context_);
	if (!context_.was_removed())
		context_.server.check_version();
	context_.publisher.expect_cluster(identity.cluster);
	if (std::optional<Snapshot> saved = context_.saved.load()) {
		context_.mirror.restore(std::move(*saved));
		context_.publisher.restore(context_.mirror.state());
	} else
		spdlog::warn("the saved state in {} is damaged, so this start needs a majority", context_.directory.path());
	if (!context_.seat.resume_unseated() && !context_.was_removed() && !context_.server.has_log())
		throw std::runtime_error(context_.directory.path() + " has lost etcd's data; " + kReturnAnew);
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

std::optional<model::ClusterState> Startup::saved_state() const
{
	const std::optional<Snapshot> saved = context_.saved.load();
	return saved ? std::optional(with_changes({}, saved->entries, saved->revision)) : std::nullopt;
}

void Startup::become(const Identity &identity)
{
	context_.etcd.set_base(identity.base);
	context_.directory.set_identity(identity);
	context_.member = identity.member;
}

/* Only a storage without an identity may begin a new etcd cluster. */
void Startup::start_etcd(const Identity &identity)
{
	if (context_.etcd.is_remote() && !context_.server.has_log())
		return;
	const std::string name = peer::member_name(identity.peer, identity.member);
	context_.server.start(name, [&context = context_, name] {
		if (context.saved.exists() && !context.server.has_log())
			throw std::runtime_error(std::string("its data is lost; ") + kReturnAnew);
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
		spdlog::warn("this storage is an older copy, and its shards lack the updates since it was made");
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
	context_.seat.ask_whether_unseated();
	const bool healthy =
		(context_.etcd.is_remote() || context_.server.failures().count == 0) && context_.mirror.failure().empty();
	const PeerSet members = context_.likely_voters(*context_.mirror.state());
	const size_t bystanders = members.contains(options_.peer_id) ? 0 : 1; /* a probe counts this peer */
	if (healthy && 2 * (context_.monitor.probe(members, 1s).running.size() - bystanders) > members.size()) {
		if (wait_for(kCatchUpWait))
			return;
		context_.started_apart = !context_.monitor.probe(members, 1s).following.empty();
	}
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

void Startup::check_catalog_is_free()
{
	if (!local().id.empty())
		throw std::runtime_error(fmt::format("the database belongs to cluster {}, but {} has no consensus data; {}",
											 local().id, context_.directory.path(), kReturnAnew));
}

/* In a successor, the database may still have an ancestor's id. Only the state can tell, later on. */
void Startup::check_catalog_id(const Identity &identity)
{
	if (identity.base == 0 && !local().id.empty() && local().id != identity.cluster)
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
