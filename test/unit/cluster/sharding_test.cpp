/*
 * sharding_test.cpp: transfers, shard keys and rebalances as changes of the metadata, and the routes
 * that follow from it.
 */
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "collection/metadata/metadata_change.h"
#include "collection/metadata/migration_steps.h"
#include "collection/metadata/rebalance.h"
#include "collection/metadata/shard_changes.h"
#include "collection/metadata/upkeep.h"
#include "consensus/state_codec.h"
#include "model/cluster_status.h"
#include "shard/routing/layout.h"

namespace vecext::collection {
namespace {

using model::PeerId;
using model::ReplicaState;
using model::TransferMethod;

class Sharding : public testing::Test {
protected:
	Sharding()
	{
		rules_.in_cluster = rules_.resharding_enabled = true;
		join(3);
	}

	void join(PeerId last)
	{
		for (PeerId peer = 1; peer <= last; peer++)
			state_.peers[peer].joined = true;
	}

	void add(const std::string &name, uint32_t shards, uint32_t replicas, bool has_keys = false)
	{
		model::CreateCollection request;
		request.shard_number = shards;
		request.replication_factor = replicas;
		if (has_keys)
			request.sharding_method = model::ShardingMethod::kCustom;
		apply_change(AddCollection{name, request}, rules_, &state_);
		activate(name);
	}

	void activate(const std::string &name, model::Stamp last_stamp = UINT64_MAX)
	{
		for (const auto &peer : state_.peers)
			apply_change(ActivateReplicas{peer.first, name, named(name).number, last_stamp}, rules_, &state_);
	}

	/* Returns the error, or "". Consensus must read each state as it was written. */
	std::string ask(const model::ShardOperation &operation)
	{
		try {
			apply_change(ChangeShards{"c", operation}, rules_, &state_);
		} catch (const model::Error &error) {
			return error.what();
		}
		const model::ClusterState read = consensus::with_changes({}, consensus::difference({}, state_), 1);
		EXPECT_EQ(read.collections.at("c")->shards, named("c").shards);
		EXPECT_EQ(read.collections.at("c")->sharding, named("c").sharding);
		return "";
	}

	/* As a leader and the controller do. */
	void complete_transfers()
	{
		const auto complete = [](model::CollectionMetadata *collection) {
			for (auto &entry : collection->shards)
				for (model::ShardPlacement &shard = entry.second; !shard.transfers.empty();) {
					const PeerId target = shard.transfers.begin()->first;
					shard.replicas[target] = ReplicaState::kActive;
					shard.complete_transfer(target);
					if (!shard.leaving.empty())
						shard.drop(*shard.leaving.begin());
				}
		};
		for (const auto &collection : state_.collections)
			edit_collection(&state_, *collection.second, complete);
	}

	size_t rebalance(const model::RebalanceRequest &request) { return carry_out(plan_rebalance(state_, request, {})); }

	size_t carry_out(const model::PlannedMoves &planned)
	{
		const auto moves = std::make_shared<const model::PlannedMoves>(planned);
		state_.rebalance = model::Rebalance{model::RebalanceStatus::kRunning, moves};
		while (!advance_rebalance(&state_, TransferMethod::kSnapshot).empty())
			complete_transfers();
		const model::Rebalance stored =
			consensus::with_changes({}, consensus::difference({}, state_), 1).rebalance.value_or(model::Rebalance());
		EXPECT_EQ(stored.status, model::RebalanceStatus::kDone) << stored.error;
		EXPECT_EQ(*stored.moves, *moves);
		return moves->size();
	}

	/* The most replicas on one of the peers, less the fewest. "" stands for all collections. */
	size_t unevenness(const std::string &name, const std::set<PeerId> &peers) const
	{
		std::vector<size_t> counts;
		for (const PeerId peer : peers) {
			size_t &count = counts.emplace_back();
			for (const auto &collection : state_.collections)
				for (const auto &shard : collection.second->shards)
					count += (name.empty() || name == collection.first) && shard.second.replicas.contains(peer);
		}
		return std::ranges::max(counts) - std::ranges::min(counts);
	}

	const model::CollectionMetadata &named(const std::string &name) const { return *state_.collections.at(name); }
	const model::ShardPlacement &shard(model::ShardId id = 0) const { return named("c").shards.at(id); }
	shard::Layout layout() const { return {named("c"), named("c").shards}; }

	std::string shards_for(const shard::Selector &selector) const
	{
		std::string ids;
		try {
			for (const shard::ReadPart &part : layout().for_read(selector))
				ids += std::to_string(part.shard);
		} catch (const model::Error &error) {
			return error.what();
		}
		return ids;
	}

	ChangeRules rules_;
	model::ClusterState state_;
};

class Upkeep : public Sharding {
protected:
	/* Neighbours share a zone, so dealing shards in turn would be wrong. */
	void join_zones(PeerId last, PeerId zones)
	{
		join(last);
		for (auto &peer : state_.peers) {
			peer.second.zone = zones == 0 ? "" : std::to_string((peer.first - 1) / 2 % zones);
			survey_.roomy.insert(peer.first);
		}
	}

	size_t settle()
	{
		for (size_t moves = 0, more = 0;; moves += more) {
			const model::PlannedMoves healing = plan_healing(state_, survey_);
			more = carry_out(healing.empty() ? plan_balancing(state_, survey_) : healing);
			if (more == 0)
				return moves;
		}
	}

	size_t shards_with_shared_zone() const
	{
		return std::ranges::count_if(named("c").shards, [&](const auto &shard) {
			std::set<std::string> zones;
			for (const auto &replica : shard.second.replicas)
				zones.insert(state_.peers.at(replica.first).zone);
			return zones.size() < shard.second.replicas.size();
		});
	}

	uint64_t gigabytes_on(PeerId peer)
	{
		uint64_t bytes = 0;
		for (const auto &shard : named("c").shards)
			bytes += shard.second.replicas.count(peer) * survey_.sizes[{1, shard.first}].bytes;
		return bytes >> 30;
	}

	void begin(const model::PlannedMoves &moves, model::RebalanceCause cause)
	{
		state_.rebalance = {.status = model::RebalanceStatus::kRunning,
							.moves = std::make_shared<const model::PlannedMoves>(moves),
							.cause = cause};
		advance_rebalance(&state_, TransferMethod::kSnapshot);
	}

	Survey survey_;
};

TEST_F(Upkeep, AHundredPeersShareTheBytesAndOutliveAZone)
{
	join_zones(80, 3);
	add("c", 256, 3);
	EXPECT_EQ(shards_with_shared_zone(), 0u);
	for (model::ShardId id = 0; id < 256; id++)
		survey_.sizes[{1, id}].bytes = uint64_t{1 + id * 7 % 10} << 30;
	const auto expect_even = [&] {
		for (PeerId peer = 1; peer <= 100; peer++)
			EXPECT_NEAR(gigabytes_on(peer), 42, 10) << "peer " << peer;
		EXPECT_EQ(shards_with_shared_zone(), 0u);
	};
	join_zones(100, 3);
	EXPECT_LT(settle(), 256u);
	expect_even();

	for (const auto &peer : state_.peers)
		if (peer.second.zone == "1")
			survey_.silent.insert(peer.first);
	EXPECT_EQ(settle(), 0u) << "they may only be restarting";
	survey_.away = survey_.silent;
	settle();
	for (const auto &shard : named("c").shards)
		EXPECT_EQ(shard.second.replicas.size(), 3u);
	for (const PeerId peer : survey_.away)
		EXPECT_EQ(gigabytes_on(peer), 0u);

	survey_.away = survey_.silent = {};
	settle();
	expect_even();
}

TEST_F(Upkeep, ARequestedRebalanceKeepsZonesApart)
{
	join(4);
	add("c", 8, 2);
	join_zones(5, 2);
	EXPECT_EQ(shards_with_shared_zone(), 8u);
	for (const std::set<PeerId> &drain : {std::set<PeerId>{}, {3}}) {
		rebalance({.drain = drain});
		EXPECT_EQ(shards_with_shared_zone(), 0u);
		EXPECT_LE(unevenness("c", {1, 2, 5}), 1u);
	}
}

TEST_F(Upkeep, DrainedFullAndListeningPeersGetNothing)
{
	add("c", 6, 3);
	join_zones(6, 0);
	state_.peers[4].is_drained = state_.peers[5].is_listener = true;
	survey_.roomy.erase(6);
	EXPECT_EQ(settle(), 0u);
	survey_.away = survey_.silent = {1};
	EXPECT_EQ(settle(), 0u);
	survey_.roomy.insert(6);
	EXPECT_EQ(settle(), 6u);
}

TEST_F(Upkeep, UnfitPeersGetOnlyWhatOthersCannotTake)
{
	join_zones(4, 2);
	rules_.unfit = {.unreachable = {3}, .full = {4}};
	add("c", 4, 2);
	EXPECT_EQ(unevenness("c", {1, 3}) + unevenness("c", {2, 4}), 8U);
	EXPECT_TRUE(plan_rebalance(state_, {}, rules_.unfit).empty());
	add("three", 4, 3);
	EXPECT_EQ(unevenness("three", {1, 2, 4}), 0U);
	EXPECT_EQ(unevenness("three", {1, 3}), 4U);
	ASSERT_EQ(ask(model::StartResharding{.peer = 4}), "");
	EXPECT_EQ(shard(4).leader, 4U);
}

TEST_F(Upkeep, MovesFitOnTheirTarget)
{
	constexpr uint64_t kMb = 1 << 20;
	add("c", 12, 2);
	join_zones(4, 0);
	for (model::ShardId id = 0; id < 12; id++)
		survey_.sizes[{1, id}] = {.bytes = 6 * kMb, .index_bytes = 4 * kMb};
	survey_.rooms = {{2, {}}, {3, {}}, {4, {.bytes = 50 * kMb, .log = 15 * kMb, .margin = 10 * kMb}}};
	EXPECT_EQ(plan_balancing(state_, survey_).size(), 2U);
	survey_.away = survey_.silent = {1};
	const model::PlannedMoves healing = plan_healing(state_, survey_);
	ASSERT_EQ(healing.size(), 3U);

	begin(healing, model::RebalanceCause::kHealing);
	survey_.rooms[4].bytes = 2 * kMb;
	survey_.arrived = 6 * kMb;
	EXPECT_EQ(revise_rebalance(&state_, survey_), "") << "its unfinished index has taken the room";
	survey_.rooms[4].bytes = 9 * kMb;
	survey_.arrived = 0;
	EXPECT_TRUE(revise_rebalance(&state_, survey_).starts_with("peer 4 has no room for shard"));
	EXPECT_FALSE(shard(healing.front().shard).replicas.contains(4));
}

TEST_F(Upkeep, ARunningPlanGivesWay)
{
	add("c", 6, 2);
	join_zones(4, 0);
	const model::PlannedMoves balancing = plan_balancing(state_, survey_);
	begin(balancing, model::RebalanceCause::kBalancing);
	EXPECT_EQ(revise_rebalance(&state_, survey_), "");
	survey_.away = survey_.silent = {1};
	EXPECT_TRUE(revise_rebalance(&state_, survey_).starts_with("it has given way"));
	EXPECT_TRUE(shard(balancing.front().shard).transfers.empty());

	begin(plan_healing(state_, survey_), model::RebalanceCause::kHealing);
	EXPECT_EQ(revise_rebalance(&state_, survey_), "");
	EXPECT_TRUE(revise_rebalance(&state_, {}).starts_with("3 moves are no longer needed"));
	survey_.away = survey_.silent = {1, 2, 3};
	EXPECT_TRUE(revise_rebalance(&state_, survey_).starts_with("all active replicas"));
	EXPECT_EQ(settle(), 0u);
}

TEST_F(Sharding, TheTargetOfAMoveInheritsTheLeadership)
{
	add("c", 1, 2);
	ASSERT_EQ(ask(model::MoveShard{{0, {}, 1, 3, TransferMethod::kWalDelta}}), "");
	EXPECT_EQ(shard().transfers.at(3).method, TransferMethod::kSnapshot);
	EXPECT_FALSE(shard().lasts(3));
	EXPECT_EQ(ask(model::ReplicateShard{{0, {}, 1, 2}}), "Bad request: Shard 0 is already involved in transfer 1 -> 3");
	complete_transfers();
	EXPECT_EQ(shard().replicas,
			  (std::map<PeerId, ReplicaState>{{2, ReplicaState::kActive}, {3, ReplicaState::kActive}}));
	EXPECT_EQ(std::pair(shard().leader, shard().epoch), std::pair(PeerId{3}, uint64_t{2}));
}

TEST_F(Sharding, AnAbortDropsOnlyWhatAMoveHasAdded)
{
	add("c", 1, 1);
	ASSERT_EQ(ask(model::MoveShard{{0, {}, 1, 2}}), "");
	ASSERT_EQ(ask(model::ReplicateShard{{0, {}, 1, 3}}), "Bad request: Shard 0 is already involved in transfer 1 -> 2");
	const model::Stamp first_table = shard().table_of(2);
	ASSERT_EQ(ask(model::RestartTransfer{{0, {}, 1, 2, TransferMethod::kStreamRecords}}), "");
	EXPECT_GT(shard().table_of(2), first_table);
	ASSERT_EQ(ask(model::AbortTransfer{{0, {}, 1, 2}}), "");
	EXPECT_FALSE(shard().replicas.contains(2));
	ASSERT_EQ(ask(model::ReplicateShard{{0, {}, 1, 2}}), "");
	ASSERT_EQ(ask(model::AbortTransfer{{0, {}, 1, 2}}), "");
	EXPECT_TRUE(shard().has(2, ReplicaState::kDead));
	EXPECT_EQ(ask(model::AbortTransfer{{0, {}, 1, 2}}),
			  "Not found: Shard transfer 1 -> 2 for collection c:0 does not exist");
}

TEST_F(Sharding, TheLastReadableReplicaStays)
{
	add("c", 1, 2);
	ASSERT_EQ(ask(model::DropReplica{0, 1}), "");
	EXPECT_EQ(ask(model::DropReplica{0, 2}),
			  "Bad request: Shard 0 must have at least one active replica after removing 2");
	model::ShardPlacement placement = shard();
	placement.set_aside(2, ReplicaState::kDead);
	EXPECT_TRUE(placement.is_readable(1));
}

TEST_F(Sharding, TransfersEndWithTheLastActiveReplica)
{
	add("c", 1, 1);
	ASSERT_EQ(ask(model::MoveShard{{0, {}, 1, 2}}), "");
	model::ShardPlacement placement = shard();
	placement.drop(1);
	EXPECT_TRUE(placement.has(2, ReplicaState::kDead));
	EXPECT_TRUE(model::transfers_of({{0, placement}}, std::nullopt).empty());
}

TEST_F(Sharding, ARefusedFilterGoesOnlyWherePointsHaveMoved)
{
	add("c", 30, 1);
	const shard::Layout before = layout();
	const std::vector<shard::UpdatePart> parts = before.split(model::DeletePoints{{{}, model::Filter()}, {}});
	ASSERT_EQ(ask(model::StartResharding()), "");
	edit_collection(&state_, named("c"),
					[](auto *collection) { resharding_in(collection).stage = model::MigrationStage::kSwitched; });
	std::vector<model::ShardId> shards;
	for (const shard::UpdatePart &part : layout().split_again(parts.at(7)))
		shards.push_back(part.shard);
	EXPECT_EQ(shards, (std::vector<model::ShardId>{7, 30}));
}

TEST_F(Sharding, APeerActivatesOnlyTheTablesThatItHasMade)
{
	add("c", 1, 1, true);
	ASSERT_EQ(ask(model::CreateShardKey{"a"}), "");
	const model::Stamp adopted = named("c").sharding.last_stamp;
	ASSERT_EQ(ask(model::CreateShardKey{"b"}), "");
	activate("c", adopted);
	EXPECT_EQ(shards_for({}), "1");
}

TEST_F(Sharding, KeysChooseTheirShards)
{
	add("c", 2, 1, true);
	for (const model::ShardKey &key : {model::ShardKey("1"), model::ShardKey(uint64_t{1}), model::ShardKey("\xff")})
		ASSERT_EQ(ask(model::CreateShardKey{key}), "");
	ASSERT_EQ(ask(model::DropShardKey{"\xff"}), "");
	ASSERT_EQ(ask(model::CreateShardKey{.key = "new", .shards_number = 1, .is_partial = true}), "");
	activate("c");
	EXPECT_TRUE(shard(7).is_filling);
	EXPECT_EQ(shards_for({}), "1234");
	EXPECT_EQ(shards_for({{{uint64_t{1}, uint64_t{1}}, {}}}), "34");
	EXPECT_EQ(shards_for({{{"new"}, "1"}}), "12");
	EXPECT_EQ(shards_for({{{"x"}, "y"}}), "Not found: Neither shard key \"x\" nor its fallback \"y\" exists");
	EXPECT_TRUE(shards_for({{{"x"}, "new"}}).starts_with("Shard temporarily unavailable"));
	EXPECT_EQ(ask(model::CreateShardKey{"many", UINT32_MAX}),
			  "Bad request: Collection c has 5 shards and cannot get 4294967295 more; the limit is 2000");
}

TEST_F(Sharding, APromotionEndsWithItsTargetButKeepsItsSource)
{
	add("c", 1, 1, true);
	ASSERT_EQ(ask(model::CreateShardKey{"all"}), "");
	ASSERT_EQ(ask(model::CreateShardKey{.key = "t", .is_partial = true}), "");
	model::Filter filter;
	filter.must.emplace_back(model::HasIdCondition{{uint64_t{255}}});
	ASSERT_EQ(ask(model::ReplicatePoints{"all", "t", filter}), "");
	EXPECT_TRUE(ask(model::DropShardKey{"all"}).ends_with("Wait for it, or abort it first"));
	ASSERT_EQ(ask(model::DropShardKey{"t"}), "");
	EXPECT_FALSE(named("c").sharding.migration);
}

TEST_F(Sharding, AMergeNeedsNewPeersAndNeverCleansItsTarget)
{
	add("c", 1, 1, true);
	ASSERT_EQ(ask(model::CreateShardKey{"a"}), "");
	ASSERT_EQ(ask(model::CreateShardKey{"b"}), "");
	EXPECT_TRUE(ask(model::ReplicatePoints{"a", "a"}).ends_with("the source and the target of replicate_points"));
	EXPECT_TRUE(ask(model::ReplicatePoints{"a", "b"}).ends_with("Upgrade it first"));
	for (auto &peer : state_.peers)
		peer.second.level = model::kLevelMerge;
	ASSERT_EQ(ask(model::ReplicatePoints{"a", "b"}), "");
	edit_collection(&state_, named("c"), abort_migration);
	edit_collection(&state_, named("c"), advance_migration);
	EXPECT_FALSE(named("c").sharding.migration);
}

TEST_F(Upkeep, MovesKeepToThePlacementOfAKey)
{
	join_zones(5, 0);
	add("c", 6, 2, true);
	ASSERT_EQ(ask(model::CreateShardKey{.key = "k", .placement = std::vector<PeerId>{1, 2, 3}}), "");
	activate("c");
	EXPECT_EQ(plan_balancing(state_, survey_).size(), 0U);
	survey_.silent = survey_.away = {1};
	EXPECT_EQ(carry_out(plan_healing(state_, survey_)), 4U);
	EXPECT_EQ(unevenness("c", {1, 4, 5}), 0U);
	survey_.silent = survey_.away = {1, 2};
	EXPECT_EQ(plan_healing(state_, survey_).size(), 0U);
}

TEST_F(Sharding, RebalancingAndReshardingKeepTheSettingsOfAKey)
{
	join(5);
	add("c", 4, 3, true);
	ASSERT_EQ(ask(model::CreateShardKey{"k", 4, 1, std::vector<PeerId>{2, 3}}), "");
	activate("c");
	EXPECT_EQ(rebalance({.restore_replicas = true}), 0U);
	EXPECT_EQ(rebalance({.drain = {2}}), 2U);
	EXPECT_EQ(unevenness("c", {1, 2, 4, 5}), 0U);
	EXPECT_EQ(rebalance({.drain = {2, 3}}), 4U);
	EXPECT_EQ(rebalance({}), 4U);
	rules_.drives_resharding = true;
	ASSERT_EQ(ask(model::StartResharding{.key = "k"}), "");
	EXPECT_EQ(shard(5).replicas, (std::map<PeerId, ReplicaState>{{2, ReplicaState::kInitializing}}));
	EXPECT_EQ(shard(5).key_replicas, 1U);
}

TEST_F(Sharding, UpdatesSpreadEvenlyOverARing)
{
	add("c", 4, 1);
	model::UpsertPoints upsert;
	for (uint64_t i = 0; i < 4000; i++)
		upsert.points.push_back({i, {}, {}});
	const shard::Layout routes = layout();
	const std::vector<shard::UpdatePart> parts = routes.split(upsert);
	ASSERT_EQ(parts.size(), 4U);
	for (const shard::UpdatePart &part : parts) {
		EXPECT_GT(std::get<model::UpsertPoints>(part.operation).points.size(), 600U);
		for (const model::Point &point : std::get<model::UpsertPoints>(part.operation).points)
			ASSERT_EQ(part.group->ring.shard_of(point.id), part.shard);
	}
	EXPECT_EQ(routes.split(model::DeletePoints{{{}, model::Filter()}, {}}).size(), 4U);
}

TEST_F(Sharding, ARebalanceEvensOutEveryCollectionAndAll)
{
	for (unsigned seed = 0; seed < 40; seed++) {
		std::mt19937 random(seed);
		state_ = {};
		join(2 + random() % 2);
		for (unsigned i = 0; i <= random() % 8; i++)
			add(std::to_string(i), 1 + random() % 7, 1 + random() % 3);
		join(5);
		const bool drains = seed % 2 == 0;
		const std::set<PeerId> staying = drains ? std::set<PeerId>{2, 3, 4, 5} : std::set<PeerId>{1, 2, 3, 4, 5};
		const model::RebalanceRequest request{false, drains ? std::set<PeerId>{1} : std::set<PeerId>(), true};
		rebalance(request);
		EXPECT_LE(unevenness("", staying), 1U) << "seed " << seed;
		for (const auto &collection : state_.collections) {
			EXPECT_LE(unevenness(collection.first, staying), 1U) << "seed " << seed;
			for (const auto &shard : collection.second->shards) {
				EXPECT_EQ(shard.second.replicas.size(), collection.second->config.replication_factor);
				EXPECT_FALSE(drains && shard.second.replicas.contains(1));
			}
		}
		EXPECT_EQ(rebalance(request), 0U) << "seed " << seed;
	}
}

TEST_F(Sharding, ARebalanceMovesNoMoreThanItMust)
{
	add("c", 12, 1);
	join(4);
	EXPECT_EQ(rebalance({}), 3U);
	add("everywhere", 1, 4);
	EXPECT_THROW(plan_rebalance(state_, {false, {4}}, {}), model::Error);
}

} /* namespace */
} /* namespace vecext::collection */
