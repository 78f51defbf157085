/*
 * consensus_store_test.cpp: stores with real etcd members on loopback, without PostgreSQL.
 */
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <future>
#include <thread>

#include "consensus/etcd_store.h"
#include "consensus/seats.h"
#include "peer/network.h"

namespace vecext::consensus {

namespace {

namespace fs = std::filesystem;
using std::chrono_literals::operator""ms;
using std::chrono_literals::operator""s;
using model::ClusterState;

constexpr auto kStorePatience = 120s;

struct StorePeer {
	explicit StorePeer(Options given)
		: options(std::move(given)), network({.peer_id = options.peer_id, .directory = options.directory})
	{
		network.start();
		options.uri = "http://127.0.0.1:" + std::to_string(network.port()) + "/";
		store = std::make_unique<EtcdStore>(options, network);
	}

	~StorePeer()
	{
		store->stop();
		network.stop();
	}

	/* Its etcd is the only process that works in its directory. */
	bool kill_etcd() const
	{
		std::error_code ignored;
		for (const auto &process : fs::directory_iterator("/proc"))
			if (fs::equivalent(process.path() / "cwd", options.directory, ignored))
				return kill(std::stoi(process.path().filename()), SIGKILL) == 0;
		return false;
	}

	Options options;
	peer::Network network;
	std::unique_ptr<EtcdStore> store;
};

int counter_in(const ClusterState &state)
{
	return state.metadata.contains("n") ? std::stoi(*state.metadata.at("n")) : 0;
}

void increment(ClusterState *state)
{
	state->metadata["n"] = std::make_shared<const std::string>(std::to_string(counter_in(*state) + 1));
}

ClusterState catalog_of(int collections, const std::string &id = "")
{
	ClusterState catalog;
	catalog.id = id;
	for (int i = 0; i < collections; i++) {
		const auto collection = std::make_shared<model::CollectionMetadata>();
		collection->number = catalog.next_collection++;
		collection->name = "c" + std::to_string(i);
		for (model::ShardId shard = 0; shard < 256; shard++)
			collection->shards[shard] = {{{1, model::ReplicaState::kActive}}, 1, 1};
		catalog.collections[collection->name] = collection;
	}
	return catalog;
}

template <class Error = std::runtime_error>
void expect_failure(const std::function<void()> &work, const std::string &part)
{
	try {
		work();
		ADD_FAILURE() << "no error with: " << part;
	} catch (const Error &error) {
		EXPECT_NE(std::string(error.what()).find(part), std::string::npos) << error.what();
	}
}

bool comes_true(const std::function<bool()> &condition)
{
	for (const auto end = std::chrono::steady_clock::now() + kStorePatience; !condition();
		 std::this_thread::sleep_for(20ms))
		if (std::chrono::steady_clock::now() > end)
			return false;
	return true;
}

class RealEtcd : public testing::Test {
protected:
	void SetUp() override
	{
		ASSERT_NE(mkdtemp(root.data()), nullptr);
		fs::permissions(root, fs::perms::others_exec, fs::perm_options::add); /* for etcd's user */
	}

	void TearDown() override { fs::remove_all(root); }

	/* Longer than the address of a Unix socket may be. */
	std::string directory_of(model::PeerId id) const { return root + "/" + std::string(120, 'x') + std::to_string(id); }

	std::unique_ptr<StorePeer> start(model::PeerId id, const ClusterState &catalog = {},
									 const StorePeer *bootstrap = nullptr)
	{
		options.directory = directory_of(id);
		options.peer_id = id;
		options.bootstrap = bootstrap ? bootstrap->options.uri : "";
		auto peer = std::make_unique<StorePeer>(options);
		peer->store->start([&] { return catalog; });
		return peer;
	}

	std::string root = "/var/tmp/vecext-consensus-XXXXXX";
	Options options;
};

TEST_F(RealEtcd, EachChangeCountsOnceAndASlowPeerGetsItsTurn)
{
	const auto a = start(1), b = start(2, {}, a.get()), c = start(3, {}, b.get());
	std::atomic<int> changes = 0;
	const auto hurry = [&](const std::stop_token &token, Store *store) {
		for (; !token.stop_requested(); changes++)
			ASSERT_NO_THROW(store->change(increment, kStorePatience));
	};
	int tries = 0;
	const auto slowly = [&](ClusterState *state) {
		tries++;
		std::this_thread::sleep_for(100ms);
		increment(state);
	};
	{
		const std::jthread first(hurry, a->store.get()), second(hurry, a->store.get()), third(hurry, b->store.get());
		for (const StorePeer *victim : {b.get(), a.get(), c.get()}) {
			c->store->change(slowly, kStorePatience);
			EXPECT_TRUE(victim->kill_etcd());
			c->store->change(slowly, kStorePatience);
			changes += 2;
		}
	}
	EXPECT_LE(tries, 6 * 4) << "a change loses to at most the one under way on each peer";
	for (const StorePeer *peer : {a.get(), b.get(), c.get()})
		peer->store->change([&](ClusterState *state) { EXPECT_EQ(counter_in(*state), changes); }, kStorePatience);
}

TEST_F(RealEtcd, TakesInMoreThanOneChangeMayHold)
{
	const auto peer = start(1, catalog_of(17));
	Store &store = *peer->store;
	const StatePtr before = store.state();
	ASSERT_EQ(before->collections.size(), 17u);
	EXPECT_EQ(before->collections.at("c8")->shards.size(), 256u);

	const auto drop_all = [](ClusterState *state) { state->collections.clear(); };
	const auto fill = [](ClusterState *state) {
		state->metadata["k"] = std::make_shared<const std::string>(8 << 20, '1');
	};
	expect_failure([&] { store.change(drop_all, kStorePatience); }, "touches 4386 keys");
	expect_failure([&] { store.change(fill, kStorePatience); }, "writes 8388622 bytes");
	EXPECT_EQ(store.change([](ClusterState *) {}, kStorePatience), before->revision);
	EXPECT_EQ(store.change(increment, kStorePatience), before->revision + 1);
	store.reload();
	EXPECT_EQ(store.state()->collections, before->collections);
	expect_failure<JoinRefused>([&] { start(2, catalog_of(1), peer.get()); }, "vecext-migrate");
}

TEST_F(RealEtcd, PadsTheLogAfterALargeChange)
{
	options.tick = 10ms;
	const auto peer = start(1);
	const model::Revision revision = peer->store->change(
		[](ClusterState *state) { state->metadata["k"] = std::make_shared<const std::string>(1 << 20, '1'); },
		kStorePatience);
	EXPECT_TRUE(comes_true([&] { return peer->store->status().commit > 64; }));
	EXPECT_EQ(peer->store->change(increment, kStorePatience), revision + 1);
}

TEST_F(RealEtcd, AnEighthPeerWorksWithoutEtcdUntilASeatIsFree)
{
	std::map<model::PeerId, std::unique_ptr<StorePeer>> peers;
	peers[1] = start(1);
	for (model::PeerId id = 2; id <= 8; id++)
		peers[id] = start(id, {}, peers[1].get());
	Store &last = *peers[8]->store;
	last.change(increment, kStorePatience);
	peers[1]->store->change(increment, kStorePatience);
	EXPECT_TRUE(comes_true([&] { return counter_in(*last.state()) == 2; }));
	EXPECT_EQ(members_with(*last.state(), model::Seat::kNone), PeerSet{8});
	EXPECT_FALSE(last.status().is_voter || peers[8]->kill_etcd());

	last.remove_peer(7, false, kStorePatience);
	ASSERT_TRUE(comes_true([&] { return last.status().is_voter; }));
	for (const model::PeerId id : {4, 5, 6})
		peers.erase(id);
	last.change(increment, kStorePatience); /* needs its vote */
	EXPECT_EQ(counter_in(*last.state()), 3);
}

TEST_F(RealEtcd, RefusesADatabaseThatIsNotItsOwn)
{
	options.tick = 10ms;
	expect_failure([&] { start(1, catalog_of(1, "other")); }, "has no consensus data");
	EXPECT_FALSE(EtcdStore::has_data(directory_of(1)));
	const std::string id = start(1, catalog_of(1))->store->state()->id;
	EXPECT_TRUE(EtcdStore::has_data(directory_of(1)));

	expect_failure([&] { start(1, catalog_of(1, "other")); }, "the database belongs to cluster other");
	expect_failure([&] { start(1, catalog_of(2, id)); }, "has the collection `c1`");
	expect_failure([&] { start(1); }, "has lost this peer's shards of `c0`");
	std::ofstream(directory_of(1) + "/state") << "damaged";
	EXPECT_EQ(start(1, catalog_of(1, id))->store->state()->collections.size(), 1u);
	fs::remove_all(directory_of(1) + "/data");
	expect_failure([&] { start(1, catalog_of(1, id)); }, "has lost etcd's data");
}

TEST_F(RealEtcd, StopEndsAChangeThatWaitsForAMajority)
{
	const auto a = start(1);
	start(2, {}, a.get()).reset();
	auto waiting = std::async(std::launch::async, [&] { a->store->change(increment, std::chrono::seconds::max()); });
	expect_failure([&] { a->store->change(increment, 1s); }, "Timeout set at: 1 seconds");
	a->store->stop();
	expect_failure([&] { waiting.get(); }, "Consensus has stopped");
}

TEST_F(RealEtcd, AStorageWhoseIdWasTakenOverCountsAsRemoved)
{
	const auto a = start(1), b = start(2, {}, a.get());
	start(3, {}, a.get()).reset();
	fs::rename(directory_of(3), root + "/old");
	const auto successor = start(3, {}, a.get());
	options.directory = root + "/old";
	const StorePeer old(options);
	old.store->start([] { return ClusterState(); });
	expect_failure([&] { old.store->change(increment, kStorePatience); }, "commit failed");
	EXPECT_EQ(old.store->status().state, model::ConsensusState::kStopped);
	successor->store->change(increment, kStorePatience);
	EXPECT_EQ(a->store->status().peers.at(3), successor->options.uri);
}

TEST_F(RealEtcd, AnUnfinishedJoinDoesNotGoOnInAnotherCluster)
{
	const auto a = start(1), stranger = start(9);
	start(2, {}, a.get()).reset();
	for (const char *name : {"/state", "/data"})
		fs::remove_all(directory_of(2) + name);
	EXPECT_EQ(EtcdStore::stored_peer_id(directory_of(2)), 2u);
	expect_failure<JoinRefused>([&] { start(2, {}, stranger.get()); }, "another cluster");
	EXPECT_EQ(stranger->network.addresses().size(), 1u);
}

TEST_F(RealEtcd, SaysWhyEtcdDoesNotRun)
{
	options.tick = 60s;
	expect_failure([&] { start(1); }, "--election-timeout[600000ms] is too long");
	options.etcd_bin = root + "/none";
	expect_failure([&] { start(1); }, "cluster.etcd_bin: " + options.etcd_bin + " is not a program");
}

} /* namespace */

} /* namespace vecext::consensus */
