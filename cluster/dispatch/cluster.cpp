/*
 * cluster.cpp: see cluster.h.
 */
#include "dispatch/cluster.h"

#include <spdlog/spdlog.h>

#include "base/scheduling/lanes.h"
#include "collection/catalog/timed_change.h"
#include "collection/metadata/placement.h"
#include "collection/table_of_content.h"
#include "dispatch/peer_report.h"
#include "peer/messages.h"
#include "peer/network.h"
#include "progress.pb.h"

namespace vecext::dispatch {

using collection::MetadataChange;
using model::ClusterState;
using model::PeerId;

namespace {

constexpr std::chrono::seconds kWaitForAnswer{2}, kWaitForSuspect{1}, kLeastWaitForPeers{1};
constexpr uint32_t kFirstLevelWithReport = 5;

template <class Edit> const Edit *edit_of(const MetadataChange &change)
{
	const auto *request = std::get_if<collection::EditCollection>(&change);
	return request ? std::get_if<Edit>(&request->edit) : nullptr;
}

/* No request can use the name of a collection before it is created. But a new shard key may have had a fallback,
 * and a peer may still have a deleted vector with the name of a new one. */
bool changes_meaning_of_names(const MetadataChange &change)
{
	if (const auto *shards = std::get_if<collection::ChangeShards>(&change))
		return std::holds_alternative<model::CreateShardKey>(shards->operation) ||
			   std::holds_alternative<model::DropShardKey>(shards->operation);
	return std::holds_alternative<collection::DropCollection>(change) ||
		   std::holds_alternative<collection::ChangeAliases>(change) || edit_of<collection::CreateVectorName>(change);
}

template <class Message> Message answer_of(rpc::Pending &call)
{
	return peer::parse<Message>(call.await());
}

progress::Goal goal_of(const std::string &name, model::Revision revision)
{
	progress::Goal goal;
	goal.set_collection(name);
	goal.set_revision(revision);
	return goal;
}

progress::Goal::WriteLock write_lock_message(const std::optional<model::WriteLock> &lock)
{
	progress::Goal::WriteLock message;
	message.set_is_set(lock.has_value());
	if (lock && lock->message)
		message.set_message(*lock->message);
	return message;
}

model::PeerQuotaUsage usage_from(const progress::QuotaUsage &message)
{
	model::PeerQuotaUsage peer{{}, message.exceeded()};
	if (message.has_resident_memory_percent())
		peer.usage.resident_memory_percent = message.resident_memory_percent();
	if (message.has_disk_usage_percent())
		peer.usage.disk_usage_percent = message.disk_usage_percent();
	return peer;
}

/* Removes what `change` added to make `result`, but nothing that has taken its name since. */
void undo(const MetadataChange &change, const model::CollectionMetadata &result, ClusterState *state)
{
	const auto found = state->collections.find(result.name);
	if (found == state->collections.end() || found->second->number != result.number)
		return;
	if (std::holds_alternative<collection::AddCollection>(change)) {
		collection::apply_change(collection::DropCollection{result.name}, {}, state);
		return;
	}
	const model::VectorMetadata &added = result.vectors.back();
	const auto &vectors = found->second->vectors;
	if (std::any_of(vectors.begin(), vectors.end(), [&](const auto &vector) { return vector.column == added.column; }))
		collection::apply_change(collection::EditCollection{result.name, collection::DeleteVectorName{added.name}}, {},
								 state);
}

} /* namespace */

Cluster::Cluster(collection::TableOfContent &toc, consensus::Store &store, peer::Network &network,
				 replication::Replication &replication)
	: toc_(toc), store_(store), network_(network), replication_(replication), local_(toc, store, network, replication)
{
}

/* ---- changes ---- */

collection::ChangeOutcome Cluster::apply(const MetadataChange &change, std::chrono::seconds timeout)
{
	Clock::time_point until = Clock::now() + timeout;
	require_membership();
	check_beforehand(change);
	await_own_tables(change, scheduling::Worker::arrival() + timeout);
	collection::ChangeRules rules = toc_.rules();
	if (collection::places_new_shards(change))
		rules.unfit = unfit_peers();
	until = std::max(until, Clock::now() + kLeastWaitForPeers);
	const bool adds =
		std::holds_alternative<collection::AddCollection>(change) || edit_of<collection::CreateVectorName>(change);
	collection::ChangeOutcome outcome;
	std::shared_ptr<const model::CollectionMetadata> grown;
	const auto edit = [&](ClusterState *state) {
		outcome = collection::apply_change(change, rules, state);
		grown = adds && outcome.changed ? state->collections.at(outcome.collection) : nullptr;
	};
	const model::Revision revision = store_.change(edit, timeout);
	if (changes_meaning_of_names(change)) {
		const Clock::time_point committed = Clock::now();
		local_.names().announce(revision, committed + timeout);
		until += Clock::now() - committed;
	}
	try {
		const Round round = await_change(change, outcome.collection, revision, until);
		outcome.is_late = !round.waiting.empty();
		outcome.is_late_here = !round.reached.contains(toc_.peer_id());
		return outcome;
	} catch (const model::Error &error) {
		if (!grown)
			throw model::internal(std::string("the change is committed, but a peer cannot apply it yet: ") +
								  error.what());
		take_back(change, *grown, timeout);
		throw;
	}
}

void Cluster::apply_here(const MetadataChange &change, std::chrono::seconds timeout)
{
	if (apply(change, timeout).is_late_here)
		throw model::Error(
			model::ErrorKind::kUnavailable,
			fmt::format("the change is committed, but this peer has not applied it within {} seconds; it keeps trying",
						timeout.count()));
}

/* The client's next request expects the change on this peer. Before the commit, a timeout still leaves no trace.
 * A deletion and a change of shards take effect beside readers. */
void Cluster::await_own_tables(const MetadataChange &change, Clock::time_point until)
{
	if (!std::holds_alternative<collection::EditCollection>(change) &&
		!std::holds_alternative<collection::AddCollection>(change))
		return;
	const collection::TimedChange timed(until);
	toc_.await_tables(change, *store_.state());
}

/* What a change drops cannot be taken back, so the likely refusals are looked for first. */
void Cluster::check_beforehand(const MetadataChange &change)
{
	if (const auto *index = edit_of<collection::CreateFieldIndex>(change)) {
		toc_.catalog().check_payload_index(index->path, index->schema);
	} else if (const auto *drop = std::get_if<collection::DropCollection>(&change)) {
		if (store_.state()->collections.contains(drop->name))
			refuse_if_depended_on(drop->name);
	} else if (edit_of<collection::DeleteVectorName>(change)) {
		if (const auto found = toc_.find(std::get<collection::EditCollection>(change).name))
			refuse_if_depended_on(found->name());
	}
}

void Cluster::refuse_if_depended_on(const std::string &name)
{
	for (const auto &[peer, call] : start_calls(members(), kDependentsMethod, name, Clock::now() + kWaitForAnswer)) {
		std::string object;
		try {
			object = call ? call->await() : local_.dependent_object(name);
		} catch (const model::Error &error) {
			spdlog::debug("peer {} did not tell what depends on collection {}: {}", peer, name, error.what());
		}
		if (!object.empty())
			throw model::bad_request(fmt::format(
				"{} in the database of peer {} depends on collection `{}`. Drop it first", object, peer, name));
	}
}

/* The last greeting of a peer that has just started may have failed, so each suspect is asked again. A peer that
 * is only slow counts as fit. */
collection::UnfitPeers Cluster::unfit_peers()
{
	collection::UnfitPeers unfit;
	const model::ClusterStatus now = store_.status();
	for (const auto &entry : now.peers)
		if (now.send_failures.contains(entry.second))
			unfit.unreachable.insert(entry.first);
	for (const auto &[peer, call] : start_calls(members(), kQuotaUsageMethod, "", Clock::now() + kWaitForSuspect)) {
		try {
			if ((call ? answer_of<progress::QuotaUsage>(*call) : local_.quota_usage()).exceeded())
				unfit.full.insert(peer);
			unfit.unreachable.erase(peer);
		} catch (const model::Error &error) {
			if (error.kind() != model::ErrorKind::kTimeout)
				unfit.unreachable.insert(peer);
			spdlog::debug("peer {} did not tell whether it can take shards: {}", peer, error.what());
		}
	}
	return unfit;
}

void Cluster::take_back(const MetadataChange &change, const model::CollectionMetadata &result,
						std::chrono::seconds timeout)
{
	try {
		const model::Revision revision =
			store_.change([&](ClusterState *state) { undo(change, result, state); }, timeout);
		await_peers(members(), goal_of(result.name, revision), Clock::now() + timeout);
	} catch (const model::Error &error) {
		spdlog::warn("collection {}: taking back a refused change failed: {}", result.name, error.what());
	}
}

void Cluster::remove_peer(PeerId peer, bool force, std::chrono::seconds timeout)
{
	const Clock::time_point until = Clock::now() + timeout;
	progress::Goal goal = goal_of(collection::Reconciler::kShared, store_.remove_peer(peer, force, timeout));
	goal.set_all_collections(true);
	if (!is_removed() && peer != toc_.peer_id())
		await_peers(members(), goal, until);
}

/* ---- waiting for the peers ---- */

Cluster::Round Cluster::await_change(const MetadataChange &change, const std::string &name, model::Revision revision,
									 Clock::time_point until)
{
	progress::Goal goal = goal_of(name, revision);
	goal.set_retry_builds(collection::retries_index_builds(change));
	goal.set_active_replicas(collection::places_new_shards(change));
	if (const auto *request = std::get_if<collection::SetWriteLock>(&change))
		*goal.mutable_write_lock() = write_lock_message(request->lock);
	Round round = await_peers(members(), goal, until);
	if (goal.active_replicas()) /* each has activated its own; now all learn of the others' */
		await_peers(round.reached, goal_of(name, round.revision), until);
	if (std::holds_alternative<collection::DropCollection>(change)) /* its aliases went with it */
		await_peers(round.reached, goal_of(collection::Reconciler::kShared, revision), until);
	return round;
}

void Cluster::await_revision(const std::string &name, model::Revision revision, Clock::time_point until)
{
	await_peers(members(), goal_of(name, revision), until);
}

bool Cluster::await_field_index(const std::string &name, const std::string &path, Clock::time_point until)
{
	progress::Goal goal = goal_of(name, collection::collection_named(*store_.state(), name)->revision);
	goal.set_field(path);
	return await_peers(members(), goal, until).waiting.empty();
}

Cluster::Round Cluster::await_peers(std::set<PeerId> peers, const progress::Goal &goal, Clock::time_point until)
{
	Round round{std::move(peers)};
	do
		ask_peers(goal, until, &round);
	while (!round.waiting.empty() && Clock::now() < until);
	for (const PeerId peer : round.waiting)
		spdlog::warn("peer {} has not applied revision {} in time", peer, goal.revision());
	return round;
}

/* Hears all peers before it throws the failure of one, so that the others have the change by then. */
void Cluster::ask_peers(const progress::Goal &goal, Clock::time_point until, Round *round)
{
	std::exception_ptr failure;
	for (const auto &[peer, call] : start_calls(round->waiting, kAppliedMethod, goal.SerializeAsString(), until)) {
		try {
			const progress::Progress answer = call ? answer_of<progress::Progress>(*call) : local_.await(goal, until);
			if (!answer.reached())
				continue;
			round->reached.insert(peer);
			round->revision = std::max(round->revision, answer.revision());
		} catch (const peer::TransportError &error) {
			if (error.kind() == model::ErrorKind::kTimeout)
				continue;
			spdlog::warn("peer {} will apply revision {} when it is back: {}", peer, goal.revision(), error.what());
		} catch (const model::Error &error) {
			spdlog::warn("peer {} cannot apply revision {}: {}", peer, goal.revision(), error.what());
			failure = std::current_exception();
		}
		round->waiting.erase(peer);
	}
	if (failure)
		std::rethrow_exception(failure);
}

/* ---- the peers ---- */

Cluster::Calls Cluster::start_calls(const std::set<PeerId> &peers, const char *method, const std::string &request,
									Clock::time_point until)
{
	Calls calls;
	for (const PeerId peer : peers)
		calls[peer] = peer == toc_.peer_id() ? nullptr : network_.start_call(peer, method, request, until);
	return calls;
}

std::set<PeerId> Cluster::members() const
{
	const consensus::StatePtr state = store_.state();
	std::set<PeerId> peers = {toc_.peer_id()};
	for (const auto &[id, peer] : state->peers)
		if (peer.joined && !peer.leaving)
			peers.insert(id);
	return peers;
}

bool Cluster::is_removed() const
{
	return !collection::is_member(*store_.state(), toc_.peer_id()) ||
		   store_.status().state == model::ConsensusState::kStopped;
}

void Cluster::require_membership() const
{
	if (is_removed())
		throw model::internal(fmt::format("peer {} was removed from the cluster and takes no changes", toc_.peer_id()));
}

std::shared_ptr<collection::Collection> Cluster::find_current(const std::string &name, const NameLease::Keys &keys,
															  std::optional<uint64_t> timeout_seconds)
{
	require_membership();
	return local_.names().find(name, keys, timeout_seconds);
}

/* An older peer cannot report, so it is asked something else to see whether it runs. */
model::ClusterTelemetry Cluster::telemetry(std::vector<model::CollectionTelemetry> collections, Clock::time_point until)
{
	model::ClusterTelemetry all{.status = status(), .collections = std::move(collections)};
	std::set<PeerId> current, older;
	for (const auto &entry : all.status.versions)
		(entry.second.level >= kFirstLevelWithReport ? current : older).insert(entry.first);
	Calls calls = start_calls(current, kTelemetryMethod, "", until);
	calls.merge(start_calls(older, kQuotaUsageMethod, "", until));
	for (const auto &entry : calls) {
		const PeerId peer = entry.first;
		try {
			if (older.contains(peer))
				entry.second->await();
			else
				add_report(peer, entry.second ? answer_of<progress::Report>(*entry.second) : local_.report(), &all);
			all.responsive.insert(peer);
		} catch (const model::Error &error) {
			spdlog::debug("peer {} did not report: {}", peer, error.what());
		}
	}
	return all;
}

std::map<PeerId, model::PeerQuotaUsage> Cluster::quota_usage()
{
	std::map<PeerId, model::PeerQuotaUsage> usage;
	for (const auto &[peer, call] : start_calls(members(), kQuotaUsageMethod, "", Clock::now() + kWaitForAnswer)) {
		try {
			usage.emplace(peer, usage_from(call ? answer_of<progress::QuotaUsage>(*call) : local_.quota_usage()));
		} catch (const peer::TransportError &error) {
			spdlog::debug("peer {} did not tell its usage: {}", peer, error.what());
		}
	}
	return usage;
}

} /* namespace vecext::dispatch */
