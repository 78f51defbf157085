/*
 * name_lease.cpp: see name_lease.h.
 */
#include "dispatch/name_lease.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <deque>

#include "base/scheduling/retries.h"
#include "collection/table_of_content.h"
#include "maintenance/rollback_guard.h"
#include "peer/messages.h"
#include "peer/network.h"
#include "progress.pb.h"
#include "tracing/span.h"

namespace vecext::dispatch {

namespace {

using Meaning = progress::Names::Meaning;
using NamedParts = google::protobuf::RepeatedPtrField<progress::Names::Part>;

constexpr char kNamesMethod[] = "Peers/Names";
constexpr std::chrono::milliseconds kNamesPollPeriod{1}, kNamesRetryPause{50}, kWaitForAnnounced{1000};

/* ---- what names mean ---- */

const model::CollectionMetadata *metadata_for(const model::ClusterState &state, const std::string &name)
{
	const auto alias = state.aliases.find(name);
	const auto found = state.collections.find(alias == state.aliases.end() ? name : alias->second);
	return found == state.collections.end() ? nullptr : found->second.get();
}

void add_part(const std::string &name, const std::string &identity, NamedParts *parts)
{
	progress::Names::Part *part = parts->Add();
	part->set_name(name);
	part->set_identity(identity);
}

std::string_view identity_in(const NamedParts &parts, const std::string &name)
{
	const auto found = std::find_if(parts.begin(), parts.end(), [&](const auto &part) { return part.name() == name; });
	return found == parts.end() ? std::string_view() : found->identity();
}

/* No collection has the number 0, which stands for an unknown name. A key is known by its first shard. */
Meaning meaning_of(const model::CollectionMetadata *collection)
{
	Meaning meaning;
	if (!collection)
		return meaning;
	meaning.set_collection(collection->number);
	for (const model::VectorMetadata &vector : collection->vectors)
		add_part(vector.name, vector.column, meaning.mutable_vectors());
	std::set<model::ShardKey> keys;
	for (const auto &shard : collection->shards)
		if (const std::optional<model::ShardKey> &key = shard.second.key; key && keys.insert(*key).second)
			add_part(model::quoted(*key), std::to_string(shard.first), meaning.mutable_shard_keys());
	return meaning;
}

void add_meanings(const model::ClusterState &state, progress::Names *out)
{
	std::set<std::string> names;
	for (const auto &collection : state.collections)
		names.insert(collection.first);
	for (const auto &alias : state.aliases)
		names.insert(alias.first);
	for (const std::string &name : names)
		(*out->add_meanings() = meaning_of(metadata_for(state, name))).set_name(name);
}

Meaning meaning_in(const progress::Names &names, const std::string &name)
{
	const auto &all = names.meanings();
	const auto found = std::partition_point(all.begin(), all.end(), [&](const auto &one) { return one.name() < name; });
	return found != all.end() && found->name() == name ? *found : Meaning();
}

/* Old tables may serve on while a change of them is blocked, unless they give a name another meaning. */
bool is_compatible(const Meaning &local, const Meaning &current, const NameLease::Keys &keys)
{
	const auto is_replaced = [&](const auto &vector) {
		const std::string_view column = identity_in(current.vectors(), vector.name());
		return !column.empty() && column != vector.identity();
	};
	if (local.collection() != current.collection() ||
		std::any_of(local.vectors().begin(), local.vectors().end(), is_replaced))
		return false;
	const NamedParts &mine = local.shard_keys(), &theirs = current.shard_keys();
	if (!keys)
		return std::equal(mine.begin(), mine.end(), theirs.begin(), theirs.end(), [](const auto &a, const auto &b) {
			return a.name() == b.name() && a.identity() == b.identity();
		});
	return std::ranges::all_of(*keys, [&](const model::ShardKey &key) {
		return identity_in(mine, model::quoted(key)) == identity_in(theirs, model::quoted(key));
	});
}

/* ---- asking the peers ---- */

/* One call to each peer. This peer counts as an answer, and so does one whose version lacks the method. */
class Witnesses {
public:
	Witnesses(peer::Network &network, const model::ClusterState &state, model::Revision revision, bool waits)
	{
		const tracing::Within hidden({}); /* most of these calls are abandoned */
		progress::NamesRequest request;
		request.set_revision(revision);
		request.set_waits(waits);
		for (const auto &[id, peer] : state.peers) {
			if (!peer.joined || peer.leaving)
				continue;
			total++;
			if (id == network.options().peer_id || peer.is_version_0_2())
				answers_++;
			else
				calls_.push_back(network.start_call(id, kNamesMethod, request.SerializeAsString()));
		}
		/* The address book knows of joins that an old state has missed. */
		for (const peer::Address &address : network.addresses()) {
			if (address.removed || state.peers.contains(address.peer))
				continue;
			total++;
			calls_.push_back(network.start_call(address.peer, kNamesMethod, request.SerializeAsString()));
		}
	}

	/* Whether so many have answered. It returns early when all other calls have failed. */
	bool await(size_t wanted, NameLease::Clock::time_point until)
	{
		while (answers_ < wanted && !calls_.empty() && NameLease::Clock::now() < until) {
			peer::PendingCall call = std::move(calls_.front());
			calls_.pop_front();
			if (call->wait_until(NameLease::Clock::now() + kNamesPollPeriod))
				take(*call);
			else
				calls_.push_back(std::move(call));
		}
		return answers_ >= wanted;
	}

	size_t total = 0;
	progress::Names newest;

private:
	void take(rpc::Pending &call)
	{
		try {
			auto names = peer::parse<progress::Names>(call.await());
			answers_++;
			if (names.revision() > newest.revision())
				newest = std::move(names);
		} catch (const model::Error &error) {
			spdlog::debug("a peer has not confirmed the names: {}", error.what());
		}
	}

	std::deque<peer::PendingCall> calls_;
	size_t answers_ = 0;
};

} /* namespace */

NameLease::NameLease(collection::TableOfContent &toc, consensus::Store &store, peer::Network &network,
					 maintenance::RollbackGuard &guard)
	: toc_(toc), store_(store), network_(network), guard_(guard)
{
	network.serve(kNamesMethod, peer::Pool::kQuick,
				  [this](std::string_view bytes, const peer::Caller &caller) { return answer(bytes, caller.peer); });
}

std::shared_ptr<collection::Collection> NameLease::find(const std::string &name, const Keys &keys,
														std::optional<uint64_t> timeout_seconds)
{
	const Clock::time_point start = Clock::now();
	const std::chrono::seconds timeout(std::clamp<uint64_t>(timeout_seconds.value_or(UINT32_MAX), 1, UINT32_MAX));
	const Clock::time_point until =
		start + std::min<std::chrono::milliseconds>(timeout, network_.options().silence_timeout);
	/* Nobody announces a new collection, so only new answers can tell that a name is unknown. */
	for (Clock::time_point oldest = std::max(start - kLength, revoked_at_.load());; oldest = start) {
		const NamesPtr names = acquire(oldest, until);
		const consensus::StatePtr state = store_.state();
		const bool is_informed = state->revision >= names->revision();
		const model::CollectionMetadata *known = metadata_for(*state, name);
		std::shared_ptr<collection::Collection> found = toc_.find(name);
		const auto adopted = found ? found->metadata() : nullptr;
		if (is_informed && known && adopted && adopted->number == known->number && adopted->revision >= known->revision)
			return found;
		const Meaning current = is_informed ? meaning_of(known) : meaning_in(*names, name);
		if (found && is_compatible(meaning_of(adopted.get()), current, keys))
			return found;
		if (current.collection() == 0 && oldest == start)
			throw model::collection_not_found(name);
		if (Clock::now() >= until)
			throw model::Error(
				model::ErrorKind::kUnavailable,
				fmt::format("peer {} has not applied the last change of `{}` yet", toc_.peer_id(), name));
		toc_.pool().expect_update();
		scheduling::pause_for(5 * kNamesPollPeriod, until);
	}
}

NameLease::NamesPtr NameLease::held_since(Clock::time_point oldest)
{
	const std::lock_guard lock(mutex_);
	return asked_at_ >= oldest ? names_ : nullptr;
}

NameLease::NamesPtr NameLease::acquire(Clock::time_point oldest, Clock::time_point until)
{
	for (;;) {
		if (NamesPtr names = held_since(oldest))
			return names;
		if (Clock::now() >= until)
			throw model::internal(fmt::format("peer {} cannot reach half of the cluster's peers, so it may have missed "
											  "a change of the collection. The request was not applied",
											  toc_.peer_id()));
		toc_.pool().expect_update(); /* a worker that waits for a peer needs no core */
		const tracing::Wait waiting("names");
		const std::unique_lock turn(renewing_, until);
		if (turn && !held_since(oldest) && !try_renewal(until))
			scheduling::pause_for(kNamesRetryPause, until);
	}
}

bool NameLease::try_renewal(Clock::time_point until)
{
	const Clock::time_point asked_at = Clock::now();
	const consensus::StatePtr state = store_.state();
	Witnesses witnesses(network_, *state, state->revision, false);
	const bool is_confirmed = witnesses.await((witnesses.total + 1) / 2, until);
	guard_.hear(witnesses.newest.your_mark());
	if (!is_confirmed)
		return false;
	const std::lock_guard lock(mutex_);
	names_ = std::make_shared<const progress::Names>(std::move(witnesses.newest));
	asked_at_ = asked_at;
	return true;
}

void NameLease::ask_for_mark()
{
	const consensus::StatePtr state = store_.state();
	Witnesses witnesses(network_, *state, state->revision, false);
	witnesses.await(witnesses.total, Clock::now() + kLength);
	guard_.hear(witnesses.newest.your_mark());
}

void NameLease::announce(model::Revision revision, Clock::time_point until)
{
	for (; Clock::now() < until; scheduling::pause_for(kNamesRetryPause, until)) {
		Witnesses witnesses(network_, *store_.state(), revision, true);
		if (!witnesses.await(witnesses.total / 2 + 1, until))
			continue;
		const Clock::time_point expiry = Clock::now() + kLength * 11 / 10;
		if (!witnesses.await(witnesses.total, expiry))
			scheduling::pause_for(std::chrono::ceil<std::chrono::milliseconds>(expiry - Clock::now()));
		return;
	}
	throw model::Error(model::ErrorKind::kUnavailable,
					   "the change is committed, but a majority of the peers has not confirmed it in time");
}

std::string NameLease::answer(std::string_view bytes, model::PeerId caller)
{
	const auto request = peer::parse<progress::NamesRequest>(bytes);
	const Clock::time_point until = Clock::now() + kWaitForAnnounced;
	for (; request.waits() && store_.state()->revision < request.revision();
		 scheduling::pause_for(kNamesPollPeriod, until)) {
		/* Other peers use the new meaning already, so this one should not wait for its lease to end. */
		revoked_at_ = Clock::now();
		if (Clock::now() >= until)
			throw model::Error(model::ErrorKind::kUnavailable,
							   fmt::format("this peer lacks revision {}", request.revision()));
	}
	const consensus::StatePtr state = store_.state();
	progress::Names names;
	names.set_revision(state->revision);
	if (const auto peer = state->peers.find(caller); peer != state->peers.end())
		names.set_your_mark(peer->second.mark);
	if (state->revision > request.revision() && !request.waits())
		add_meanings(*state, &names);
	return names.SerializeAsString();
}

} /* namespace vecext::dispatch */
