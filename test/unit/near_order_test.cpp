/*
 * near_order_test.cpp: the order in which a build in files links points finishes one cluster before the next.
 */
#include "core/hnsw/near_order.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <numeric>
#include <random>

namespace vecext::hnsw {
namespace {

constexpr uint32_t kClusters = 40, kMembers = 100, kLinked = kClusters * kMembers, kEdges = 12;

/* Record i is in cluster i % kClusters, and one of its edges leads anywhere. The last record is not linked. */
std::unique_ptr<GraphState> clustered_level()
{
	auto state = std::make_unique<GraphState>();
	state->layouts[0] = make_node_layout(Metric::kL2, ElementType::kFloat32, 2, 0, kEdges, 2 * sizeof(float));
	Level &level = state->levels[0];
	level.layout = &state->layouts[0];
	level.stride = level.layout->record_bytes;
	EXPECT_TRUE(level.records.reserve(level.stride * (kLinked + 1)));
	for (uint32_t id = 0; id <= kLinked; id++)
		EXPECT_TRUE(level.append());
	std::mt19937 random(5);
	for (uint32_t id = 0; id < kLinked; id++) {
		set_edge(level.record(id), 0, (id + kClusters) % kLinked, {}, nullptr);
		set_edge(level.record(id), 1, random() % kLinked, {}, nullptr);
		for (uint32_t slot = 2; slot < kEdges; slot++)
			set_edge(level.record(id), slot, random() % kMembers * kClusters + id % kClusters, {}, nullptr);
	}
	state->set_entry({0, 0});
	return state;
}

TEST(NearOrder, FinishesClusters)
{
	std::vector<uint32_t> turns;
	ASSERT_TRUE(number_by_nearness(*clustered_level(), 0, {}, turns));
	ASSERT_EQ(turns.size(), kLinked + 1);
	EXPECT_EQ(turns[kLinked], 0U);
	std::vector<uint32_t> order(kLinked);
	std::iota(order.begin(), order.end(), 0);
	std::sort(order.begin(), order.end(), [&](uint32_t a, uint32_t b) { return turns[a] < turns[b]; });
	uint32_t changes = 0;
	for (uint32_t turn = 1; turn < kLinked; turn++) {
		ASSERT_EQ(turns[order[turn]], turn);
		changes += order[turn] % kClusters != order[turn - 1] % kClusters;
	}
	EXPECT_LT(changes, kLinked / 10);
}

} /* namespace */
} /* namespace vecext::hnsw */
