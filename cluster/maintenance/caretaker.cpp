/*
 * caretaker.cpp: see caretaker.h.
 */
#include "maintenance/caretaker.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "collection/metadata/rebalance.h"
#include "collection/table_of_content.h"
#include "consensus/peer_changes.h"
#include "maintenance.pb.h"
#include "peer/network.h"
#include "peer/messages.h"
#include "postgres/disk_room.h"
#include "postgres/wal_files.h"

namespace vecext::maintenance {

using model::RebalanceCause;
using model::RebalanceStatus;

namespace {

constexpr char kSizesMethod[] = "Peers/Sizes";
/* Measuring an index would wait for its REINDEX, so its statistics serve then. */
constexpr char kSizesQuery[] = R"(
SELECT collection::bigint, shard::bigint, points::bigint,
	coalesce(pg_table_size(relation), 0),
	(SELECT coalesce(sum(CASE WHEN c.oid IN (SELECT l.relation FROM pg_locks l WHERE mode = 'AccessExclusiveLock')
			THEN relpages * current_setting('block_size')::bigint ELSE pg_relation_size(c.oid) END), 0)::bigint
		FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE indrelid = relation)
FROM qdrant_storage.shards, to_regclass(format('qdrant_storage.c%s_s%s', collection, shard)) AS relation)";

constexpr std::chrono::milliseconds kUpkeepTick{500};
constexpr std::chrono::seconds kUpkeepTimeout{5}, kPlanPeriod{60}, kShortPlanPause{5}, kPauseAfterStop{600};
constexpr unsigned kMostPlanDoublings = 7;

size_t replicas_on(const model::ClusterState &state, const std::set<model::PeerId> &peers)
{
	size_t count = 0;
	for (const auto &named : state.collections)
		for (const auto &shard : named.second->shards)
			for (const auto &replica : shard.second.replicas)
				count += peers.contains(replica.first);
	return count;
}

/* Null if no rebalance runs, or if all its moves are done. */
const model::PlannedMove *due_move(const model::ClusterState &state)
{
	const std::optional<model::Rebalance> &last = state.rebalance;
	return last && last->status == RebalanceStatus::kRunning && last->done < last->moves->size()
			   ? &last->moves->at(last->done)
			   : nullptr;
}

/* Of the active replicas the smallest counts, since a copy has no dead rows. */
void take_sizes(const model::ClusterState &state, model::PeerId peer, const pb::Sizes &answer,
				collection::Survey *survey)
{
	if (answer.has_disk())
		survey->rooms[peer] = {answer.disk().bytes(), answer.disk().log(), answer.disk().margin()};
	const model::PlannedMove *move = due_move(state);
	const model::ShardPlacement *arriving =
		move && move->to == peer ? collection::placement_for(state, *move) : nullptr;
	std::map<uint64_t, const model::Placement *> placements;
	for (const auto &named : state.collections)
		placements[named.second->number] = &named.second->shards;
	for (const pb::Sizes::Shard &told : answer.shards()) {
		const model::Placement *shards = placements[told.collection()];
		if (!shards || !shards->contains(told.shard()))
			continue;
		const model::ShardPlacement &shard = shards->at(told.shard());
		const collection::ShardSize size{told.bytes(), told.points(), told.index_bytes()};
		if (&shard == arriving)
			survey->arrived = size.bytes;
		if (!shard.is_readable(peer))
			continue;
		const auto known = survey->sizes.try_emplace({told.collection(), told.shard()});
		if (known.second || size.bytes < known.first->second.bytes)
			known.first->second = size;
	}
}

pb::Sizes::Room room_on(const postgres::DiskSpace &disk, const model::QuotaConfig &quota)
{
	uint64_t kept_free = disk.headroom();
	if (const std::optional<uint8_t> most = quota.max_disk_usage_percent; most && quota.enabled)
		kept_free = std::max(kept_free, disk.total / 100 * (100 - *most));
	pb::Sizes::Room room;
	room.set_bytes(disk.free - std::min(disk.free, kept_free));
	room.set_log(std::min(disk.free / 2, postgres::kMostWalMegabytes << 20));
	room.set_margin(disk.headroom());
	return room;
}

} /* namespace */

Caretaker::Caretaker(collection::TableOfContent &toc, consensus::Store &store, peer::Network &network)
	: toc_(toc), store_(store), network_(network)
{
	network.serve(kSizesMethod, peer::Pool::kStorage,
				  [this](std::string_view, const peer::Caller &) { return own_sizes(); });
	if (toc.upkeep().balances || toc.upkeep().heal_after.count() > 0)
		task_.start({"caretaker", kUpkeepTick}, [this] { step(); });
}

void Caretaker::step()
{
	const consensus::StatePtr state = store_.state();
	note_end(*state);
	if (store_.status().role != model::RaftRole::kLeader)
		led_since_ = Clock::now();
	/* A peer that was cut off itself must hear the others again before it judges them. */
	if (Clock::now() < led_since_ + network_.options().silence_timeout)
		return;
	const collection::Survey survey = survey_silence(*state);
	if (2 * survey.roomy.size() <= consensus::full_members(*state).size())
		return;
	if (state->rebalance && state->rebalance->status == RebalanceStatus::kRunning)
		return revise(*state, survey);
	const bool has_news = survey.away != planned_for_.away || survey.roomy != planned_for_.roomy;
	if (Clock::now() >= paused_until_ && (has_news || Clock::now() >= next_plan_))
		plan(*state, survey);
}

/* Followers do this too, so that a pause outlasts a change of the leader. */
void Caretaker::note_end(const model::ClusterState &state)
{
	const std::optional<model::Rebalance> &last = state.rebalance;
	if (!last || last->status == RebalanceStatus::kRunning) {
		ended_ = nullptr;
		return;
	}
	if (std::exchange(ended_, last->moves) == last->moves)
		return;
	next_plan_ = paused_until_ = Clock::now();
	if (last->status == RebalanceStatus::kDone || last->done > 0)
		failures_ = 0;
	if (last->status == RebalanceStatus::kFailed)
		paused_until_ += kShortPlanPause * (1 << std::min(failures_++, kMostPlanDoublings));
	else if (last->status == RebalanceStatus::kStopped && last->cause != RebalanceCause::kRequest)
		paused_until_ += kPauseAfterStop;
}

/* All members that answer count as roomy. An absent peer has no address, so its silence counts from our start. */
collection::Survey Caretaker::survey_silence(const model::ClusterState &state) const
{
	const std::chrono::seconds limit = toc_.upkeep().heal_after;
	const bool may_heal = limit.count() > 0 && Clock::now() - started_ >= limit;
	collection::Survey survey{.silent = consensus::absent_peers(state)};
	if (may_heal)
		survey.away = survey.silent;
	for (const model::PeerId peer : consensus::full_members(state)) {
		if (may_heal && network_.silence(peer) >= limit)
			survey.away.insert(peer);
		(survey.away.contains(peer) || network_.is_silent(peer) ? survey.silent : survey.roomy).insert(peer);
	}
	return survey;
}

/* It asks for sizes as each move begins, and now and then while it runs. */
void Caretaker::revise(const model::ClusterState &seen, collection::Survey survey)
{
	const model::PlannedMove *move = due_move(seen);
	if (!move)
		return;
	if (std::exchange(measured_move_, *move) != *move || Clock::now() >= next_measuring_) {
		add_sizes(seen, &survey);
		next_measuring_ = Clock::now() + kShortPlanPause;
	} else {
		survey.roomy.clear(); /* without sizes, no healing is known to fit */
	}
	model::ClusterState next = seen;
	std::string news = collection::revise_rebalance(&next, survey);
	const auto edit = [&](model::ClusterState *state) {
		const model::PlannedMove *now = due_move(*state);
		news = now && *now == *move ? collection::revise_rebalance(state, survey) : "";
	};
	if (!news.empty())
		store_.change(edit, kUpkeepTimeout);
	if (!news.empty())
		spdlog::info("rebalance: {}", news);
}

void Caretaker::plan(const model::ClusterState &seen, collection::Survey survey)
{
	planned_for_ = survey;
	next_plan_ = Clock::now() + kShortPlanPause;
	const size_t missing = replicas_on(seen, survey.away);
	if (missing == 0 && !toc_.upkeep().balances)
		return;
	const bool is_complete = add_sizes(seen, &survey);
	if (model::PlannedMoves moves = collection::plan_healing(seen, survey); !moves.empty())
		return start(std::move(moves), RebalanceCause::kHealing);
	if (!is_complete)
		return;
	if (missing > 0)
		spdlog::warn(
			"rebalance: {} replicas of peers that are away cannot be rebuilt now; each needs an active replica "
			"that runs, and another peer with room, within the placement of its shard key",
			missing);
	/* During a rolling restart, the loads of the running peers say little. */
	if (toc_.upkeep().balances && replicas_on(seen, survey.silent) == missing)
		if (model::PlannedMoves moves = collection::plan_balancing(seen, survey); !moves.empty())
			return start(std::move(moves), RebalanceCause::kBalancing);
	/* Repairs and transfers may have been in the way, so only a cluster at rest waits long. */
	if (std::exchange(planned_at_, consensus::last_collection_change(seen)) == consensus::last_collection_change(seen))
		next_plan_ = Clock::now() + kPlanPeriod;
}

/* Returns whether all running peers have answered. */
bool Caretaker::add_sizes(const model::ClusterState &state, collection::Survey *survey)
{
	std::map<model::PeerId, peer::PendingCall> calls;
	for (const model::PeerId peer : std::exchange(survey->roomy, {}))
		calls[peer] = peer == toc_.peer_id()
						  ? nullptr
						  : network_.start_call(peer, kSizesMethod, "", Clock::now() + kUpkeepTimeout);
	size_t answers = 0;
	for (const auto &call : calls) {
		try {
			const auto answer = peer::parse<pb::Sizes>(call.second ? call.second->await() : own_sizes());
			take_sizes(state, call.first, answer, survey);
			if (answer.has_room())
				survey->roomy.insert(call.first);
			answers++;
		} catch (const model::Error &error) {
			spdlog::debug("peer {} did not tell the sizes of its shards: {}", call.first, error.what());
		}
	}
	return answers == calls.size();
}

std::string Caretaker::own_sizes() const
{
	const postgres::Parameters none(toc_.pool().types());
	const postgres::Result rows = toc_.pool().execute(Clock::now() + kUpkeepTimeout, kSizesQuery, none);
	const model::QuotaExceeded exceeded = toc_.quota()->exceeded();
	pb::Sizes answer;
	answer.set_has_room(!exceeded.resident_memory && !exceeded.disk_usage);
	if (const postgres::DiskSpace disk = postgres::guarded_disk(); disk.total > 0)
		*answer.mutable_disk() = room_on(disk, toc_.quota()->config());
	for (int row = 0; row < rows.rows(); row++) {
		pb::Sizes::Shard *shard = answer.add_shards();
		shard->set_collection(rows.integer(row, 0));
		shard->set_shard(rows.integer(row, 1));
		shard->set_points(rows.integer(row, 2));
		shard->set_bytes(rows.integer(row, 3));
		shard->set_index_bytes(rows.integer(row, 4));
	}
	return answer.SerializeAsString();
}

void Caretaker::start(model::PlannedMoves moves, RebalanceCause cause)
{
	const model::Rebalance rebalance{.status = RebalanceStatus::kRunning,
									 .moves = std::make_shared<const model::PlannedMoves>(std::move(moves)),
									 .cause = cause};
	const auto edit = [&](model::ClusterState *state) {
		collection::refuse_second_rebalance(*state);
		for (const model::PlannedMove &move : *rebalance.moves)
			if (!state->peers.contains(move.to) || state->peers.at(move.to).is_drained)
				throw model::internal(fmt::format("peer {} was drained meanwhile", move.to));
		state->rebalance = rebalance;
	};
	store_.change(edit, kUpkeepTimeout);
	ended_ = nullptr;
	spdlog::info("rebalance: {} has planned {} moves", model::kRebalanceCauseNames[static_cast<size_t>(cause)],
				 rebalance.moves->size());
}

} /* namespace vecext::maintenance */
