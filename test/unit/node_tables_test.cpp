/*
 * node_tables_test.cpp: the hash tables of a search keep their nodes while they grow, and
 * forget them at a reset.
 */
#include <gtest/gtest.h>

#include "vecext/hnsw/node_tables.h"

namespace vecext::hnsw {

TEST(NodeTables, GrowingKeepsOnlyTheNodesSinceTheLastReset)
{
	constexpr uint32_t kBefore = 100, kEnd = 5000;
	MallocArena memory;
	VisitedSet visited;
	EstimateTable estimates;
	visited.init(memory.arena(), 0);
	estimates.init(memory.arena(), 0);
	for (uint32_t id = 0; id < kEnd; id++) {
		if (id == kBefore) {
			visited.reset();
			estimates.reset();
		}
		ASSERT_TRUE(visited.insert(id));
		estimates.set(id, static_cast<float>(id));
	}
	EXPECT_EQ(visited.size(), kEnd - kBefore);
	EXPECT_EQ(estimates.size(), kEnd - kBefore);
	for (uint32_t id = 0; id < kBefore; id++) {
		ASSERT_FALSE(visited.contains(id));
		ASSERT_EQ(estimates.find(id), nullptr);
	}
	for (uint32_t id = kBefore; id < kEnd; id++) {
		ASSERT_FALSE(visited.insert(id));
		ASSERT_NE(estimates.find(id), nullptr);
		ASSERT_EQ(*estimates.find(id), static_cast<float>(id));
	}
}

} /* namespace vecext::hnsw */
