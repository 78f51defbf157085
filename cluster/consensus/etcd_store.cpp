/*
 * etcd_store.cpp: the life of a store, and its two background threads.
 *
 * The observer asks etcd for its status and audits the mirror. The worker does what may wait for
 * a majority: it keeps this peer's key current and carries out the leader's duties.
 */
#include "consensus/etcd_store.h"

#include <spdlog/spdlog.h>

#include <tuple>

#include "consensus/founding.h"
#include "consensus/join.h"
#include "consensus/leader_duties.h"
#include "consensus/lost_log.h"
#include "consensus/roll_call.h"
#include "consensus/startup.h"

namespace vecext::consensus {

using namespace std::chrono_literals;

namespace {

constexpr auto kIdlePause = 250ms;
constexpr auto kAuditPeriod = 10s;
constexpr auto kHandOverTime = 600ms;
constexpr auto kLongestSilence = 5s;
constexpr auto kReloadTime = 10s;
constexpr auto kReclaimPause = 10s, kReclaimTime = 120s;

model::Error peer_was_removed()
{
	return commit_failed("This peer was removed from the cluster");
}

} /* namespace */

class EtcdStore::Parts : public Context {
public:
	using Context::Context;

	void start(const LocalCatalog &local);
	void stop();

	void check_membership() const;
	void remove_peer(model::PeerId peer, bool force, const Timeout &timeout);

private:
	template <class Step> void keep_doing(Step step);
	void observe();
	void watch_for_rival();
	void work();
	void update_own_key();
	void reclaim_space();
	void remove_member(const model::ClusterState &before, model::PeerId peer, bool force, const Timeout &timeout);
	PeerSet working_among(const PeerSet &peers, Clock::duration time);

	std::mutex life_; /* held by start() and stop() */
	Time next_reclaim_{};
	std::thread observer_, worker_;
};

void EtcdStore::Parts::start(const LocalCatalog &local)
{
	const std::lock_guard life(life_);
	if (!waits.stopped())
		enter_cluster(*this, local);
	if (waits.stopped())
		throw std::runtime_error("stopped while consensus was starting");
	yield_to_rival(*this);
	if (mirror.has_loaded() && monitor.refresh().leader)
		server.record_version();
	observer_ = std::thread([this] { observe(); });
	worker_ = std::thread([this] { work(); });
}

void EtcdStore::Parts::stop()
{
	try {
		if (!waits.stopped() && monitor.view().etcd.leads())
			hand_over_leadership(*this, kHandOverTime);
	} catch (const std::exception &error) {
		spdlog::debug("the leadership was not handed over: {}", error.what());
	}
	waits.stop();
	const std::lock_guard life(life_);
	for (std::thread *thread : {&observer_, &worker_})
		if (thread->joinable())
			thread->join();
	mirror.stop();
	server.stop();
}

/* Calls `step` after each change of the state and now and then; soon again if it returns true or throws. */
template <class Step> void EtcdStore::Parts::keep_doing(Step step)
{
	do {
		const model::Revision seen = mirror.state()->revision;
		try {
			if (!step())
				mirror.await(seen + 1, from_now(kIdlePause));
		} catch (const std::exception &error) {
			spdlog::debug("consensus tries again: {}", error.what());
		}
	} while (!was_removed() && waits.sleep());
}

void EtcdStore::Parts::observe()
{
	Time next_audit = from_now(kAuditPeriod);
	LostLog lost_log(*this);
	keep_doing([&] {
		watch_for_rival();
		const RaftView view = monitor.refresh();
		if (view.leader)
			server.record_version();
		if (view.answers && Clock::now() >= next_audit) {
			next_audit = from_now(kAuditPeriod);
			mirror.audit();
		}
		lost_log.check();
		return false;
	});
	if (!was_removed())
		return;
	if (was_superseded())
		spdlog::error("a copy of this peer's storage was started at {}; this process takes no more changes; restart it "
					  "only if that copy has stopped",
					  own_address().uri);
	else
		spdlog::warn(
			"this peer was removed from the cluster and only serves reads of its own shards; to join again, start "
			"it with an empty storage, or once with --reinit and --bootstrap");
	waits.stop();
	server.stop();
}

void EtcdStore::Parts::watch_for_rival()
{
	try {
		yield_to_rival(*this);
	} catch (const JoinRefused &refusal) {
		options.on_refusal(refusal);
	}
}

void EtcdStore::Parts::work()
{
	LeaderDuties duties(*this);
	keep_doing([&] {
		seat.follow();
		const RaftView view = monitor.view();
		if (!view.leader)
			return false;
		if (view.etcd.lacks_space && !etcd.is_remote() && Clock::now() >= next_reclaim_)
			reclaim_space();
		if (mirror.failure().empty())
			update_own_key();
		return view.etcd.leads() && duties.step(view.etcd);
	});
}

/* The alarm stops all changes, and so all failovers. Each voter shrinks its own file. One that is still too
 * large raises the alarm again. */
void EtcdStore::Parts::reclaim_space()
{
	next_reclaim_ = from_now(kReclaimPause);
	spdlog::warn("etcd has raised its alarm NOSPACE; its history is dropped, and its file is rewritten");
	try {
		etcd.compact(mirror.state()->revision, from_now(kReclaimTime));
	} catch (const rpc::Failure &failure) {
		if (failure.code() != rpc::Code::kOutOfRange) /* another voter was first */
			throw;
	}
	etcd.defragment(from_now(kReclaimTime));
	etcd.disarm_space_alarms(from_now(kReclaimTime));
	next_reclaim_ = from_now(kReclaimPause);
}

void EtcdStore::Parts::update_own_key()
{
	const peer::Address own = own_address();
	const auto is_outdated = [&](const model::ClusterState &state) {
		if (!is_full_member(state, own.peer))
			return false;
		const model::PeerMetadata &known = state.peers.at(own.peer);
		const auto stored = std::tie(known.boot, known.uri), present = std::tie(own.boot, own.uri);
		return stored < present ||
			   (stored == present && (known.is_listener != options.is_listener || known.zone != options.zone ||
									  known.level != network.level()));
	};
	const auto update = [&](model::ClusterState *state) {
		if (!is_outdated(*state))
			return;
		model::PeerMetadata &peer = state->peers[own.peer];
		peer.uri = own.uri;
		peer.boot = own.boot;
		peer.version = options.version;
		peer.is_listener = options.is_listener;
		peer.zone = options.zone;
		peer.level = network.level();
	};
	if (is_outdated(*mirror.state()))
		proposer.change(update, Timeout(3s));
}

void EtcdStore::Parts::check_membership() const
{
	if (was_removed() || !is_full_member(*mirror.state(), options.peer_id))
		throw peer_was_removed();
}

/* With this peer. A running peer whose etcd is down has no vote. After an election, a peer needs a
 * moment to notice the leader. */
PeerSet EtcdStore::Parts::working_among(const PeerSet &peers, Clock::duration time)
{
	for (const Time end = from_now(time);;) {
		Probe probe = monitor.probe(peers, time);
		probe.following.insert(options.peer_id);
		if (probe.following == probe.running || Clock::now() >= end || !waits.sleep(kIdlePause))
			return probe.following;
	}
}

void EtcdStore::Parts::remove_peer(model::PeerId peer, bool force, const Timeout &timeout)
{
	const StatePtr before = proposer.fresh_state(timeout);
	const auto found = before->peers.find(peer);
	if (found != before->peers.end())
		remove_member(*before, peer, force, timeout);
	for (bool has_replicas = found == before->peers.end() || !found->second.joined; has_replicas;)
		proposer.change([&](model::ClusterState *state) { has_replicas = remove_absent(state, peer, force); }, timeout);
}

/* Only marks the peer; the leader does the rest. */
void EtcdStore::Parts::remove_member(const model::ClusterState &before, model::PeerId peer, bool force,
									 const Timeout &timeout)
{
	const peer::Address leaving = parse_member(before.peers.at(peer).member);
	PeerSet others = members_with(before, model::Seat::kVoter);
	others.erase(peer);
	const PeerSet running = working_among(others, std::min<Clock::duration>(2s, (timeout.end - Clock::now()) / 2));
	proposer.change([&](model::ClusterState *state) { begin_removal(state, peer, force, running); }, timeout);
	if (!waits.until(timeout.end, [&] { return is_retired(*mirror.state(), leaving); }))
		throw proposer.expired(timeout);
}

bool EtcdStore::has_data(const std::string &directory)
{
	return Directory::has_identity(directory);
}

std::optional<model::PeerId> EtcdStore::stored_peer_id(const std::string &directory)
{
	const std::optional<Identity> identity = Directory::identity_in(directory);
	return identity ? std::optional(identity->peer) : std::nullopt;
}

EtcdStore::EtcdStore(Options options, peer::Network &network)
	: parts_(std::make_unique<Parts>(std::move(options), network))
{
	LostLog::serve(*parts_);
	VoterLink::serve(*parts_);
	serve_joins(*parts_);
	serve_roll_calls(*parts_);
}

EtcdStore::~EtcdStore()
{
	stop();
}

void EtcdStore::start(const LocalCatalog &local)
{
	parts_->start(local);
}

void EtcdStore::stop()
{
	parts_->stop();
}

StatePtr EtcdStore::state() const
{
	return parts_->publisher.state();
}

void EtcdStore::watch(std::function<void(const StatePtr &)> listener)
{
	parts_->publisher.watch(std::move(listener));
}

model::Revision EtcdStore::change(const Edit &edit, std::chrono::seconds timeout)
{
	parts_->check_membership();
	const model::Revision revision = parts_->proposer.change(edit, Timeout(timeout));
	if (state()->revision < revision)
		throw peer_was_removed();
	return revision;
}

model::ClusterStatus EtcdStore::status() const
{
	const RaftView view = parts_->monitor.view();
	const StatePtr known = state();
	model::ClusterStatus status;
	status.peer_id = parts_->options.peer_id;
	status.term = view.etcd.term;
	status.commit = view.etcd.commit;
	status.last_update = view.last_answer;
	status.peers[status.peer_id] = parts_->own_address().uri;
	if (parts_->was_removed()) {
		status.state = model::ConsensusState::kStopped;
		status.role = model::RaftRole::kFollower;
		return status;
	}
	/* Whoever waits until a peer is listed expects it to get shards, so learners are left out. */
	for (const auto &peer : known->peers)
		if (peer.second.joined)
			status.peers.emplace(peer.first, peer.second.uri);
	status.leader = view.leader;
	if (view.leader)
		status.role = view.etcd.leads() ? model::RaftRole::kLeader : model::RaftRole::kFollower;
	status.is_voter = is_full_member(*known, status.peer_id) && seat_of(*known, status.peer_id) == model::Seat::kVoter;
	const bool is_mute = !view.answers && !parts_->etcd.is_remote();
	status.error = !is_mute ? parts_->mirror.failure() : parts_->server.failures().last;
	if (status.error.empty() && is_mute && parts_->mirror.has_loaded() &&
		std::chrono::system_clock::now() - view.last_answer > kLongestSilence)
		status.error = fmt::format("etcd has not answered for more than {} s", kLongestSilence.count());
	if (!status.error.empty())
		status.state = model::ConsensusState::kStoppedWithError;
	status.send_failures = parts_->network.send_failures();
	return status;
}

/* An etcd that has worked may crash once. A peer with a full disk must stay in service for reads and deletions. */
bool EtcdStore::is_fit() const
{
	const unsigned failures = parts_->server.failures().count;
	const bool fails = parts_->mirror.has_loaded() ? failures > 1 : failures > 0 || parts_->started_apart;
	return !fails || parts_->etcd.is_remote() || parts_->was_removed() || parts_->server.lacks_room();
}

model::Revision EtcdStore::remove_peer(model::PeerId peer, bool force, std::chrono::seconds timeout)
{
	parts_->check_membership();
	try {
		parts_->remove_peer(peer, force, Timeout(timeout));
	} catch (const model::Error &) {
		/* A peer that removes itself loses its etcd, and hears of its success from the others. */
		if (peer != parts_->options.peer_id || !parts_->was_removed())
			throw;
	}
	return state()->revision;
}

void EtcdStore::reload()
{
	parts_->check_membership();
	if (const Timeout timeout(kReloadTime); !parts_->mirror.reload(timeout.end))
		throw parts_->proposer.expired(timeout);
}

} /* namespace vecext::consensus */
