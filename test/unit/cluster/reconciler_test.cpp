/*
 * reconciler_test.cpp: which states a peer follows, with a map in place of its tables.
 */
#include "collection/reconciler.h"

#include <gtest/gtest.h>

#include <atomic>
#include <random>

namespace vecext::collection {
namespace {

class Adopting : public testing::Test {
protected:
	using Numbers = std::map<std::string, uint64_t>;

	static Reconciler::Clock::time_point soon() { return Reconciler::Clock::now() + std::chrono::seconds(60); }

	/* The next state, in which `name` is a new collection or none. */
	Reconciler::StatePtr next(const std::string &name, bool exists = true)
	{
		const auto collection = std::make_shared<model::CollectionMetadata>();
		collection->number = ++state_.revision;
		state_.collections[name] = collection;
		if (!exists)
			state_.collections.erase(name);
		return std::make_shared<const model::ClusterState>(state_);
	}

	Reconciler start()
	{
		return {std::make_shared<const model::ClusterState>(state_),
				[this](const std::string &name, const model::ClusterState &state) {
					if (name == "refused" && refuses_)
						throw model::internal("no");
					const std::lock_guard lock(mutex_);
					tables_.erase(name);
					if (state.collections.contains(name))
						tables_[name] = state.collections.at(name)->number;
				}};
	}

	model::ClusterState state_;
	std::atomic<bool> refuses_ = true;
	std::mutex mutex_;
	Numbers tables_;
};

TEST_F(Adopting, AStateOlderThanTheTablesDropsNothing)
{
	const Reconciler::StatePtr old = next("a");
	next("b");
	tables_ = {{"a", 1}, {"b", 2}};
	Reconciler reconciler = start();
	reconciler.see(old);
	ASSERT_TRUE(reconciler.await_all(old->revision, soon()));
	EXPECT_EQ(tables_, (Numbers{{"a", 1}, {"b", 2}}));
}

TEST_F(Adopting, AFailedJobIsReportedAndRepeatedAndStopsNoOther)
{
	Reconciler reconciler = start();
	reconciler.see(next("refused"));
	reconciler.see(next("other"));
	EXPECT_THROW(reconciler.await("refused", 1, soon()), model::Error);
	EXPECT_TRUE(reconciler.await("other", 2, soon()));
	EXPECT_FALSE(reconciler.await("other", 3, Reconciler::Clock::now()));
	EXPECT_TRUE(reconciler.await_attempt("refused", 1, soon()));
	EXPECT_TRUE(reconciler.await_all(2, soon()));
	refuses_ = false;
	for (const auto until = soon(); reconciler.pending_jobs() > 0 && Reconciler::Clock::now() < until;)
		std::this_thread::sleep_for(std::chrono::milliseconds(5));
	EXPECT_EQ(tables_, (Numbers{{"other", 2}, {"refused", 1}}));
}

TEST_F(Adopting, MissedStatesLeadToTheSameTables)
{
	std::mt19937 random(1);
	Reconciler reconciler = start();
	for (int step = 1; step <= 2000; step++) {
		const std::string name = std::to_string(random() % 6);
		const Reconciler::StatePtr state = next(name, random() % 3 != 0);
		if (step % 50 == 0 || random() % 2 == 0)
			reconciler.see(state);
		if (step % 50 != 0)
			continue;
		ASSERT_TRUE(reconciler.await_all(state->revision, soon()));
		Numbers wanted;
		for (const auto &[key, collection] : state->collections)
			wanted[key] = collection->number;
		ASSERT_EQ(tables_, wanted) << "step " << step;
	}
}

} /* namespace */
} /* namespace vecext::collection */
