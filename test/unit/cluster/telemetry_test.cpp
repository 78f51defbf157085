/*
 * telemetry_test.cpp: request statistics, the text of metrics, log levels.
 */
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <thread>

#include "api/common/cluster_answers.h"
#include "logging/log.h"
#include "telemetry/process.h"
#include "telemetry/prometheus.h"
#include "telemetry/request_statistics.h"

namespace vecext::telemetry {
namespace {

using std::chrono::milliseconds;

TEST(RequestStatistics, CountsByStatus)
{
	RequestStatistics statistics;
	const RequestKind ok{"GET", "/a", 200}, missing{"GET", "/a", 404};
	statistics.record(ok, "", milliseconds(10));
	statistics.record(ok, "", milliseconds(30));
	statistics.record(missing, "", milliseconds(1));
	const auto kinds = statistics.snapshot(Api::kRest);
	ASSERT_EQ(kinds.size(), 2u);
	const Durations &durations = kinds.at(ok);
	EXPECT_EQ(durations.count, 2u);
	EXPECT_DOUBLE_EQ(durations.total, 0.04);
	EXPECT_DOUBLE_EQ(durations.least, 0.01);
	EXPECT_DOUBLE_EQ(durations.most, 0.03);
	EXPECT_EQ(kinds.at(missing).count, 1u);
}

TEST(RequestStatistics, PutsABoundIntoItsBucket)
{
	Durations durations;
	for (const double seconds : {0.0, 0.001, 0.0011, 50.0, 51.0})
		durations.add(seconds);
	EXPECT_EQ(durations.buckets.front(), 2u);
	EXPECT_EQ(durations.buckets[1], 1u);
	EXPECT_EQ(durations.buckets[kDurationBounds.size() - 1], 1u);
	EXPECT_EQ(durations.buckets.back(), 1u);
}

TEST(RequestStatistics, ReportsTheEndpointsThatMatter)
{
	EXPECT_TRUE(is_reported("/collections/{collection_name}/points"));
	EXPECT_TRUE(is_reported("/collections/{collection_name}/points/search/matrix/pairs"));
	EXPECT_TRUE(is_reported("/collections/{collection_name}/vectors/{vector_name}"));
	EXPECT_TRUE(is_reported("/qdrant.Points/ClearPayload"));
	EXPECT_TRUE(is_reported("/qdrant.Points/Upsert"));
	EXPECT_FALSE(is_reported("/qdrant.Points/"));
	EXPECT_FALSE(is_reported("/qdrant.Collections/Get"));
	EXPECT_FALSE(is_reported("/collections/{collection_name}"));
	EXPECT_FALSE(is_reported("/metrics"));
}

TEST(RequestStatistics, TellsCollectionsApartBySuccesses)
{
	RequestStatistics statistics;
	const RequestKind ok{"POST", "/collections/{collection_name}/points", 200};
	const RequestKind missing{"POST", "/collections/{collection_name}/points", 404};
	statistics.record(ok, "a", milliseconds(1));
	statistics.record(ok, "b", milliseconds(1));
	statistics.record(missing, "c", milliseconds(1));
	statistics.record(ok, "", milliseconds(1));
	EXPECT_EQ(statistics.snapshot(Api::kRest).at(ok).count, 3u);
	ASSERT_EQ(statistics.by_collection(Api::kRest).size(), 2u);
	EXPECT_EQ(statistics.by_collection(Api::kRest).at("a").at(ok).count, 1u);
	statistics.forget("a");
	statistics.forget("never seen");
	EXPECT_EQ(statistics.by_collection(Api::kRest).count("a"), 0u);
}

TEST(RequestStatistics, AddsUpAllThreadsWithinOneLimitOfCollections)
{
	RequestStatistics statistics;
	const RequestKind ok{"POST", "/collections/{collection_name}/points", 200};
	{
		std::vector<std::jthread> threads(20);
		for (size_t i = 0; i < threads.size(); i++)
			threads[i] = std::jthread([&, i] {
				for (size_t n = 0; n < 100; n++)
					statistics.record(ok, n == 0 ? "all" : std::to_string(100 * i + n), milliseconds(1 + i));
			});
	}
	EXPECT_EQ(statistics.snapshot(Api::kRest).at(ok).count, 2000u);
	const auto collections = statistics.by_collection(Api::kRest);
	EXPECT_EQ(collections.size(), kMaxCountedCollections);
	const Durations &all = collections.at("all").at(ok);
	EXPECT_EQ(all.count, 20u);
	EXPECT_DOUBLE_EQ(all.least, 0.001);
	EXPECT_DOUBLE_EQ(all.most, 0.02);
}

TEST(RequestStatistics, TellsTheApisApart)
{
	RequestStatistics statistics;
	const RequestKind rest{"POST", "/collections/{collection_name}/points", 200}, grpc{"", "/qdrant.Points/Get", 0};
	const RequestKind refused{"", "/qdrant.Points/Get", 5};
	statistics.record(rest, "a", milliseconds(1));
	statistics.record(grpc, "a", milliseconds(1));
	statistics.record(refused, "b", milliseconds(1));
	EXPECT_EQ(statistics.snapshot(Api::kRest).size(), 1u);
	EXPECT_EQ(statistics.snapshot(Api::kGrpc).size(), 2u);
	EXPECT_EQ(statistics.by_collection(Api::kGrpc).at("a").at(grpc).count, 1u);
	EXPECT_EQ(statistics.by_collection(Api::kGrpc).count("b"), 0u);
	statistics.forget("a");
	EXPECT_TRUE(statistics.by_collection(Api::kRest).empty());
}

TEST(RequestStatistics, BoundsTheNumberOfCollections)
{
	RequestStatistics statistics;
	const RequestKind ok{"POST", "/collections/{collection_name}/points", 200};
	for (size_t i = 0; i < kMaxCountedCollections + 5; i++)
		statistics.record(ok, std::to_string(i), milliseconds(1));
	EXPECT_EQ(statistics.by_collection(Api::kRest).size(), kMaxCountedCollections);
	EXPECT_EQ(statistics.snapshot(Api::kRest).at(ok).count, kMaxCountedCollections + 5);
}

TEST(Prometheus, WritesFamilies)
{
	Families families{gauges("points", "how many"), gauges("none", "has no values"), gauge("threads", "of us", 7)};
	add(families[0], 3, {{"id", "a\"\\\nb"}, {"x", ""}});
	add(families[0], 0.25);
	families.push_back(counter("big", "large", 1'000'000'000'000'000));
	EXPECT_EQ(prometheus_text(families, "p_"), "# HELP p_points how many\n# TYPE p_points gauge\n"
											   "p_points{id=\"a\\\"\\\\\\nb\",x=\"\"} 3\np_points 0.25\n"
											   "# HELP p_threads of us\n# TYPE p_threads gauge\np_threads 7\n"
											   "# HELP p_big large\n# TYPE p_big counter\np_big 1000000000000000\n");
}

TEST(Prometheus, WritesHistogramsWithBucketsThatCountAllBelow)
{
	Durations durations;
	for (const double seconds : {0.0005, 0.003, 100.0})
		durations.add(seconds);
	Families families{histograms("seconds", "durations")};
	add(families[0], durations, {{"status", "200"}});
	const std::string text = prometheus_text(families, "");
	for (const char *line :
		 {"seconds_count{status=\"200\"} 3\n", "seconds_bucket{status=\"200\",le=\"0.001\"} 1\n",
		  "seconds_bucket{status=\"200\",le=\"50\"} 2\n", "seconds_bucket{status=\"200\",le=\"+Inf\"} 3\n"})
		EXPECT_NE(text.find(line), std::string::npos) << line << text;
}

TEST(ReplicaMetrics, ListenersAndNewReplicasAreNotDead)
{
	using State = model::ReplicaState;
	model::Placement shards;
	shards[0].replicas = {{1, State::kActive}, {2, State::kInitializing}, {3, State::kListener}, {4, State::kRecovery}};
	shards[0].transfers[4].adds_replica = true;
	EXPECT_EQ(api::dead_replicas_of(shards), 0u);
	shards[1].replicas = {{1, State::kDead}, {2, State::kRecovery}, {3, State::kPartial}};
	shards[1].transfers[2].adds_replica = false;
	EXPECT_EQ(api::dead_replicas_of(shards), 3u);
}

TEST(Process, HasFigures)
{
	const ProcessFigures figures = process_figures();
	EXPECT_GE(figures.threads, 1u);
	EXPECT_GE(figures.open_fds, 3u);
	EXPECT_GE(figures.max_fds, figures.open_fds);
	EXPECT_GT(figures.open_mmaps, 1u);
	EXPECT_GT(memory_figures().resident, 100000u);
	EXPECT_GT(memory_limit_bytes(), 1u << 20);
	EXPECT_GT(disk_usage("/").total, 0u);
	EXPECT_EQ(disk_usage("/no/such/place").total, 0u);
}

/* Files of control groups, as a kernel would show them. */
class ControlGroupFiles : public testing::Test {
protected:
	~ControlGroupFiles() override { std::filesystem::remove_all(folder_); }

	void write(const std::string &file, const std::string &text) const
	{
		const std::filesystem::path path = folder_ / file;
		std::filesystem::create_directories(path.parent_path());
		std::ofstream(path) << text << '\n';
	}
	std::optional<unsigned> processors() const { return processor_limit(groups_); }
	uint64_t memory() const { return memory_limit_bytes(groups_); }

	const std::filesystem::path folder_ = testing::TempDir() + "cgroup_" + std::to_string(getpid());
	const ControlGroups groups_{folder_, folder_ / "membership"};
};

TEST_F(ControlGroupFiles, LimitAContainerThatSeesItsOwnAsTheRoot)
{
	EXPECT_FALSE(processors());
	write("cpu/cpu.cfs_period_us", "100000");
	EXPECT_FALSE(processors());
	write("cpu/cpu.cfs_quota_us", "-1");
	EXPECT_FALSE(processors());
	write("cpu/cpu.cfs_quota_us", "150000");
	EXPECT_EQ(processors(), 2u);
	write("membership", "4:memory:/docker/4711\n1:cpu,cpuacct:/docker/4711\n0::/");
	write("memory/memory.limit_in_bytes", "67108864");
	EXPECT_EQ(processors(), 2u);
	EXPECT_EQ(memory(), 64u << 20);
}

TEST_F(ControlGroupFiles, LimitAServiceByTheLeastOnTheWayUp)
{
	write("membership", "0::/system.slice/vecextd.service");
	const uint64_t machine = memory();
	write("cpu.max", "max 100000");
	write("system.slice/vecextd.service/cpu.max", "250000 100000");
	write("system.slice/vecextd.service/memory.max", "134217728");
	write("system.slice/other.service/memory.max", "1048576");
	EXPECT_EQ(processors(), 3u);
	EXPECT_EQ(memory(), 128u << 20);
	write("system.slice/cpu.max", "100000 100000");
	write("system.slice/memory.max", "67108864");
	EXPECT_EQ(processors(), 1u);
	EXPECT_EQ(memory(), 64u << 20);
	write("system.slice/memory.max", "max");
	write("system.slice/vecextd.service/memory.max", "max");
	EXPECT_EQ(memory(), machine);
	write("system.slice/memory.high", "33554432");
	EXPECT_EQ(memory(), 32u << 20);
}

TEST_F(ControlGroupFiles, LimitAServiceInHierarchiesOfTheirOwn)
{
	write("membership", "5:cpuset:/other\n4:memory:/system.slice/vecextd.service\n3:cpu,cpuacct:/system.slice\n0::/x");
	write("cpu/system.slice/cpu.cfs_quota_us", "400000");
	write("cpu/system.slice/cpu.cfs_period_us", "100000");
	write("cpu/other/cpu.cfs_quota_us", "100000");
	write("cpu/other/cpu.cfs_period_us", "100000");
	write("memory/memory.limit_in_bytes", "9223372036854771712");
	write("memory/system.slice/vecextd.service/memory.limit_in_bytes", "134217728");
	EXPECT_EQ(processors(), 4u);
	EXPECT_EQ(memory(), 128u << 20);
}

TEST(LogLevels, AreReadFromDirectives)
{
	std::vector<std::string> unknown;
	const logging::Levels levels = logging::parse_levels("warn,postgres=DEBUG,http=off", unknown);
	EXPECT_TRUE(unknown.empty());
	EXPECT_EQ(levels.of("vecextd"), spdlog::level::warn);
	EXPECT_EQ(levels.of("postgres"), spdlog::level::debug);
	EXPECT_EQ(levels.of("http"), spdlog::level::off);
	EXPECT_EQ(logging::parse_levels("", unknown).of("x"), spdlog::level::info);
	EXPECT_TRUE(unknown.empty());
	EXPECT_EQ(logging::parse_levels("loud,a=silent", unknown).of("a"), spdlog::level::info);
	EXPECT_EQ(unknown, (std::vector<std::string>{"loud", "a=silent"}));
}

} /* namespace */
} /* namespace vecext::telemetry */
