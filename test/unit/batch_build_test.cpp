/* batch_build_test.cpp: the leaves equal a plain computation, and awkward data gives a good graph. */
#include <numeric>

#include "built_graph.h"
#include "core/batch/cells.h"

namespace vecext::test {
namespace {

using batch::NearRow;

/* Rows of equal magnitudes would overflow sums of 16 bits. Repeated rows tie. */
void set_awkward_rows(const batch::RoundedRows &rows, uint32_t count)
{
	std::mt19937 random(rows.dims());
	std::vector<float> values(rows.dims());
	for (uint32_t row = 0; row < count; row++) {
		for (float &value : values) {
			const auto any = static_cast<float>(random() % 2001) - 1000;
			const float kinds[] = {any, any * any * any / 1e6F, 700, -700, 0, std::copysign(500.0F, any), value};
			value = kinds[row % std::size(kinds)];
		}
		rows.set(row, values.data());
	}
}

std::vector<NearRow> earlier_by_distance(const batch::RoundedRows &rows, uint32_t guest)
{
	std::vector<NearRow> all;
	for (uint32_t row = 0; row < guest; row++) {
		const auto product = static_cast<float>(std::inner_product(rows[row], rows[row] + rows.dims(), rows[guest], 0));
		/* volatile keeps the compiler from fusing the last two steps. */
		const volatile float twice = product * rows.tail(row).unit * (2 * rows.tail(guest).unit);
		all.push_back({rows.tail(row).bias[0] + rows.tail(guest).bias[0] - twice, row});
	}
	std::ranges::sort(all, batch::is_nearer);
	return all;
}

void expect_exact_leaves(uint32_t dims, uint32_t k)
{
	constexpr uint32_t kRows = 401;
	MappedBytes block;
	ASSERT_TRUE(block.reserve(1 << 22) && block.grow_to(1 << 22));
	batch::Workspace workspace(block);
	const batch::RoundedRows rows(workspace, kRows, dims);
	set_awkward_rows(rows, kRows);
	Team team(1, {});
	batch::SearchTeam searches = {team, {{team, 0, workspace}}, kRows};
	const batch::Cells cells(searches, workspace, rows, kRows, 0, 20);
	std::vector<uint32_t> guests(kRows);
	std::iota(guests.begin(), guests.end(), 0);
	const auto lists = cells.nearest(searches.searches[0], rows, guests, {batch::kEuclidean, k, kRows, true});
	for (const uint32_t guest : guests) {
		const std::vector<NearRow> wanted = earlier_by_distance(rows, guest);
		const std::span<NearRow> found = batch::filled_part(lists.subspan(size_t{guest} * k, k));
		ASSERT_EQ(found.size(), std::min(guest, k));
		std::vector<float> measured(found.size());
		rows.measure(guest, batch::kEuclidean, found, measured.data());
		for (size_t i = 0; i < found.size(); i++)
			ASSERT_EQ(std::tie(found[i].row, found[i].distance, measured[i]),
					  std::tie(wanted[i].row, wanted[i].distance, wanted[i].distance))
				<< "guest " << guest << ", place " << i;
	}
}

TEST(BatchBuild, LeavesAreExactInAllSets)
{
	const InstructionSet before = kernels().set;
	for (const InstructionSet set : kInstructionSets)
		if (select_kernels(set)) {
			SCOPED_TRACE(kernels().name);
			expect_exact_leaves(64, 1);
			expect_exact_leaves(192, 96);
			expect_exact_leaves(768, 7);
		}
	select_kernels(before);
}

constexpr uint32_t kBatchDims = 48, kClusteredRows = 6000;

/* With ef_construction = 32, more than 4,096 rows get cells. */
BuildOptions batch_options(Metric metric)
{
	BuildOptions options = options_for(metric, ElementType::kFloat32, kBatchDims, 4);
	options.ef_construction = 32;
	return options;
}

TEST(BatchBuild, GraphDependsOnNeitherThreadsNorMemory)
{
	GraphBuilder builders[2];
	BuildOptions options = batch_options(Metric::kL2);
	options.threads = 1;
	for (GraphBuilder &builder : builders) {
		ASSERT_TRUE(builder.init(options).is_ok());
		add_all(builder, clustered_values(ElementType::kFloat32, kBatchDims, kClusteredRows, 1));
		link_all(builder);
		options.threads = 5;
		options.memory_limit = 16 << 20;
	}
	for (uint32_t id = 0; id < kClusteredRows; id++)
		ASSERT_EQ(memcmp(builders[0].record(0, id).bytes, builders[1].record(0, id).bytes,
						 builders[0].layout(0).record_bytes),
				  0);
}

/* change(row, dimension, element) alters clustered values. The last rows are the queries. */
template <class Change> double recall_of_changed(Metric metric, Change change)
{
	const Values plain = clustered_values(ElementType::kFloat32, kBatchDims, kClusteredRows + 50, 1);
	Values values(ElementType::kFloat32, kBatchDims), queries = values;
	for (uint32_t row = 0; row < plain.size(); row++) {
		float changed[kBatchDims];
		for (uint32_t d = 0; d < kBatchDims; d++)
			changed[d] = change(row, d, static_cast<const float *>(plain[row].data)[d]);
		(row < kClusteredRows ? values : queries).add(changed, sizeof changed);
	}
	BuildOptions options = batch_options(metric);
	options.edge_codes = false;
	options.threads = 1;
	GraphBuilder builder;
	EXPECT_TRUE(builder.init(options).is_ok());
	add_all(builder, values);
	link_all(builder);
	check_graph(builder);
	options.code_bits = 0;
	return Searcher(builder, options).recall(queries, 64, 10);
}

TEST(BatchBuild, SeparatedAndTightClusters)
{
	for (const float apart : {100.0F, 1e5F})
		EXPECT_GE(recall_of_changed(Metric::kL2,
									[&](uint32_t row, uint32_t d, float x) { return row % 12 == d ? x + apart : x; }),
				  0.95)
			<< apart;
}

/* The centre is then far from all other rows, so they round alike and crowd one cell. */
TEST(BatchBuild, OneHugeOutlier)
{
	EXPECT_GE(recall_of_changed(Metric::kL2, [](uint32_t row, uint32_t, float x) { return row == 5 ? x * 1e14F : x; }),
			  0.95);
}

TEST(BatchBuild, UnequalLengths)
{
	const auto stretch = [](uint32_t row, uint32_t, float x) {
		return x * std::exp2(static_cast<float>(row % 97) / 24);
	};
	for (const Metric metric : {Metric::kL2, Metric::kInnerProduct, Metric::kCosine})
		EXPECT_GE(recall_of_changed(metric, stretch), 0.95) << static_cast<int>(metric);
}

/* Every second row has the value of row 0. Only rows that meet a chain raise its head. */
TEST(BatchBuild, AHeadHasTheHighestLevelOfItsTwins)
{
	constexpr uint32_t kRows = 3000;
	const Values plain = clustered_values(ElementType::kFloat32, kBatchDims, kRows, 1);
	const BuildOptions options = batch_options(Metric::kL2);
	Values values(ElementType::kFloat32, kBatchDims);
	int level = level_of_row(row_number(0), options.m);
	for (uint32_t row = 0; row < kRows; row++) {
		values.add(plain[row % 2 * row].data, kBatchDims * sizeof(float));
		if (row % 2 == 0 && row / 2 > kMaxRowsPerNode)
			level = std::max(level, level_of_row(row_number(row), options.m));
	}
	ASSERT_GE(level, 2);
	GraphBuilder builder;
	ASSERT_TRUE(builder.init(options).is_ok());
	add_all(builder, values);
	link_all(builder);
	check_graph(builder);
	EXPECT_EQ(builder.record(0, 0).header().top_level, level);
}

TEST(BatchBuild, PointsOnALine)
{
	EXPECT_GE(recall_of_changed(Metric::kL2, [](uint32_t, uint32_t d, float x) { return d == 0 ? x : 1; }), 0.95);
}

} /* namespace */
} /* namespace vecext::test */
