/* packed_graph_test.cpp: walks find the nearest nodes, bounds hold, and the writer follows changes beside readers. */
#include <gtest/gtest.h>

#include <array>
#include <map>
#include <random>
#include <set>
#include <thread>

#include "packed/mirror.h"
#include "vecext/packed/nearest.h"
#include "vecext/recall_curve.h"

namespace vecext::packed {
namespace {

constexpr EndRule kUsualRule = {.rank = 10, .slack = 0.2f, .least_nodes = 20, .most_steps = 400};

std::set<uint32_t> measured_nodes(Walk &walk)
{
	std::set<uint32_t> nodes;
	for (const Measured &node : walk.measured())
		EXPECT_TRUE(nodes.insert(node.node).second) << "a node is measured twice";
	return nodes;
}

/* One query and its walk. */
struct MirrorSearch {
	MirrorSearch(const Mirror &mirror, const std::vector<float> &vector) : graph(mirror.graph)
	{
		begun = mirror.prepare(memory.arena(), vector, &query) && walk.begin(memory.arena(), graph, &query);
	}
	WalkEnd settle(const EndRule &rule) { return begun ? settle_fully(walk, graph, rule) : WalkEnd::kBroken; }

	Graph graph;
	MallocArena memory;
	Query query{};
	Walk walk;
	bool begun;
};

class PackedMetric : public testing::TestWithParam<Metric> {};

TEST_P(PackedMetric, WalksFindTheNearestAndGoOnToAGreaterRank)
{
	for (const uint32_t degree : {24, 40}) {
		Mirror mirror(GetParam(), 100, 600, degree, degree);
		std::map<uint32_t, uint32_t> hits;
		uint32_t first_steps = 0;
		for (int i = 0; i < 30; i++) {
			const std::vector<float> vector = mirror.draw();
			const std::vector<uint32_t> order = mirror.order(vector);
			MirrorSearch search(mirror, vector);
			for (const uint32_t rank : {10, 60}) {
				ASSERT_EQ(search.settle({rank, 0.2f, 20, 400}), WalkEnd::kSettled);
				first_steps += rank == 10 ? search.walk.steps() : 0;
				const std::set<uint32_t> found = measured_nodes(search.walk);
				hits[rank] +=
					std::count_if(order.begin(), order.begin() + rank, [&](auto n) { return found.count(n); });
			}
		}
		EXPECT_GE(hits[10], 295u);
		EXPECT_GE(hits[60], 1780u);
		EXPECT_LT(first_steps, 30 * 100u);
	}
}

TEST_P(PackedMetric, CertainBoundsHoldAtAnyLengthOfTheQueryAndAreNarrow)
{
	Mirror mirror(GetParam(), 70, 200, 8, 3);
	std::vector<RowId> rows;
	for (uint32_t node = 0; node <= 200; node++)
		rows.push_back(Mirror::row(node));
	for (const float length : {1e-6f, 0.5f, 1.0f, 30.0f, 1e8f})
		for (std::vector<float> vector : {mirror.draw(), mirror.vectors[5]}) {
			for (float &element : vector)
				element *= length;
			MirrorSearch search(mirror, vector);
			ASSERT_TRUE(search.begun);
			std::vector<RowBound> bounds(rows.size());
			bound_rows(mirror.graph, search.query, rows, bounds.data());
			const float tenth = mirror.exact(vector, mirror.order(vector)[9]);
			int rivals = 0;
			for (uint32_t node = 0; node < 200; node++) {
				ASSERT_EQ(bounds[node].node, node);
				ASSERT_LE(bounds[node].least, mirror.exact(vector, node)) << "length " << length;
				rivals += bounds[node].least <= tenth;
			}
			EXPECT_TRUE(length != 1 || rivals < 20) << rivals;
			EXPECT_EQ(bounds[200].node, hnsw::kNoNode);
		}
}

TEST_P(PackedMetric, CodesBoundTheNearestNodeAsVectorsDo)
{
	for (const uint32_t dims : {100, 384, 768}) {
		Mirror mirror(GetParam(), dims, 150, 4, dims);
		for (int i = 0; i < 50; i++) {
			const std::vector<float> vector = mirror.draw();
			const std::vector<uint32_t> order = mirror.order(vector);
			MirrorSearch search(mirror, vector);
			const float nearest = mirror.exact(vector, order[0]), median = mirror.exact(vector, order[75]);
			for (const Certainty certainty : {Certainty::kLikely, Certainty::kCertain}) {
				const float bound = bound_nearest(search.memory.arena(), mirror.graph, search.query, certainty);
				ASSERT_LE(bound, nearest);
				ASSERT_GT(bound, nearest - (median - nearest) / 5);
			}
		}
	}
}

/* With one edge each, a walk alone reaches few nodes. */
TEST_P(PackedMetric, AScanOfCodesLeadsAWalkToTheNearestNodes)
{
	constexpr uint32_t kNodes = 1500, kWanted = 100;
	Mirror mirror(GetParam(), 64, kNodes, 1, 5);
	for (int i = 0; i < 10; i++) {
		const std::vector<float> vector = mirror.draw();
		MirrorSearch search(mirror, vector);
		CodeScan scan(search.memory.arena(), kWanted);
		while (scan.advance(mirror.graph, search.query)) {
		}
		ASSERT_EQ(scan.scanned(), kNodes);
		ASSERT_EQ(scan.best().size(), kWanted);
		for (const CodeScan::Estimate &estimate : scan.best())
			search.walk.enter(mirror.graph, estimate.record);
		ASSERT_EQ(search.settle(end_rule(10, 40)), WalkEnd::kSettled);
		const std::set<uint32_t> found = measured_nodes(search.walk);
		const std::vector<uint32_t> order = mirror.order(vector);
		for (const uint32_t node : std::span(order).first(10))
			EXPECT_TRUE(found.contains(node)) << node;
	}
}

/* Without clusters, the steps decide the recall. Those that it needs rise as a power of the rank. */
TEST(PackedEndRule, AllowsTheStepsThatACurveInterpolates)
{
	std::mt19937 random(3);
	const auto between = [&](uint32_t least, uint32_t most) {
		return std::uniform_int_distribution(least, most)(random);
	};
	for (int turn = 0; turn < 1000; turn++) {
		const uint32_t usual = between(40, 400), deep = between(100, 250), k = between(11, 99);
		const EffortByRank effort = {{1, static_cast<float>(usual), static_cast<float>(deep)}};
		const double from = end_rule(10, usual).most_steps, to = end_rule(100, deep).most_steps;
		const auto ef = static_cast<uint32_t>(std::ceil(effort.for_limit(k)));
		EXPECT_GE(end_rule(k, ef).most_steps, 0.95 * from * std::pow(to / from, std::log10(k / 10.0))) << turn;
	}
}

/* If other nodes made the count begin again, twins would take several ranks. */
TEST(PackedTwins, AWalkCountsThemAcrossOtherNodes)
{
	constexpr uint32_t kNodes = 400, kStep = 8;
	for (uint32_t seed = 1; seed <= 5; seed++) {
		Mirror mirror(Metric::kL2, 100, kNodes, 16, seed);
		for (uint32_t node = kStep; node < kNodes; node += kStep) {
			mirror.writer.remove(node);
			mirror.writer.reuse_removed();
			mirror.writer.add(node, mirror.source(node).header(), mirror.value(mirror.vectors[0]));
			mirror.writer.link(node, mirror.source(node));
		}
		MirrorSearch search(mirror, mirror.draw());
		ASSERT_EQ(search.settle({kNodes, 0.2f, kNodes, kNodes}), WalkEnd::kSettled);
		const auto is_first = [](const Measured &node) { return node.node % kStep == 0 && node.twins == 0; };
		EXPECT_LE(std::ranges::count_if(search.walk.measured(), is_first), 2) << "seed " << seed;
		EXPECT_GE(std::ranges::max(search.walk.measured(), {}, &Measured::twins).twins, kNodes / kStep - 3);
	}
}

/* A query is scaled to that length, and its estimates err much more at a wrong one. */
TEST(PackedWriter, TheTypicalLengthIsThatOfThePresentVectors)
{
	constexpr uint32_t kNodes = 100;
	Mirror mirror(Metric::kInnerProduct, 100, kNodes, 4, 1);
	for (int round = 0; round < 500; round++) {
		const uint32_t node = mirror.random() % kNodes;
		const float factor = std::array{0.0f, 1.0f, 1.0f, 1000.0f}[round < 50 ? mirror.random() % 4 : 1];
		mirror.vectors[node] = mirror.draw();
		for (float &element : mirror.vectors[node])
			element *= factor;
		mirror.writer.remove(node);
		mirror.writer.reuse_removed();
		mirror.writer.add(node, mirror.source(node).header(), mirror.value(mirror.vectors[node]));
		double sum = 0;
		for (const std::vector<float> &vector : mirror.vectors)
			sum += std::sqrt(std::inner_product(vector.begin(), vector.end(), vector.begin(), 0.0));
		ASSERT_NEAR(mirror.state.typical_length / (sum / kNodes), 1, 0.001) << "round " << round;
	}
}

TEST(PackedCodes, EstimatesOfCentredVectorsHaveNoBiasAndTheExpectedError)
{
	for (const auto &[dims, distortion] :
		 {std::pair(64u, 0.108), {192, 0.108}, {384, 0.365}, {768, 0.755}, {1536, 0.755}}) {
		Mirror mirror(Metric::kL2, dims, 200, 4, dims);
		const Graph &graph = mirror.graph;
		double sum = 0, squares = 0;
		for (uint32_t record = 1; record <= 200; record++) {
			const MirrorSearch search(mirror, mirror.draw());
			const Query &query = search.query;
			Head &head = graph.head(record);
			float estimate = 0;
			walk_kernels().estimate(query.weights, {graph.codes, graph.stride, &record, 1, 1}, &estimate);
			const float score =
				query.score(head, walk_kernels().product(graph.vector(head), query.integers, dims, &head));
			const double error = (estimate - score) /
								 (2 * distortion * std::sqrt(double{head.norm_squared} * query.norm_squared / dims));
			sum += error;
			squares += error * error;
		}
		EXPECT_NEAR(sum / 200, 0, 0.25) << dims;
		EXPECT_NEAR(std::sqrt(squares / 200), 1, 0.25) << dims;
	}
}

TEST_P(PackedMetric, ALeanGraphHasItsCallerMeasureFewNodes)
{
	struct Caller {
		Mirror mirror;
		std::vector<float> vector;
		std::set<uint32_t> asked;
	} caller = {Mirror(GetParam(), 256, 600, 24, 1, true), {}, {}};
	const auto distance = [](void *state, uint32_t node, uint32_t) {
		auto &own = *static_cast<Caller *>(state);
		EXPECT_TRUE(own.asked.insert(node).second);
		return own.mirror.exact(own.vector, node);
	};
	const auto peek = [](void *state, uint32_t node) {
		auto &own = *static_cast<Caller *>(state);
		return own.mirror.exact(own.vector, node);
	};
	size_t hits = 0, asked = 0;
	for (int i = 0; i < 30; i++) {
		caller.vector = caller.mirror.draw();
		caller.asked.clear();
		MallocArena memory;
		Query query{};
		Walk walk;
		ASSERT_TRUE(caller.mirror.prepare(memory.arena(), caller.vector, &query));
		ASSERT_TRUE(walk.begin(memory.arena(), caller.mirror.graph, &query, {distance, peek, &caller}));
		ASSERT_EQ(settle_fully(walk, caller.mirror.graph, kUsualRule), WalkEnd::kSettled);
		const std::vector<uint32_t> order = caller.mirror.order(caller.vector);
		hits += std::count_if(order.begin(), order.begin() + 10, [&](uint32_t n) { return caller.asked.count(n); });
		asked += caller.asked.size();
	}
	EXPECT_GE(hits, 295u);
	EXPECT_LT(asked, 30 * 100u);
}

INSTANTIATE_TEST_SUITE_P(Metrics, PackedMetric, testing::Values(Metric::kL2, Metric::kCosine, Metric::kInnerProduct));

TEST(PackedWalk, KeepsToItsFloorAndCeiling)
{
	Mirror mirror(Metric::kL2, 64, 600, 16, 1);
	MirrorSearch floor(mirror, mirror.draw()), ceiling(mirror, mirror.draw()), all(mirror, mirror.draw());
	ASSERT_EQ(floor.settle({1, 0, 150, 400}), WalkEnd::kSettled);
	EXPECT_NEAR(floor.walk.expanded(), 151, 1);
	ASSERT_EQ(ceiling.settle({10, 100, 0, 80}), WalkEnd::kSettled);
	EXPECT_NEAR(ceiling.walk.expanded(), 81, 1);
	ASSERT_EQ(all.settle({1000, 0, 0, 1000}), WalkEnd::kSettled);
	EXPECT_EQ(measured_nodes(all.walk).size(), 600u);
}

TEST(PackedWalk, FindsTheNearestInAClusterThatCodesCannotResolve)
{
	Mirror mirror(Metric::kL2, 512, 600, 16, 1);
	const auto shifted = [](std::vector<float> vector) {
		for (float &element : vector)
			element += 1.5f;
		return vector;
	};
	for (uint32_t node = 0; node < 600; node++) {
		mirror.vectors[node] = shifted(mirror.vectors[node]);
		mirror.writer.remove(node);
		mirror.writer.reuse_removed();
		mirror.writer.add(node, mirror.source(node).header(), mirror.value(mirror.vectors[node]));
		mirror.writer.link(node, mirror.source(node));
	}
	size_t hits = 0;
	for (int i = 0; i < 30; i++) {
		const std::vector<float> vector = shifted(mirror.draw());
		const std::vector<uint32_t> order = mirror.order(vector);
		MirrorSearch search(mirror, vector);
		ASSERT_EQ(search.settle(kUsualRule), WalkEnd::kSettled);
		const std::set<uint32_t> found = measured_nodes(search.walk);
		hits += std::count_if(order.begin(), order.begin() + 10, [&](uint32_t n) { return found.count(n); });
	}
	EXPECT_GE(hits, 294u);
}

TEST(PackedWalk, RefusesWhatInt8CannotTellApart)
{
	Mirror mirror(Metric::kL2, 64, 100, 16, 1);
	EXPECT_FALSE(MirrorSearch(mirror, std::vector<float>(64, 1e30f)).begun);
	for (uint32_t node = 0; node < 100; node++) {
		for (float &element : mirror.vectors[node])
			element += 1000;
		mirror.writer.remove(node);
		mirror.writer.reuse_removed();
		mirror.writer.add(node, mirror.source(node).header(), mirror.value(mirror.vectors[node]));
		mirror.writer.link(node, mirror.source(node));
	}
	EXPECT_EQ(MirrorSearch(mirror, mirror.vectors[3]).settle(kUsualRule), WalkEnd::kTooCoarse);
}

TEST(PackedWalk, PassesThroughDeletedNodesAndStopsAtARecordUnderChange)
{
	Mirror mirror(Metric::kL2, 64, 200, 16, 1);
	for (uint32_t node = 0; node < 190; node++) {
		hnsw::NodeHeader deleted = {};
		deleted.state = NodeState::kDeleted;
		set_rows(mirror.graph, node, deleted);
	}
	MirrorSearch search(mirror, mirror.draw());
	ASSERT_EQ(search.settle(kUsualRule), WalkEnd::kSettled);
	EXPECT_EQ(measured_nodes(search.walk), (std::set<uint32_t>{190, 191, 192, 193, 194, 195, 196, 197, 198, 199}));
	mirror.graph.head(mirror.graph.record_of(195)).sequence++;
	EXPECT_EQ(MirrorSearch(mirror, mirror.draw()).settle(kUsualRule), WalkEnd::kBroken);
}

/* Gives a node another vector and another row, as VACUUM and a merge would. */
void replace_node(Mirror &mirror, uint32_t node, uint32_t row)
{
	mirror.vectors[node] = mirror.draw();
	mirror.record(node).header().rows[0] = Mirror::row(row);
	mirror.writer.remove(node);
	ASSERT_LT(mirror.writer.next_record(), mirror.graph.shape.records);
	mirror.writer.add(node, mirror.source(node).header(), mirror.value(mirror.vectors[node]));
	for (uint32_t other = 0; other < mirror.vectors.size(); other++)
		mirror.writer.link(other, mirror.source(other));
	mirror.writer.reuse_removed();
}

TEST(PackedWriter, FollowsChangesAndUsesRecordsAgain)
{
	Mirror mirror(Metric::kInnerProduct, 64, 60, 40, 2);
	for (uint32_t round = 0; round < 300; round++) {
		const uint32_t node = 1 + mirror.random() % 59;
		mirror.record(node).ids()[mirror.random() % 40] = round % 2 == 0 ? hnsw::kNoNode : mirror.random() % 60;
		replace_node(mirror, node, 100 + round);
		for (uint32_t other = 0; other < 60; other++)
			ASSERT_STREQ(mirror.writer.difference(other, mirror.source(other), mirror.value(mirror.vectors[other])),
						 nullptr);
	}
	EXPECT_EQ(mirror.state.highest, 61u);
	EXPECT_EQ(std::count(mirror.graph.row_table(), mirror.graph.row_table() + mirror.graph.shape.row_slots(), 0),
			  mirror.graph.shape.row_slots() - 60);
}

/* A standby can read a page whose edge leads to a node that its copy gets only later. */
TEST(PackedWriter, KeepsAnEdgeUntilItsReplacementHasARecord)
{
	Mirror mirror(Metric::kL2, 64, 20, 8, 2);
	const Graph &graph = mirror.graph;
	const auto target = [&](uint32_t slot) { return Graph::targets(graph.head(graph.record_of(1)))[slot]; };
	uint32_t *ids = mirror.record(1).ids();
	const uint32_t old = ids[0], late = ids[7];
	mirror.writer.remove(late);
	ids[0] = late;
	ids[7] = hnsw::kNoNode;
	mirror.writer.link(1, mirror.source(1), Writer::Unknown::kKeep);
	EXPECT_EQ(target(0), graph.record_of(old));
	EXPECT_EQ(target(7), kNoRecord) << "an edge without a replacement goes";
	mirror.writer.link(1, mirror.source(1), Writer::Unknown::kFree);
	EXPECT_EQ(target(0), kNoRecord);
	mirror.writer.add(late, mirror.source(late).header(), mirror.value(mirror.vectors[late]));
	mirror.writer.link(1, mirror.source(1), Writer::Unknown::kKeep);
	EXPECT_STREQ(mirror.writer.difference(1, mirror.source(1), mirror.value(mirror.vectors[1])), nullptr);
}

TEST(PackedWriter, NamesEachKindOfDifference)
{
	Mirror mirror(Metric::kL2, 64, 20, 8, 2);
	const auto difference = [&](uint32_t node) {
		return mirror.writer.difference(node, mirror.source(node), mirror.value(mirror.vectors[node]));
	};
	mirror.vectors[1][0] += 1;
	mirror.record(2).header().rows[0].offset++;
	mirror.record(3).ids()[4] = hnsw::kNoNode;
	(&mirror.graph.code(mirror.graph.record_of(4)))[1] = {};
	EXPECT_STREQ(difference(1), "another vector");
	EXPECT_STREQ(difference(2), "other rows");
	EXPECT_STREQ(difference(3), "other edges");
	EXPECT_STREQ(difference(4), "another vector");
	mirror.writer.remove(5);
	EXPECT_STREQ(difference(5), "no record");
}

/* Nodes swap between two vectors, and the row tells which. A torn record would pair a row with a wrong score. */
TEST(PackedWriter, ReadersBesideItSeeWholeRecords)
{
	constexpr uint32_t kNodes = 12;
	Mirror mirror(Metric::kL2, 768, kNodes, 8, 4);
	std::vector<std::vector<float>> by_row = mirror.vectors;
	for (uint32_t node = 0; node < kNodes; node++)
		by_row.push_back(mirror.draw());
	const std::vector<float> vector = mirror.draw();
	std::atomic<uint32_t> changes = 0;
	std::jthread writer([&](const std::stop_token &stop) {
		for (uint32_t turn = 0; !stop.stop_requested(); turn++, changes++) {
			const uint32_t node = 1 + turn % (kNodes - 1), row = node + turn / (kNodes - 1) % 2 * kNodes;
			mirror.record(node).header().rows[0] = Mirror::row(row);
			mirror.writer.remove(node);
			mirror.writer.reuse_removed();
			mirror.writer.add(node, mirror.source(node).header(), mirror.value(by_row[row]));
			mirror.writer.link(node, mirror.source(node));
		}
	});
	for (uint32_t settled = 0; settled < 500 || changes < 5000;) {
		MirrorSearch search(mirror, vector);
		settled += search.settle(kUsualRule) == WalkEnd::kSettled;
		for (const Measured &node : search.walk.measured()) {
			const uint32_t row = node.row.block_low * 7 + node.row.offset - 1;
			ASSERT_EQ(row % kNodes, node.node);
			const float exact = mirror.distance(mirror.value(vector), mirror.value(by_row[row]));
			ASSERT_NEAR(node.score, exact, 0.01 * exact);
		}
	}
}

TEST(PackedWriter, SurvivesMemoryThatTurnsIntoZeros)
{
	Mirror mirror(Metric::kL2, 64, 50, 8, 5);
	MirrorSearch search(mirror, mirror.draw());
	mirror.writer.remove(7);
	mirror.writer.reuse_removed();
	std::ranges::fill(mirror.lines, Head{});
	replace_node(mirror, 7, 100);
	EXPECT_EQ(search.settle(kUsualRule), WalkEnd::kBroken);
}

} /* namespace */
} /* namespace vecext::packed */
