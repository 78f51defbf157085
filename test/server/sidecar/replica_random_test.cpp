/*
 * replica_random_test.cpp: replicas under random updates, takeovers, repairs and changes of columns.
 *
 * SEED=n begins with another seed. A failure names its seed and step.
 */
#include <deque>
#include <set>

#include "replica_fixture.h"

namespace vecext {
namespace {

class UpdateDice {
public:
	explicit UpdateDice(unsigned seed) : random_(seed) {}

	size_t below(size_t n) { return random_() % n; }

	model::UpdateOperation operation(const model::CollectionConfig &config)
	{
		switch (below(11)) {
		case 0:
			return model::DeletePoints{selection(), {}};
		case 1:
			return model::SetPayload{
				payload(), selection(), below(2) ? std::optional<std::string>("in") : std::nullopt, {}};
		case 2:
			return model::OverwritePayload{payload(), selection(), {}};
		case 3:
			return model::DeletePayload{{"odd"}, selection(), {}};
		case 4:
			return model::ClearPayload{selection(), {}};
		case 5:
			return model::UpdateVectors{{{id(), vectors(config)}, {id(), vectors(config)}}, condition(), {}};
		case 6:
			return model::DeleteVectors{
				selection(),
				{std::next(config.vectors.begin(), static_cast<long>(below(config.vectors.size())))->first},
				{}};
		default:
			model::UpsertPoints request{{}, condition(), static_cast<model::UpdateMode>(below(4) % 3), {}};
			for (size_t n = 1 + below(6); n > 0; n--)
				request.points.push_back({id(), vectors(config), payload()});
			return request;
		}
	}

private:
	model::PointId id()
	{
		const uint64_t n = below(30);
		model::Uuid highest{};
		highest.bytes.fill(0xff);
		const model::PointId rare[] = {UINT64_MAX, uuid(0), uuid(200), highest};
		return n < 26 ? n : rare[n - 26];
	}

	model::Filter filter() { return must({equals("group", static_cast<int64_t>(below(4)))}); }
	std::optional<model::Filter> condition() { return below(4) ? std::nullopt : std::optional(filter()); }
	model::PointSelection selection()
	{
		return below(3) ? model::PointSelection{{id(), id(), id()}, condition(), true} : where(filter());
	}

	std::string payload()
	{
		const char *odd[] = {"1",         "1.0", "1e308", "5e-324", "18446744073709551615", "\"a\\u0000\uFDD0\uFDD1\"",
							 "[null, {}]"};
		const std::string group = std::to_string(below(4));
		return "{\"group\": " + group + ", \"odd\": " + odd[below(std::size(odd))] + "}";
	}

	float element()
	{
		const float values[] = {0.0F, -0.0F, 1e-42F, 6e-8F, 0.1F, -65504.0F};
		return values[below(std::size(values))];
	}

	model::NamedVectors vectors(const model::CollectionConfig &config)
	{
		model::NamedVectors all;
		for (const auto &named : config.vectors) {
			const auto size = static_cast<uint32_t>(named.second.size);
			model::DenseVector values(size * (named.second.multivector ? 1 + below(3) : 1));
			values.front() = element();
			values.back() = element();
			if (below(3))
				all.emplace_back(named.first, named.second.multivector ? model::Vector(model::MultiVector{size, values})
																	   : model::Vector(values));
		}
		for (const auto &named : config.sparse_vectors)
			if (below(3))
				all.emplace_back(named.first, below(4)
												  ? model::SparseVector{{static_cast<uint32_t>(below(9)), UINT32_MAX},
																		{0.1F, -1e-42F}}
												  : model::SparseVector());
		return all;
	}

	std::mt19937 random_;
};

model::CreateCollection two_vectors()
{
	model::CreateCollection request;
	request.vectors = {{"full", dense(3, model::Distance::kDot)},
					   {"half", dense(2, model::Distance::kDot, model::Datatype::kFloat16)}};
	return request;
}

/* Any whole replica may lead at any time, so histories diverge far more than in a cluster. */
class ReplicaGame {
public:
	ReplicaGame(const ReplicaNode &node, unsigned seed, std::map<std::string, int> *seen) : dice_(seed), seen_(*seen)
	{
		for (const char *name : {"a", "b", "c"})
			players_.emplace_back(node, name, two_vectors());
		leader_ = &players_.front();
	}

	void step()
	{
		Player &player = players_[dice_.below(players_.size())];
		try {
			act(player);
		} catch (const model::Error &error) {
			ASSERT_NE(std::string(error.what()).find("has not yet added the column"), std::string::npos)
				<< error.what();
			ASSERT_EQ(error.kind(), model::ErrorKind::kUnavailable);
			seen_["busy"]++;
			adopt(player);
		}
		check(player);
	}

	void finish()
	{
		for (Player &player : players_)
			adopt(player);
		for (Player &player : players_) {
			player.repair_from(*leader_, 500);
			player.expect_equal_to(*leader_);
			EXPECT_EQ(last_requests(player), last_requests(*leader_));
		}
	}

private:
	struct Player : TestReplica {
		using TestReplica::TestReplica;
		size_t adopted = 0;
		std::vector<replica::Patch> patches;
	};

	struct Past {
		replica::Change change;
		TestReplica::Cells cells;
	};

	static std::string last_requests(const Player &player)
	{
		return player.node.value("SELECT ARRAY(SELECT (operation, epoch, request, missing) FROM journal" + player.own +
								 " ORDER BY operation DESC LIMIT 20)");
	}

	void act(Player &player)
	{
		const size_t roll = dice_.below(100);
		if (roll < 35) {
			lead(dice_.operation(leader_->node.toc->get(leader_->name)->metadata()->config));
		} else if (roll < 37) {
			lead(heavy_point(7));
			lead(numbered_points(7, 1));
		} else if (roll < 39) {
			change_columns(player);
		} else if (roll < 44) {
			reopen(player);
		} else if (roll < 52 && player.status().is_whole()) {
			player.leadership.epoch = leader_->leadership.epoch + 1;
			leader_ = &player;
		} else if (&player != leader_ && (roll > 80 || !append_some(player))) {
			patch(player);
		}
	}

	void lead(const model::UpdateOperation &operation)
	{
		const replica::Change change = leader_->lead(operation);
		ASSERT_TRUE(past_.emplace(change.position, Past{change, leader_->cells()}).second);
	}

	static void reopen(Player &player)
	{
		const replica::Status before = player.status();
		player.reopen();
		EXPECT_EQ(player.status().history, before.history);
		EXPECT_EQ(player.status().wanted, before.wanted);
	}

	void change_columns(Player &first)
	{
		if (edits_.size() % 2 == 0) {
			edits_.emplace_back(collection::CreateVectorName{"extra", dense(2 + edits_.size(), model::Distance::kDot)});
		} else {
			dropped_.insert("v" + std::to_string(3 + edits_.size() / 2));
			edits_.emplace_back(collection::DeleteVectorName{"extra"});
		}
		adopt(first);
	}

	void adopt(Player &player)
	{
		while (player.adopted < edits_.size())
			player.edit(edits_[player.adopted++]);
	}

	bool append_some(const Player &player)
	{
		const replica::History history = leader_->status().history;
		const replica::Position at = player.position();
		if (!player.status().is_whole() || history.at(at.operation) != at)
			return false;
		std::vector<replica::Change> batch;
		for (size_t i = 1, n = 1 + dice_.below(8); i <= n; i++)
			if (const auto next = history.at(at.operation + i))
				batch.push_back(past_.at(*next).change);
		player.append(batch);
		EXPECT_EQ(player.position().operation, at.operation + batch.size());
		seen_["batch"] += batch.size() > 1;
		return true;
	}

	/* It may be lost, and an older one may arrive instead. */
	void patch(Player &player)
	{
		const Player &other = players_[dice_.below(players_.size())];
		const Player &source = other.status().is_whole() ? other : *leader_;
		const size_t budgets[] = {0, 300, 1500, kAmpleBudget};
		const replica::Status before = player.status();
		const auto common = replica::common_position(before.history, source.status().history);
		seen_["diverged"] += common && *common != before.history.last();
		player.patches.push_back(source.storage->make_patch(before, budgets[dice_.below(std::size(budgets))]));
		if (dice_.below(4) == 0)
			return player.storage->apply_patch(
				player.patches[player.patches.size() - 1 - dice_.below(std::min<size_t>(4, player.patches.size()))]);
		player.storage->apply_patch(player.patches.back());
		EXPECT_EQ(player.position(), source.position());
		EXPECT_TRUE(player.status().is_whole() || !player.patches.back().completes);
		seen_["completes"] += player.patches.back().completes;
		seen_["copy"] += player.status().is_copying;
		seen_["backlog"] += player.status().backlog > 0;
	}

	/* Outside the backlog, each row is as the history has it at the replica's position. */
	void check(const Player &player)
	{
		const postgres::Result rows = player.node.sql("SELECT id FROM backlog" + player.own);
		std::set<std::string> backlog;
		for (int row = 0; row < rows.rows(); row++)
			backlog.insert(rows.text(row, 0));
		const auto cursor = model::parse_point_id(player.node.value("SELECT copy_from FROM shards" + player.own));
		const auto settled = [&](TestReplica::Cells cells) {
			std::erase_if(cells, [&](const auto &cell) {
				const std::string &id = cell.first.first;
				return dropped_.contains(cell.first.second) || backlog.contains(id) ||
					   (cursor && model::parse_point_id(id) >= cursor);
			});
			return cells;
		};
		EXPECT_EQ(settled(player.cells()), settled(past_[player.position()].cells));
		EXPECT_EQ(player.status().backlog, backlog.size());
		EXPECT_EQ(player.status().is_copying, cursor.has_value());
		player.expect_right_counters();
	}

	UpdateDice dice_;
	std::map<std::string, int> &seen_;
	std::deque<Player> players_;
	Player *leader_ = nullptr;
	std::map<replica::Position, Past> past_;
	std::vector<collection::CollectionEdit> edits_;
	std::set<std::string> dropped_;
};

TEST(RandomReplicas, KeepTheirInvariantAndBecomeEqual)
{
	const ReplicaNode node;
	std::map<std::string, int> seen;
	const unsigned first = setting_or_one("SEED");
	for (unsigned seed = first; seed < first + 4 * setting_or_one("VECEXT_TEST_SCALE"); seed++) {
		SCOPED_TRACE("seed " + std::to_string(seed));
		ReplicaGame game(node, seed, &seen);
		for (int step = 0; step < 400; step++) {
			game.step();
			ASSERT_FALSE(HasFailure()) << "step " << step;
		}
		game.finish();
	}
	for (const char *event : {"batch", "diverged", "completes", "copy", "backlog", "busy"})
		EXPECT_GT(seen[event], 0) << event;
}

/* The types of the extension have other numbers in the second database. */
TEST(RandomReplicas, EqualASingleNodeAcrossDatabases)
{
	const ReplicaNode here;
	here.sql("DROP DATABASE IF EXISTS elsewhere WITH (FORCE)");
	here.sql("CREATE DATABASE elsewhere TEMPLATE template0 ENCODING 'UTF8'");
	const ReplicaNode there("dbname=elsewhere");
	model::CreateCollection request = two_vectors();
	request.vectors.emplace("wide", dense(16'001, model::Distance::kDot));
	model::VectorParams late = dense(3, model::Distance::kDot);
	late.multivector = model::MultiVectorComparator::kMaxSim;
	request.vectors.emplace("late", late);
	late.datatype = model::Datatype::kFloat16;
	request.vectors.emplace("late_half", late);
	request.sparse_vectors.emplace("sparse", model::SparseVectorParams());
	const TestReplica single(here, "single", request), leader(here, "leader", request);
	const TestReplica follower(there, "follower", request), repaired(there, "repaired", request);
	UpdateDice dice(setting_or_one("SEED"));
	for (int round = 0; round < 6; round++) {
		std::vector<replica::Change> batch;
		for (int i = 0; i < 20; i++) {
			const model::UpdateOperation operation = dice.operation(here.toc->get("leader")->metadata()->config);
			here.toc->get("single")->update({operation}, {});
			batch.push_back(leader.lead(operation));
		}
		EXPECT_EQ(leader.digest(), single.digest());
		follower.append(batch);
		follower.expect_equal_to(leader);
		repaired.repair_from(leader, 200'000);
		repaired.expect_equal_to(leader);
	}
}

} /* namespace */
} /* namespace vecext */
