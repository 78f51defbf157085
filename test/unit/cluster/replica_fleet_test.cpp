/*
 * replica_fleet_test.cpp: a hundred peers with a hundred shards, each of which is a World. The real code places
 * and heals them. Each peer follows the metadata through the real codec, but a map stands for etcd.
 */
#include <gtest/gtest.h>

#include <random>

#include "collection/metadata/metadata_change.h"
#include "collection/metadata/upkeep.h"
#include "consensus/state_codec.h"
#include "replica_script.h"

namespace vecext::replica::simulation {
namespace {

class ReplicaFleet : public testing::Test {
protected:
	static constexpr PeerId kPeers = 100, kZones = 5;

	struct Mirror {
		consensus::Snapshot keys;
		model::ClusterState state;
	};

	ReplicaFleet()
	{
		model::ClusterState first;
		for (PeerId id = 1; id <= kPeers; id++) {
			first.peers[id].joined = true;
			first.peers[id].zone = std::to_string(id % kZones);
		}
		model::CreateCollection request;
		request.shard_number = kPeers;
		request.replication_factor = 3;
		collection::ChangeRules rules;
		rules.in_cluster = true;
		collection::apply_change(collection::AddCollection{"c", request}, rules, &first);
		commit(first);
		for (const auto &shard : first.collections.at("c")->shards)
			shards_.at(shard.first).found(kPeers, shard.second);
		run();
	}

	void commit(const model::ClusterState &next)
	{
		etcd_.advance(consensus::difference(state_, next), etcd_.revision + 1);
		state_ = next;
	}

	/* The peer catches up, over all the revisions that it has missed. */
	const model::ClusterState &state_on(PeerId id)
	{
		Mirror &mirror = mirrors_[id];
		mirror.state = consensus::with_changes(mirror.state, mirror.keys.changes_to(etcd_), etcd_.revision);
		mirror.keys = etcd_;
		return mirror.state;
	}

	/* A second passes. */
	void run()
	{
		const auto collection = std::make_shared<model::CollectionMetadata>(*state_.collections.at("c"));
		for (auto &[id, placement] : collection->shards) {
			World &shard = shards_.at(id);
			for (const auto &replica : shard.placements.back().replicas)
				if (!down_.contains(replica.first))
					shard.start(replica.first);
			shard.run(1);
			shard.drop_leaving();
			placement = shard.placements.back();
		}
		model::ClusterState next = state_;
		next.collections["c"] = collection;
		commit(next);
		for (int i = 0; i < 10; i++)
			state_on(any_peer());
	}

	void crash(PeerId id)
	{
		down_.insert(id);
		for (World &shard : shards_)
			shard.stop(id);
	}

	void give_up_crashed_peers()
	{
		for (World &shard : shards_)
			for (const auto &replica : shard.placements.back().replicas)
				for (const PeerId lost : down_)
					shard.give_up(replica.first, lost);
	}

	/* As a client's request, which asks for a takeover if the leader is down. */
	void update(World &shard)
	{
		const auto leader = static_cast<int>(leader_of(shard));
		if (down_.contains(leader))
			for (const auto &replica : shard.placements.back().replicas)
				ask_to_take_over(shard, {static_cast<int>(replica.first)});
		shard.want(leader);
		whole_update(shard, {leader, static_cast<int>(random_() % kRows), ++values_});
	}

	/* Returns how many updates were acknowledged. */
	size_t update_all()
	{
		const int before = values_;
		for (World &shard : shards_)
			update(shard);
		run();
		return std::ranges::count_if(
			shards_, [&](const World &shard) { return !shard.safe.empty() && shard.safe.back().value > before; });
	}

	/* Returns the number of moves. */
	size_t heal(PeerId planner)
	{
		collection::Survey survey{.silent = down_, .away = down_};
		for (PeerId id = 1; id <= kPeers; id++)
			survey.roomy.insert(id);
		const model::PlannedMoves moves = collection::plan_healing(state_on(planner), survey);
		for (const model::PlannedMove &move : moves) {
			World &shard = shards_.at(move.shard);
			shard.transfer(leader_of(shard), move.to, 0, true);
			shard.start(move.to);
			update(shard);
			shard.run(2);
			shard.drop_replica(move.from);
		}
		run();
		return moves.size();
	}

	/* One client updates any shards, one after another, while the leaders take their cuts. Returns whether the
	 * backup has all of its updates up to one, and none after that. */
	bool backup_is_of_one_moment(bool holds_all_first)
	{
		for (World &shard : shards_)
			if (holds_all_first)
				shard.hold(leader_of(shard));
		for (World &shard : shards_) {
			shard.hold(leader_of(shard));
			shard.take_cut(leader_of(shard));
			shard.confirm_cut(leader_of(shard));
			World &other = shards_.at(random_() % shards_.size());
			update(other);
			other.run(1);
		}
		run();
		int last_saved = 0, first_missed = INT32_MAX;
		for (World &shard : shards_) {
			const Log cut = std::exchange(shard.confirmed_cuts, {}).at(0);
			last_saved = std::max(last_saved, cut.back().value);
			if (shard.safe.size() > cut.size())
				first_missed = std::min(first_missed, shard.safe[cut.size()].value);
		}
		return last_saved < first_missed;
	}

	static PeerId leader_of(const World &shard) { return shard.placements.back().leader; }
	PeerId any_peer() { return 1 + random_() % kPeers; }

	std::vector<World> shards_{kPeers};
	model::ClusterState state_;
	consensus::Snapshot etcd_;
	std::map<PeerId, Mirror> mirrors_;
	std::set<PeerId> down_;
	std::mt19937 random_{kPeers};
	int values_ = 0;
};

TEST_F(ReplicaFleet, AHundredPeersOutliveAZoneAndRandomCrashes)
{
	ASSERT_EQ(update_all(), shards_.size());
	for (PeerId id = kZones; id <= kPeers; id += kZones)
		crash(id);
	give_up_crashed_peers();
	run();
	ASSERT_EQ(update_all(), shards_.size());
	EXPECT_EQ(heal(1), 3 * shards_.size() / kZones);
	EXPECT_EQ(heal(2), 0U);

	for (int round = 0; round < 10; round++) {
		down_.clear();
		for (World &shard : shards_) {
			update(shard);
			shard.call(leader_of(shard), shard.placements.back().replicas.begin()->first);
		}
		for (int i = 0; i < 10; i++)
			crash(any_peer());
		if (round % 2 == 0)
			give_up_crashed_peers();
		EXPECT_GT(update_all(), shards_.size() / 2);
	}

	down_.clear();
	for (World &shard : shards_) {
		shard.settle();
		EXPECT_EQ(shard.placements.back().replicas.size(), 3U);
	}
	EXPECT_EQ(update_all(), shards_.size());
	for (PeerId id = 1; id <= kPeers; id++)
		ASSERT_EQ(consensus::difference(state_on(id), state_).size(), 0U) << "peer " << id;
}

TEST_F(ReplicaFleet, ABackupIsOfOneMomentOnlyIfAllLeadersHoldFirst)
{
	ASSERT_EQ(update_all(), shards_.size());
	EXPECT_TRUE(backup_is_of_one_moment(true));
	EXPECT_FALSE(backup_is_of_one_moment(false));
}

} /* namespace */
} /* namespace vecext::replica::simulation */
