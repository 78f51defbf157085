/*
 * metadata_change_test.cpp: changes of metadata and the places of new shards, without a server.
 */
#include "collection/metadata/metadata_change.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "collection/metadata/placement.h"

namespace vecext::collection {
namespace {

class MetadataChanges : public testing::Test {
protected:
	MetadataChanges()
	{
		rules_.in_cluster = true;
		for (const model::PeerId peer : {1, 2, 3})
			state_.peers[peer].joined = true;
	}

	ChangeOutcome change(const MetadataChange &value) { return apply_change(value, rules_, &state_); }
	const model::CollectionMetadata &named(const std::string &name) { return *state_.collections.at(name); }

	/* Returns the peer of each shard, as digits. */
	std::string add(const std::string &name, std::optional<uint32_t> shards = {})
	{
		model::CreateCollection request;
		request.shard_number = shards;
		change(AddCollection{name, request});
		std::string peers;
		for (const auto &shard : named(name).shards)
			peers += std::to_string(shard.second.leader);
		return peers;
	}

	ChangeRules rules_;
	model::ClusterState state_;
};

TEST_F(MetadataChanges, ShardsGoToThePeersWithTheFewest)
{
	EXPECT_EQ(add("default"), "123");
	EXPECT_EQ(add("four", 4), "1231");
	EXPECT_EQ(add("one", 1), "2");
	rules_.unfit.unreachable = {3};
	EXPECT_EQ(add("two", 2), "12");
	state_.peers[1].leaving = true;
	state_.peers[4].joined = false;
	rules_.defaults.shard_number_per_node = 2;
	EXPECT_EQ(add("members"), "2222");
	rules_.defaults.shard_number_per_node = 200;
	EXPECT_EQ(add("by default").size(), 256U);
	EXPECT_THROW(add("most", model::kMaxShards), model::Error) << "older peers know only 256 shards";
	for (auto &peer : state_.peers)
		peer.second.level = model::kLevelGrowth;
	EXPECT_EQ(add("most", model::kMaxShards).size(), model::kMaxShards);
}

TEST_F(MetadataChanges, TheWriteLockNeedsItsLevelOnAllPeers)
{
	const model::WriteLock lock{"full"};
	state_.peers[1].level = state_.peers[2].level = model::kLevelWriteLock;
	state_.peers[3].level = state_.level = model::kLevelWriteLock - 1;
	EXPECT_THROW(change(SetWriteLock{lock}), model::Error);
	EXPECT_EQ(change(SetWriteLock{}).previous_lock, std::nullopt);
	EXPECT_EQ(state_.level, model::kLevelWriteLock - 1);

	state_.peers[3].level = model::kLevelWriteLock;
	EXPECT_EQ(change(SetWriteLock{lock}).previous_lock, std::nullopt);
	EXPECT_EQ(change(SetWriteLock{}).previous_lock, lock);
	EXPECT_EQ(state_.write_lock, std::nullopt);
	EXPECT_EQ(state_.level, model::kLevelWriteLock);
}

TEST_F(MetadataChanges, NumbersColumnsAndSuffixesAreNeverReused)
{
	add("c");
	change(DropCollection{"c"});
	add("c");
	for (const CollectionEdit &edit :
		 std::vector<CollectionEdit>{CreateVectorName{"v", {}}, DeleteVectorName{"v"}, CreateVectorName{"v", {}},
									 CreateFieldIndex{"f", {}}, DeleteFieldIndex{"f"}, CreateFieldIndex{"f", {}}})
		EXPECT_TRUE(change(EditCollection{"c", edit}).changed);
	EXPECT_FALSE(change(EditCollection{"c", CreateFieldIndex{"f", {}}}).changed);
	EXPECT_EQ(named("c").number, 2u);
	EXPECT_EQ(named("c").vectors.at(0).column, "v2");
	EXPECT_EQ(named("c").fields.at("f").suffix, "p2");
}

TEST_F(MetadataChanges, ALateActivationMissesANewCollectionOfTheSameName)
{
	add("c");
	change(DropCollection{"c"});
	add("c");
	change(ActivateReplicas{1, "c", 1});
	change(ActivateReplicas{2, "c", 2});
	EXPECT_FALSE(has_replica(named("c").shards, 1, model::ReplicaState::kActive));
	EXPECT_TRUE(has_replica(named("c").shards, 2, model::ReplicaState::kActive));
}

TEST_F(MetadataChanges, NamesThatNoPeerCouldStoreAreRefused)
{
	const std::string nul("a\0b", 3);
	add("c");
	const auto before = state_.collections;
	EXPECT_THROW(add(nul), model::Error);
	EXPECT_THROW(change(EditCollection{"c", CreateVectorName{nul, {}}}), model::Error);
	EXPECT_TRUE(change(ChangeAliases{{model::CreateAlias{"c", "good"}, model::CreateAlias{"c", nul}}}).error);
	EXPECT_EQ(state_.collections, before);
	EXPECT_EQ(state_.aliases, (std::map<std::string, std::string>{{"good", "c"}}));
}

TEST_F(MetadataChanges, AReplicationFactorIsKeptButOnlyANewCollectionFillsIt)
{
	rules_.defaults.replication_factor = 5;
	add("wide");
	EXPECT_EQ(named("wide").config.replication_factor, 5u);
	EXPECT_EQ(named("wide").shards.at(0).replicas.size(), 3u);
	const model::Placement before = named("wide").shards;
	model::UpdateCollection patch;
	patch.params.emplace().replication_factor = 2;
	change(EditCollection{"wide", patch});
	EXPECT_EQ(named("wide").config.replication_factor, 2u);
	EXPECT_EQ(named("wide").shards, before);
}

TEST_F(MetadataChanges, ReachablePeersTakeTurnsToLead)
{
	rules_.defaults.replication_factor = 3;
	EXPECT_EQ(add("a", 1), "1");
	EXPECT_EQ(add("b", 1), "2");
	EXPECT_EQ(add("c", 1), "3");
	rules_.unfit.unreachable = {1};
	EXPECT_EQ(add("d", 4), "2323");
}

TEST_F(MetadataChanges, ALateActivationLeavesADeadReplicaDead)
{
	add("c", 1);
	const auto evicted = std::make_shared<model::CollectionMetadata>(named("c"));
	evicted->shards.at(0).replicas.at(1) = model::ReplicaState::kDead;
	state_.collections["c"] = evicted;
	change(ActivateReplicas{1, "c", 1});
	EXPECT_TRUE(has_replica(named("c").shards, 1, model::ReplicaState::kDead));
}

TEST(ShardPlacing, SpreadsReplicasAndLeadersEvenly)
{
	for (std::vector<model::PeerId> peers{0}; peers.size() <= 7; peers.push_back(peers.size()))
		for (uint32_t factor = 1; factor <= peers.size(); factor++) {
			std::vector<int> held(peers.size()), led(peers.size());
			for (const auto &[id, shard] : place_shards({}, 20, factor, peers, {})) {
				ASSERT_EQ(shard.replicas.size(), factor);
				ASSERT_TRUE(shard.replicas.contains(shard.leader));
				led[shard.leader]++;
				for (const auto &replica : shard.replicas)
					held[replica.first]++;
				ASSERT_LE(std::ranges::max(held) - std::ranges::min(held), 1);
				ASSERT_LE(std::ranges::max(led) - std::ranges::min(led), 1);
			}
		}
}

} /* namespace */
} /* namespace vecext::collection */
