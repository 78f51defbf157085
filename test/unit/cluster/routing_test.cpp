/*
 * routing_test.cpp: a coordinator without a replica, and three scripted peers on loopback.
 */
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <thread>

#include "peer/network.h"
#include "shard/routing/choice.h"
#include "shard/routing/replica_set.h"

namespace vecext::shard {
namespace {

using model::PeerId;
using model::ReadConsistency;
using std::literals::operator""h;
using std::literals::operator""ms;
using std::literals::operator""s;

class ScriptedPlacement final : public LocalReplicas {
public:
	PlacementPtr placement(const ShardAddress &) const override
	{
		const std::lock_guard lock(mutex_);
		return std::make_shared<const model::ShardPlacement>(now_);
	}

	void set_state(PeerId peer, model::ReplicaState state)
	{
		const std::lock_guard lock(mutex_);
		now_.replicas[peer] = state;
	}

	void set_leader(PeerId peer)
	{
		const std::lock_guard lock(mutex_);
		now_.leader = peer;
		now_.epoch++;
	}

	bool is_readable(const ShardAddress &) const override { return false; }
	bool reserve(const ShardAddress &, const LeaderCall &, const Reservation &) override { return false; }
	UpdateOutcome update(const ShardAddress &, const LeaderCall &, const UpdateRequest &) override
	{
		throw std::logic_error("no replica");
	}
	void read_confirmed(const ShardAddress &, const LeaderCall &, const std::function<void()> &) override
	{
		throw std::logic_error("no replica");
	}
	void replace_rows(const ShardAddress &, const LeaderCall &, const std::function<void(uint64_t)> &) override
	{
		throw std::logic_error("no replica");
	}

private:
	mutable std::mutex mutex_;
	model::ShardPlacement now_;
};

class ShardRouting : public testing::Test {
protected:
	struct Arrival {
		PeerId peer;
		Asking asking;
		model::Deadline deadline;

		void hang() const
		{
			while (!deadline.is_over())
				std::this_thread::sleep_for(2ms);
		}
	};

	/* Peer 1 leads. There is only one round of greetings, so a peer is silent while it answers no call. */
	void start(std::chrono::milliseconds silence_timeout = 60s)
	{
		std::vector<peer::Address> book;
		for (const PeerId id : {1, 2, 3, 9}) {
			const auto &network = peers_[id] = std::make_shared<peer::Network>(peer::NetworkOptions{
				.peer_id = id, .api_key = "key", .silence_timeout = silence_timeout, .ping_period = 1h});
			serve(id, *network);
			network->set_cluster_id("ours");
			network->start();
			book.push_back({id, id, 1, "http://127.0.0.1:" + std::to_string(network->port()) + "/"});
		}
		for (const auto &entry : peers_)
			entry.second->learn(book);
		for (const PeerId id : {1, 2, 3})
			placement_->set_state(id, model::ReplicaState::kActive);
		placement_->set_leader(1);
		replicas_ = {.address = {7, "c", 0},
					 .self = 9,
					 .adopted = placement_->placement({}),
					 .network = peers_[9],
					 .own = placement_,
					 .seen = std::make_shared<Observations>(),
					 .before_wait = [] {}};
	}

	void TearDown() override { peers_.clear(); }

	void serve(PeerId id, peer::Network &network)
	{
		network.serve(
			kReadMethod, peer::Pool::kStorage, [this, id](std::string_view bytes, const peer::Caller &caller) {
				const ReadCall call = decode_read_call(bytes);
				return encode_read_reply(on_read_(noted({id, call.target.asking, caller.deadline}), call.request), 0);
			});
		network.serve(kReadConfirmedMethod, peer::Pool::kPeers,
					  [id](std::string_view, const peer::Caller &) { return encode_read_reply(kConfirmed + id, 0); });
		network.serve(kUpdateMethod, peer::Pool::kPeers,
					  [this, id](std::string_view bytes, const peer::Caller &caller) {
						  const UpdateCall call = decode_update_call(bytes);
						  try {
							  return encode_update_reply(
								  {on_update_(noted({id, call.target.asking, caller.deadline}, call.id)), {}}, 0);
						  } catch (const NotLeader &refusal) {
							  return encode_not_leader(refusal);
						  }
					  });
	}

	Arrival noted(const Arrival &arrival, const RequestId &id = {})
	{
		const std::lock_guard lock(mutex_);
		asked_ += std::to_string(arrival.peer) + (arrival.asking.take_over ? "!" : "");
		ids_.insert(id);
		return arrival;
	}

	size_t count_ids()
	{
		const std::lock_guard lock(mutex_);
		return ids_.size();
	}

	/* The peers in the order of their calls. "!" marks a request to take over. */
	std::string asked()
	{
		const std::lock_guard lock(mutex_);
		return asked_;
	}

	uint64_t update(std::chrono::milliseconds time = 30s)
	{
		return ReplicaSet(replicas_)
			.update({}, model::DeletePoints(), random_request_id(), rpc::Clock::now() + time)
			.operation.value_or(0);
	}

	ReadAnswer read(const ReadRequest &request, ReadConsistency consistency, std::string_view token = {})
	{
		return ReplicaSet(replicas_).read({}, request, {rpc::Clock::now() + 30s, consistency, token}).finish();
	}

	uint64_t count(ReadConsistency consistency = {}, std::string_view token = {})
	{
		return std::get<uint64_t>(read(PointCount(), consistency, token));
	}

	static testing::AssertionResult fails_with(const std::string &start, const std::function<void()> &work)
	{
		try {
			work();
		} catch (const model::Error &error) {
			return testing::AssertionResult(std::string(error.what()).starts_with(start)) << error.what();
		}
		return testing::AssertionFailure() << "no error";
	}

	static constexpr uint64_t kConfirmed = 100;

	std::function<ReadAnswer(const Arrival &, const ReadRequest &)> on_read_ = [](const Arrival &call, const auto &) {
		return call.peer;
	};
	std::function<std::optional<uint64_t>(const Arrival &)> on_update_ = [](const Arrival &call) { return call.peer; };
	const std::shared_ptr<ScriptedPlacement> placement_ = std::make_shared<ScriptedPlacement>();
	std::map<PeerId, std::shared_ptr<peer::Network>> peers_;
	Replicas replicas_;
	std::atomic<uint64_t> calls_ = 0;
	std::mutex mutex_;
	std::string asked_;
	std::set<RequestId> ids_;
};

TEST_F(ShardRouting, TheHighestActiveReplicaSucceedsALeaderThatIsDown)
{
	start();
	update();
	peers_[1]->stop();
	update();
	placement_->set_state(3, model::ReplicaState::kDead);
	update();
	EXPECT_EQ(asked(), "13!2!");
	EXPECT_EQ(count_ids(), 3u);
	peers_[2]->stop();
	EXPECT_TRUE(fails_with("Service internal error: The update of shard 0 on peer 1", [&] { update(); }));
}

TEST_F(ShardRouting, ASilentLeadersUpdateIsRepeatedUnderItsId)
{
	on_update_ = [](const Arrival &call) {
		if (call.peer == 1)
			call.hang();
		return call.peer;
	};
	/* ThreadSanitizer stops all threads for seconds while it looks up the symbols of a suppressed report. */
	start(std::getenv("TSAN_OPTIONS") != nullptr ? 50s : 2s);
	placement_->set_state(2, model::ReplicaState::kDead);
	EXPECT_EQ(update(90s), 3u);
	EXPECT_EQ(asked(), "13!");
	EXPECT_EQ(count_ids(), 1u);
}

TEST_F(ShardRouting, AnUnavailableLeaderIsReplacedIfItHasASuccessor)
{
	on_update_ = [](const Arrival &call) {
		return call.peer == 2 ? call.peer : throw model::Error(model::ErrorKind::kUnavailable, "behind");
	};
	start();
	EXPECT_EQ(update(), 2u);
	EXPECT_EQ(asked(), "13!2!");
	EXPECT_EQ(count_ids(), 1u);
	for (const PeerId id : {2, 3})
		placement_->set_state(id, model::ReplicaState::kDead);
	EXPECT_TRUE(fails_with("Shard temporarily unavailable: behind", [&] { update(); }));
}

TEST_F(ShardRouting, AnUpdateThatFailsEverywhereStopsReplacingLeaders)
{
	on_update_ = [this](const Arrival &call) -> uint64_t {
		if (call.asking.take_over)
			placement_->set_leader(call.peer);
		throw model::Error(model::ErrorKind::kUnavailable, "never");
	};
	start();
	EXPECT_TRUE(fails_with("Shard temporarily unavailable: The update of shard 0", [&] { update(); }));
	EXPECT_EQ(asked(), "13!3");
}

TEST_F(ShardRouting, ANewEpochEndsTheWaitForTheOldLeader)
{
	on_update_ = [this](const Arrival &call) {
		if (call.peer == 1) {
			placement_->set_leader(2);
			call.hang();
		}
		return call.peer;
	};
	start();
	EXPECT_EQ(update(), 2u);
	EXPECT_EQ(asked(), "12");
}

TEST_F(ShardRouting, AStalePlacementFindsTheLeaderWithoutATakeover)
{
	on_update_ = [](const Arrival &call) { return call.peer == 2 ? call.peer : throw NotLeader("no", false); };
	start();
	EXPECT_EQ(update(), 2u);
	EXPECT_EQ(asked(), "132");
}

TEST_F(ShardRouting, AnUpdateThatOnceBeganStaysInDoubt)
{
	on_update_ = [this](const Arrival &) -> std::optional<uint64_t> {
		const uint64_t call = ++calls_;
		if (call == 3)
			throw NotLeader("deposed", true);
		if (call == 2 || call == 5)
			throw model::Error(model::ErrorKind::kInsufficientStorage, "full");
		return std::nullopt;
	};
	start();
	EXPECT_EQ(update(), 0u);
	EXPECT_TRUE(fails_with("Insufficient storage: full", [&] { update(); }));
	EXPECT_TRUE(fails_with("Insufficient storage: The update of shard 0 on peer 1 may or may not", [&] { update(); }));
}

TEST_F(ShardRouting, RefusalsEndAtTheDeadline)
{
	on_update_ = [](const Arrival &) -> uint64_t { throw NotLeader("no", false); };
	start();
	EXPECT_TRUE(
		fails_with("Timeout: The update of shard 0 on peer 1 was not applied:\n  Shard temporarily unavailable: no",
				   [&] { update(100ms); }));
}

TEST_F(ShardRouting, OnlyAnUpdateInDoubtRaisesTheSendersMark)
{
	std::atomic<bool> is_in_doubt = false;
	on_update_ = [&](const Arrival &arrival) -> uint64_t {
		if (is_in_doubt.exchange(false))
			throw NotLeader("lost", true);
		EXPECT_NE(arrival.asking.mark.sender, 0u);
		return arrival.asking.mark.abandoned;
	};
	start();
	const uint64_t first = update();
	is_in_doubt = true;
	EXPECT_EQ(update(), first);
	EXPECT_EQ(update(), first + 1);
}

TEST_F(ShardRouting, AReadNeedsOneLivingReplica)
{
	start();
	peers_[1]->stop();
	peers_[3]->stop();
	for (const char *token : {"", "", "a", "b", "c"})
		EXPECT_EQ(count({}, token), 2u);
	EXPECT_EQ(count({ReadConsistency::kAll}), kConfirmed + 2);
	EXPECT_TRUE(fails_with("Service internal error: 2 of 3 read operations failed:",
						   [&] { count({ReadConsistency::kQuorum}); }));
}

TEST_F(ShardRouting, BadInputEndsARead)
{
	on_read_ = [](const auto &, const auto &) -> ReadAnswer { throw model::wrong_input("no"); };
	start();
	replicas_.fan_out.delay = 1h;
	EXPECT_TRUE(fails_with("Wrong input: no", [&] { count(); }));
	EXPECT_EQ(asked().size(), 1u);
}

TEST_F(ShardRouting, ARestartingServerIsWaitedForOnlyWhenAllRestart)
{
	on_read_ = [this](const Arrival &call, const auto &) {
		calls_++;
		return call.asking.patience == Patience::kWait ? calls_.load()
													   : throw model::Error(model::ErrorKind::kUnavailable, "");
	};
	start();
	EXPECT_EQ(count(), 4u);
}

TEST_F(ShardRouting, ASlowReadGetsARival)
{
	on_read_ = [this](const Arrival &call, const auto &) {
		const uint64_t turn = ++calls_;
		if (turn == 1)
			call.hang();
		return turn;
	};
	start();
	EXPECT_EQ(count(), 2u);
	calls_ = 0;
	replicas_.fan_out = {1, 1h};
	EXPECT_EQ(count(), 2u);
}

TEST_F(ShardRouting, TheLeaderDecidesWhenReplicasDiffer)
{
	on_read_ = [](const Arrival &call, const auto &) { return uint64_t(call.peer == 1 ? 6 : 5); };
	start();
	EXPECT_EQ(count({ReadConsistency::kMajority}), 5u);
	EXPECT_EQ(count({ReadConsistency::kFactor, 50}), kConfirmed + 1);
	placement_->set_state(1, model::ReplicaState::kDead);
	EXPECT_EQ(count({ReadConsistency::kQuorum}), 5u);
	EXPECT_TRUE(fails_with("Service internal error: The replica set", [&] { count({ReadConsistency::kFactor, 3}); }));
}

TEST_F(ShardRouting, OneReplicaSearchesAndTheOthersCheckItsPoints)
{
	on_read_ = [this](const Arrival &, const ReadRequest &request) {
		const auto &search = std::get<VectorSearch>(request);
		calls_ += !search.exact;
		std::vector<model::ScoredPoint> points(2);
		points[search.exact].id = uint64_t(8);
		points[0].score = search.exact ? 0.5f : 0.75f;
		points[0].version = search.exact ? search.ef : 0;
		return points;
	};
	start();
	replicas_.fan_out.delay = 1h;
	VectorSearch search;
	const auto found = [&] { return std::get<VectorSearch::Answer>(read(search, {ReadConsistency::kFactor, 3})); };
	EXPECT_EQ(found().at(0).score, 0.75f);
	EXPECT_EQ(calls_, 1u);
	search.ef = 1;
	EXPECT_TRUE(found().empty()) << "other versions must lead to the leader, whose answer has no points";
}

TEST_F(ShardRouting, TokensSpreadAndKeepTheirOrderOnEveryPeer)
{
	start();
	std::map<PeerId, int> firsts;
	for (int token = 0; token < 300; token++) {
		replicas_.self = 1;
		std::vector<PeerId> order = ranked(replicas_, {1, 2, 3}, std::to_string(token));
		firsts[order[0]]++;
		std::erase(order, PeerId(2));
		replicas_.self = 3;
		ASSERT_EQ(ranked(replicas_, {3, 1}, std::to_string(token)), order);
	}
	EXPECT_GT(std::min({firsts[1], firsts[2], firsts[3]}), 70);
}

TEST_F(ShardRouting, TheSlowestReplicaIsFirstOnlyIfItIsLocal)
{
	start();
	const auto now = Observations::Clock::now();
	replicas_.seen->begin_read(2);
	replicas_.seen->end_read(2, Observations::End::kOvertaken, now - 1s, now);
	std::set<PeerId> firsts;
	for (int i = 0; i < 200; i++)
		firsts.insert(ranked(replicas_, {1, 2, 3}, {})[0]);
	EXPECT_EQ(firsts, (std::set<PeerId>{1, 3}));
	replicas_.self = 2;
	EXPECT_EQ(ranked(replicas_, {1, 2, 3}, {})[0], 2u);
}

TEST(ReplicaObservations, FollowRecentAnswersAndFade)
{
	Observations seen;
	const auto now = Observations::Clock::now();
	for (int i = 200; i > 0; i--) {
		seen.begin_read(1);
		seen.end_read(1, Observations::End::kAnswered, now - i * 1ms, now);
	}
	EXPECT_EQ(seen.slow_answer(1), 61ms);
	EXPECT_EQ(seen.slow_answer(2), 0ms);
	const double idle = seen.cost(1, now);
	EXPECT_NEAR(idle, 0.004, 1e-6);
	EXPECT_DOUBLE_EQ(seen.cost(1, now + 2s), idle / 4);
	seen.begin_read(1);
	EXPECT_DOUBLE_EQ(seen.cost(1, now), 2 * idle);
	seen.end_read(1, Observations::End::kFailed, now, now);
	EXPECT_TRUE(seen.has_just_failed(1, now));
	EXPECT_FALSE(seen.has_just_failed(1, now + 1s));
}

} /* namespace */
} /* namespace vecext::shard */
