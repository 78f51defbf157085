/*
 * consensus_state_test.cpp: the parts of consensus that need no etcd: the codec, the rules of
 * membership and the saved state.
 */
#include <gtest/gtest.h>

#include <filesystem>
#include <functional>
#include <random>

#include "consensus/peer_changes.h"
#include "consensus/saved_state.h"
#include "consensus/seats.h"
#include "consensus/state_codec.h"
#include "model/error.h"
#include "model/stored_json.h"

namespace vecext::consensus {

namespace {

using model::ClusterState;
using model::CollectionMetadata;
using model::ReplicaState;

CollectionMetadata &add_collection(ClusterState *state, const std::string &name, model::PeerId peer, uint32_t shards)
{
	const auto collection = std::make_shared<CollectionMetadata>();
	collection->number = state->next_collection++;
	collection->name = name;
	for (model::ShardId id = 0; id < shards; id++)
		collection->shards[id] = {{{peer, ReplicaState::kActive}}, peer, 1};
	state->collections[name] = collection;
	return *collection;
}

CollectionMetadata &edit_collection(ClusterState *state, const std::string &name)
{
	const auto copy = std::make_shared<CollectionMetadata>(*state->collections.at(name));
	state->collections[name] = copy;
	return *copy;
}

void expect_refusal(const std::function<void()> &work, const std::string &part)
{
	try {
		work();
		ADD_FAILURE() << "no error with: " << part;
	} catch (const model::Error &error) {
		EXPECT_NE(std::string(error.what()).find(part), std::string::npos) << error.what();
	}
}

/* Equality that does not rely on the codec. Revisions are left out. */
bool same_collection(const CollectionMetadata &a, const CollectionMetadata &b)
{
	const auto plain = [](const CollectionMetadata &c) {
		return std::tuple(c.number, c.name, to_stored_json(c.config), c.last_column, c.last_index, c.ring, c.shards);
	};
	const auto vector = [](const model::VectorMetadata &v) { return std::tie(v.name, v.column); };
	const auto field = [](const auto &f) { return std::tie(f.first, f.second.schema, f.second.suffix); };
	return plain(a) == plain(b) && std::ranges::equal(a.vectors, b.vectors, {}, vector, vector) &&
		   std::ranges::equal(a.fields, b.fields, {}, field, field);
}

bool same_state(const ClusterState &a, const ClusterState &b)
{
	const auto plain = [](const ClusterState &s) {
		return std::tie(s.id, s.next_collection, s.next_member, s.peers, s.aliases, s.quota);
	};
	const auto value = [](const auto &item) { return std::tie(item.first, *item.second); };
	const auto same = [](const auto &x, const auto &y) {
		return x.first == y.first && same_collection(*x.second, *y.second);
	};
	return plain(a) == plain(b) && std::ranges::equal(a.metadata, b.metadata, {}, value, value) &&
		   std::ranges::equal(a.collections, b.collections, same);
}

class RandomEdits {
public:
	explicit RandomEdits(uint64_t seed) : random_(seed) {}

	ClusterState after(ClusterState state)
	{
		for (uint32_t edits = 1 + below(4); edits > 0; edits--)
			below(3) == 0 ? edit_cluster(&state) : edit_name(&state, bytes());
		return state;
	}

private:
	uint32_t below(size_t end) { return static_cast<uint32_t>(random_() % end); }
	std::string one_of(const std::vector<std::string> &texts) { return texts[below(texts.size())]; }
	std::string text() { return one_of({"", "a", "a/1", "\"\\\n", std::string("a\0b", 3), "größe"}); }
	std::string bytes() { return below(6) == 0 ? "\xff\xc0" : text(); }
	std::string json()
	{
		return one_of({"1.0", "{ \"b\":1, \"a\":2 }", "123456789012345678901234567890", "\"\\u00e4\""});
	}

	void edit_cluster(ClusterState *state)
	{
		state->peers.erase(below(3));
		state->peers[below(3)] = {text(), random_(), text(), text(), below(9), below(2) == 0, below(2) == 0};
		state->next_member += below(2);
		state->metadata.erase(bytes());
		state->metadata[bytes()] = std::make_shared<const std::string>(json());
		state->quota.reset();
		if (below(2) == 0)
			state->quota.emplace().max_disk_usage_percent = 1 + below(100);
	}

	void edit_name(ClusterState *state, const std::string &name)
	{
		const uint32_t choice = below(6);
		state->aliases.erase(name);
		if (choice == 0) {
			state->collections.erase(name);
			std::erase_if(state->aliases, [&](const auto &alias) { return alias.second == name; });
		} else if (choice == 1)
			add_collection(state, name, random_(), below(12)); /* perhaps in place of one with aliases */
		else if (state->collections.contains(name))
			edit(&edit_collection(state, name));
		else if (const std::string target = bytes(); state->collections.contains(target))
			state->aliases[name] = target;
	}

	void edit(CollectionMetadata *collection)
	{
		const uint32_t choice = below(4);
		if (choice == 0)
			collection->shards.erase(below(12));
		else if (choice == 1)
			collection->shards[below(12)] = {{{random_(), ReplicaState::kInitializing}}, random_(), random_()};
		else if (choice == 2) {
			collection->vectors.push_back({text(), "v" + std::to_string(++collection->last_column)});
			collection->config.vectors[text()].size = 1 + below(99);
			collection->config.metadata[text()] = json();
			collection->config.optimizers.deleted_threshold = static_cast<double>(random_()) * below(20) / 7;
		} else {
			model::FieldMetadata &field = collection->fields[text()];
			field.schema.has_params = below(2) == 0;
			field.suffix = "p" + std::to_string(++collection->last_index);
			collection->ring = static_cast<model::RingVersion>(1 + below(2));
		}
	}

	std::mt19937_64 random_;
};

/* Does what etcd does, and returns the events. */
Entries commit_to(Snapshot *keys, Entries writes)
{
	for (auto &[key, entry] : writes)
		entry.revision = keys->revision + 1;
	keys->advance(Entries(writes), keys->revision + 1);
	return writes;
}

void expect_shared_unless_changed(const ClusterState &before, const ClusterState &after)
{
	for (const auto &[name, collection] : after.collections) {
		const auto old = before.collections.find(name);
		if (old != before.collections.end() && same_collection(*old->second, *collection))
			EXPECT_EQ(collection, old->second);
		else
			EXPECT_EQ(collection->revision, after.revision);
	}
}

void expect_same_with_revisions(const ClusterState &a, const ClusterState &b)
{
	ASSERT_TRUE(same_state(a, b));
	for (const auto &[name, collection] : a.collections)
		EXPECT_EQ(collection->revision, b.collections.at(name)->revision);
}

TEST(StateCodec, FollowingLoadingAndReloadingGiveTheEditedState)
{
	for (uint64_t seed = 0; seed < 30; seed++) {
		SCOPED_TRACE("seed " + std::to_string(seed));
		RandomEdits edits(seed);
		Snapshot keys, late_keys;
		ClusterState state, late;
		for (int step = 1; step <= 60; step++) {
			const ClusterState edited = edits.after(state);
			const Entries events = commit_to(&keys, difference(state, edited));
			const ClusterState next = with_changes(state, events, keys.revision);
			ASSERT_TRUE(same_state(next, edited)) << "step " << step;
			expect_shared_unless_changed(state, next);
			state = next;
			if (step % 6 != 0)
				continue;
			EXPECT_EQ(keys.entries.size(), difference({}, state).size()) << "a key is left over";
			expect_same_with_revisions(with_changes({}, keys.entries, keys.revision), state);
			late = with_changes(late, late_keys.changes_to(keys), keys.revision);
			late_keys = keys;
			expect_same_with_revisions(late, state);
		}
	}
}

TEST(StateCodec, WritesOnlyWhatChanged)
{
	ClusterState before;
	add_collection(&before, "c", 7, 3);
	ClusterState after = before;
	edit_collection(&after, "c").revision = 99;
	EXPECT_TRUE(difference(before, after).empty());

	edit_collection(&after, "c").shards[2].epoch = 4;
	after.aliases["a/b"] = "c";
	after.id = "x";
	const Entries wanted{{"/v1/cluster", {R"({"id":"x","format":1})"}},
						 {"/v1/names/a/b", {R"({"alias":1})"}},
						 {"/v1/shards/1/2", {R"({"replicas":{"7":"Active"},"leader":7,"epoch":4})"}}};
	EXPECT_EQ(difference(before, after), wanted);
}

TEST(StateCodec, NamesTheKeyThatItCannotRead)
{
	const auto refuses = [](const std::string &key, const std::string &value, const std::string &why) {
		expect_refusal([&] { with_changes({}, {{key, {value}}}, 1); }, key + " cannot be read: " + why);
	};
	refuses("/v1/cluster", R"({"id":"x","format":2})", "it has format 2");
	refuses("/v1/peers/07", "{}", "`07` is not a number");
	refuses("/v1/shards/1/0", "{}", "its collection does not exist");
	refuses("/v1/names/a", R"({"alias":1})", "the alias has no collection");
	refuses("/v1/collections/1", "{", "");
	EXPECT_EQ(with_changes({}, {{"/v1/later", {"?"}}, {"/v1/cluster", {R"({"id":"x","format":1,"more":1})"}}}, 1).id,
			  "x");
}

TEST(StateCodec, RefusesAStateThatItCannotStore)
{
	ClusterState state;
	add_collection(&state, "c", 1, 1).fields["\xff"] = {};
	expect_refusal([&] { difference({}, state); }, "not UTF-8");
	state.aliases["a"] = "gone";
	expect_refusal([&] { difference({}, state); }, "alias `a` has no collection");
}

Newcomer newcomer_at(model::PeerId id, uint64_t port)
{
	return {id, "http://host:" + std::to_string(port) + "/"};
}

ClusterState cluster_of(model::PeerId peers)
{
	ClusterState state;
	for (model::PeerId id = 1; id <= peers; id++) {
		admit(&state, newcomer_at(id, id), {});
		state.peers.at(id).joined = true;
	}
	return state;
}

TEST(StoredJson, ReadsHugeRealsThatJsonbTurnedIntoIntegers)
{
	const model::CollectionConfig config = model::collection_config_from(R"({
		"metadata": {"k": ["\"1000000000000000000000000000000\\", 18446744073709551615, true]},
		"unknown": [-1000000000000000000000000000000, 1000000000000000000000000000000.5],
		"strict_mode_config": {"search_max_oversampling": 1000000000000000000000000000000}})");
	EXPECT_EQ(config.strict_mode.value_or(model::StrictModeConfig{}).search_max_oversampling, 1e30);
	EXPECT_EQ(config.metadata.at("k"), R"(["\"1000000000000000000000000000000\\",18446744073709551615,true])");
	for (const char *damaged : {"", "{\"k\\", "{\"k\": 1", R"({"shard_number": 18446744073709551616})"})
		EXPECT_THROW(model::collection_config_from(damaged), model::Error) << damaged;
}

TEST(PeerChanges, AdmitsOneAtATimeAnd100AtMost)
{
	ClusterState state = cluster_of(99);
	EXPECT_EQ(admit(&state, newcomer_at(170, 170), {}), 100u);
	EXPECT_EQ(admit(&state, newcomer_at(180, 180), {}), 0u);
	state.peers.at(170).joined = true;
	expect_refusal([&] { admit(&state, newcomer_at(180, 180), {}); },
				   "A cluster of more than 100 peers is not supported");
}

TEST(EtcdSeats, AllVoteWhileAPeerIsOlder)
{
	ClusterState state = cluster_of(7);
	state.peers.at(1).level = model::kLevelGrowth - 1;
	for (model::PeerId id = 8; id <= kMaxOlderPeers; id++) {
		admit(&state, newcomer_at(id, id), {});
		state.peers.at(id).joined = true;
	}
	EXPECT_EQ(members_with(state, model::Seat::kVoter).size(), kMaxOlderPeers);
	ClusterState refused = state;
	expect_refusal([&] { admit(&refused, newcomer_at(80, 80), {}); }, "more than 32 peers needs protocol level");

	state.peers.at(1).level = model::kLevelGrowth;
	EXPECT_FALSE(next_seat_change(state, {1, full_members(state)})) << "the upgrade can still be taken back";
	state.level = model::kLevelGrowth;
	EXPECT_EQ(next_seat_change(state, {1, full_members(state)}), (SeatChange{2, model::Seat::kRetiring}));
}

TEST(EtcdSeats, SevenOfAHundredVoteInAllZonesAndAreReplaced)
{
	using enum model::Seat;
	ClusterState state = cluster_of(100);
	for (auto &peer : state.peers)
		peer.second.zone = std::to_string(peer.first / 34);
	Attendance attendance{1, full_members(state)};
	const auto settle = [&] {
		while (const std::optional<SeatChange> change = next_seat_change(state, attendance)) {
			state.peers.at(change->peer).seat = change->seat;
			EXPECT_FALSE(next_seat_change(state, attendance)) << "one at a time";
			EXPECT_EQ(with_changes({}, difference({}, state), 1).peers, state.peers);
			state.peers.at(change->peer).seat = change->seat == kLearner ? kVoter : kNone;
		}
		std::string zones;
		for (const model::PeerId voter : members_with(state, kVoter))
			zones += state.peers.at(voter).zone;
		return zones;
	};
	attendance.ready.erase(2);
	EXPECT_EQ(settle(), "0000000") << "a voter is restarting";
	attendance.ready.insert(2);
	EXPECT_EQ(settle(), "0001122");
	for (model::PeerId id = 68; id <= 100; id++)
		attendance.away.insert(attendance.ready.extract(id));
	EXPECT_EQ(settle(), "0000111");
	expect_refusal([&] { begin_removal(&state, 1, true, members_with(state, kNone)); }, "no majority");
}

TEST(PeerChanges, ReplacesOnlyASilentPeerWithoutShards)
{
	ClusterState state = cluster_of(3);
	add_collection(&state, "c", 2, 1);
	expect_refusal([&] { admit(&state, newcomer_at(9, 2), {}); }, "belongs to peer 2, which has shards");
	expect_refusal([&] { admit(&state, newcomer_at(2, 9), {}); }, "Peer id 2 belongs to the peer at http://host:2/");
	expect_refusal([&] { admit(&state, newcomer_at(9, 3), {3}); }, "belongs to peer 3, which is running");

	EXPECT_EQ(admit(&state, newcomer_at(3, 3), {}), 0u);
	EXPECT_TRUE(state.peers.at(3).leaving);
	EXPECT_FALSE(is_retired(state, parse_member("p3-3")));
	continue_removal(&state, 3);
	EXPECT_FALSE(is_retired(state, parse_member("p3-4"))) << "a stale state must not retire a later member";
	EXPECT_EQ(admit(&state, newcomer_at(3, 3), {}), 4u);
	EXPECT_TRUE(is_retired(state, parse_member("p3-3")));
}

TEST(PeerChanges, RemovalLeavesAMajority)
{
	ClusterState state = cluster_of(3);
	expect_refusal([&] { begin_removal(&state, 2, true, {1, 2}); }, "no majority: peer 3 does not answer");
	begin_removal(&state, 3, false, {1, 2});
	begin_removal(&state, 2, false, {1, 2});
	expect_refusal([&] { begin_removal(&state, 1, true, {1, 2}); }, "it is the last peer");
}

TEST(PeerChanges, ForcedRemovalDropsReplicasInPieces)
{
	ClusterState state = cluster_of(2);
	add_collection(&state, "c", 2, 4500).shards[0].replicas[1] = ReplicaState::kActive;
	expect_refusal([&] { begin_removal(&state, 2, false, {1}); }, "Cannot remove peer 2 as there are shards on it");
	begin_removal(&state, 2, true, {1});
	for (const size_t keys : {2000, 2000, 501}) {
		const ClusterState before = state;
		continue_removal(&state, 2);
		EXPECT_EQ(difference(before, state).size(), keys);
	}
	EXPECT_FALSE(state.peers.contains(2));
	EXPECT_EQ(state.collections["c"]->shards.at(0), (model::ShardPlacement{{{1, ReplicaState::kActive}}, 1, 2}));
}

TEST(Levels, RiseOnlyWhenAllPeersHaveThem)
{
	ClusterState state = cluster_of(2);
	state.id = "first";
	EXPECT_EQ(difference({}, state).at(kClusterKey).value, R"({"id":"first","format":1})");
	state.peers.at(2).level = 4;
	expect_refusal([&] { model::require_level(&state, 5, "It"); }, "but peer 2 at http://host:2/ has level 4");
	EXPECT_EQ(state.level, 4u);

	state.peers.at(2).level = 5;
	const ClusterState before = state;
	model::require_level(&state, 5, "It");
	EXPECT_EQ(with_changes(before, difference(before, state), 9).level, 5u);
	expect_refusal([&] { admit(&state, {3, "http://host:3/", "old", 4}, {}); }, "but version old has level 4");

	state.level = model::kHighestLevel + 1;
	expect_refusal([&] { with_changes(before, difference(before, state), 9); }, "the cluster uses protocol level");
}

/* Peer 1 has survived. Shard 0 was on all three peers, and shard 1 on the two others. */
class Succession : public testing::Test {
protected:
	Succession()
	{
		constexpr ReplicaState active = ReplicaState::kActive;
		old.id = "first";
		old.revision = 50;
		model::Placement &shards = add_collection(&old, "c", 2, 2).shards;
		shards[0].replicas = {{1, active}, {2, active}, {3, active}};
		shards[1].replicas = {{1, ReplicaState::kRecovery}, {2, active}, {3, active}};
		shards[1].transfers[1] = {.from = 2, .keeps_source = false};
		state = successor_of(old, 1, "second");
		admit_first(&state, newcomer_at(1, 1));
	}

	uint64_t bring_back(model::PeerId id, const Past &past = {"first", 50})
	{
		Newcomer newcomer = newcomer_at(id, id);
		newcomer.past = past;
		return admit(&state, newcomer, {});
	}

	const model::ShardPlacement &shard(model::ShardId id) const { return state.collections.at("c")->shards.at(id); }

	using Replicas = std::map<model::PeerId, ReplicaState>;
	ClusterState old = cluster_of(3), state;
};

TEST_F(Succession, TheSurvivorLeadsWhatItHasAndTheRestWaits)
{
	EXPECT_EQ(shard(0).replicas,
			  (Replicas{{1, ReplicaState::kActive}, {2, ReplicaState::kDead}, {3, ReplicaState::kDead}}));
	EXPECT_EQ(shard(0).leader, 1u);
	EXPECT_EQ(shard(1).replicas, (Replicas{{2, ReplicaState::kActive}, {3, ReplicaState::kActive}}));
	EXPECT_TRUE(shard(1).transfers.empty());
	EXPECT_GT(std::min(shard(0).epoch, shard(1).epoch), 1000u);
	EXPECT_GT(state.revision, old.revision);
	EXPECT_EQ(absent_peers(state), (PeerSet{2, 3}));
	EXPECT_TRUE(is_retired(state, parse_member("p1-1")));
	EXPECT_EQ(with_changes({}, difference({}, state), 1).ancestors, state.ancestors);
}

TEST_F(Succession, TheFirstToReturnServesAndLaterOnesAreRepaired)
{
	EXPECT_NE(bring_back(3), 0u);
	EXPECT_EQ(bring_back(2), 0u);
	state.peers.at(3).joined = true;
	EXPECT_NE(bring_back(2), 0u);
	EXPECT_EQ(shard(1).replicas, (Replicas{{2, ReplicaState::kDead}, {3, ReplicaState::kActive}}));
	EXPECT_EQ(shard(1).leader, 3u);
}

TEST_F(Succession, RefusesWhoKnowsMoreOrHasNoTables)
{
	expect_refusal(
		[&] {
			bring_back(2, {"first", 51});
		},
		"up to revision 51, but the cluster was reinitialized from revision 50");
	expect_refusal([&] { bring_back(2, {"other", 1}); }, "cluster second does not continue that one");
	expect_refusal([&] { admit(&state, newcomer_at(2, 2), {}); }, "belongs to an absent peer, which has shards");

	state = successor_of(state, 1, "third");
	admit_first(&state, newcomer_at(1, 1));
	EXPECT_NE(bring_back(2), 0u);
}

TEST_F(Succession, OnlyAForcedRemovalDropsTheReplicasOfAnAbsentPeer)
{
	bring_back(2);
	state.peers.at(2).leaving = true;
	continue_removal(&state, 2);
	EXPECT_EQ(absent_peers(state), (PeerSet{2, 3}));
	expect_refusal([&] { remove_absent(&state, 2, false); }, "Cannot remove peer 2 as there are shards on it");
	EXPECT_FALSE(remove_absent(&state, 2, true));
	EXPECT_EQ(absent_peers(state), PeerSet{3});
}

TEST_F(Succession, AMemberReturnsUnderANewName)
{
	state = old;
	EXPECT_EQ(bring_back(2, {"first", 99}), 4u);
	EXPECT_TRUE(is_retired(state, parse_member("p2-2")));
	EXPECT_EQ(shard(0).replicas.at(2), ReplicaState::kDead);
	EXPECT_EQ(shard(0).epoch, 2u);
	EXPECT_EQ(state.level, model::kLevelReinit);
}

TEST(Distrust, AbortsAMigrationOnlyIfNoOtherReplicaHasItsRows)
{
	ClusterState state = cluster_of(2);
	CollectionMetadata &collection = add_collection(&state, "c", 1, 2);
	collection.shards[0].replicas[2] = ReplicaState::kActive;
	collection.sharding.migration = {.stage = model::MigrationStage::kCopying, .relays = {{{1, 0}, {}}}};
	const auto must_abort = [&] {
		const ClusterState stored = with_changes({}, difference({}, state), 1);
		return stored.collections.at("c")->sharding.migration.value_or(model::Migration{}).must_abort;
	};
	distrust_replicas(&state, 2);
	EXPECT_FALSE(must_abort());
	distrust_replicas(&state, 1);
	EXPECT_TRUE(must_abort());
}

TEST(Distrust, GoesThroughManyReplicasInPieces)
{
	ClusterState state = cluster_of(1);
	for (int number = 0; number < 20; number++)
		add_collection(&state, "c" + std::to_string(number), 1, 256);
	size_t changed = 0;
	std::string from;
	do {
		const ClusterState before = state;
		from = distrust_some_replicas(&state, 1, from).value_or("");
		EXPECT_LE(difference(before, state).size(), kMaxChangedKeys);
		changed += difference(before, state).size();
	} while (!from.empty());
	EXPECT_EQ(changed, 20u * 256);
	EXPECT_EQ(state.collections["c9"]->shards.at(255), (model::ShardPlacement{{{1, ReplicaState::kActive}}, 1, 2}));
}

class SavedStateFile : public testing::Test {
protected:
	void TearDown() override { std::filesystem::remove_all(directory.path()); }

	void save(const Entries &writes)
	{
		const Snapshot before = keys;
		saved.save(before, commit_to(&keys, writes), before.revision + 1);
	}

	const Directory directory{testing::TempDir() + "vecext-saved-" + std::to_string(getpid()), std::nullopt};
	SavedState saved{directory};
	Snapshot keys;
};

TEST_F(SavedStateFile, NeverYieldsHalfARecord)
{
	save({{"a", {"1"}}, {"b", {"2"}}});
	const Entries first = keys.entries;
	const size_t first_end = directory.read("state").size();
	save({{"a", {.deleted = true}}, {"c", {"3"}}});
	EXPECT_EQ(saved.load().value_or(Snapshot{}).entries, keys.entries);

	const std::string bytes = directory.read("state");
	for (size_t at = 0; at < bytes.size(); at++) {
		EXPECT_EQ(parse_saved_state(bytes.substr(0, at)).value_or(Snapshot{}).entries,
				  at < first_end ? Entries{} : first);
		std::string damaged = bytes;
		damaged[at] ^= 0x40;
		EXPECT_FALSE(parse_saved_state(damaged)) << "byte " << at;
	}
}

TEST_F(SavedStateFile, DoesNotGrowWithTheHistory)
{
	save({{"kept", {"1"}}});
	for (char letter = 'a'; letter <= 'z'; letter++)
		save({{"large", {std::string(200000, letter)}}});
	EXPECT_LT(directory.read("state").size(), 1300000u);
	EXPECT_TRUE(saved.load().value_or(Snapshot{}).entries == keys.entries);
}

} /* namespace */

} /* namespace vecext::consensus */
