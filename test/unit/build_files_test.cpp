/*
 * build_files_test.cpp: a graph larger than its limit of memory is built in files and is
 * as good as one in memory.
 */
#include <sys/resource.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>

#include "built_graph.h"

namespace vecext::test {
namespace {

int open_file()
{
	std::FILE *file = std::tmpfile();
	const int descriptor = dup(fileno(file));
	std::fclose(file);
	return descriptor;
}

/* Returns the number of files that it took. */
int add_with_files(GraphBuilder &builder, const Values &values)
{
	int files = 0;
	for (size_t i = 0; i < values.size(); i++)
		for (bool fits = false;;) {
			EXPECT_TRUE(builder.add(row_number(i), values[i], &fits).is_ok());
			if (fits || files == 20)
				break;
			EXPECT_TRUE(builder.move_to_file(open_file(), {}).is_ok());
			files++;
		}
	return files;
}

BuildOptions options_for_files(Metric metric, int code_bits)
{
	BuildOptions options = options_for(metric, ElementType::kFloat32, 32, code_bits);
	options.memory_limit = 1 << 20;
	return options;
}

TEST(BuildFiles, GraphIsAsGoodAsInMemory)
{
	const Values values = clustered_values(ElementType::kFloat32, 32, 8000, 1);
	const Values queries = clustered_values(ElementType::kFloat32, 32, 50, 999);
	for (Metric metric : {Metric::kL2, Metric::kInnerProduct, Metric::kCosine}) {
		SCOPED_TRACE(static_cast<int>(metric));
		const BuildOptions options = options_for_files(metric, 2);
		GraphBuilder builder;
		ASSERT_TRUE(builder.init(options).is_ok());
		EXPECT_GE(add_with_files(builder, values), 1);
		EXPECT_GT(builder.bytes_in_files(), 4 * options.memory_limit);
		EXPECT_LT(builder.memory_used(), 2 * options.memory_limit);
		link_all(builder);
		check_graph(builder);
		EXPECT_EQ(builder.node_count(), values.size());
		Searcher searcher(builder, options);
		EXPECT_GE(searcher.recall(queries, 64, 10), 0.95);
	}
}

TEST(BuildFiles, ValuesApartMoveToo)
{
	BuildOptions options = options_for_files(Metric::kL2, 0);
	options.value_bytes = 0;
	const Values values = clustered_values(ElementType::kFloat32, 32, 8000, 1);
	GraphBuilder builder;
	ASSERT_TRUE(builder.init(options).is_ok());
	EXPECT_GE(add_with_files(builder, values), 2);
	link_all(builder);
	check_graph(builder);
	for (uint32_t id : {0u, 4000u, 7999u})
		EXPECT_EQ(memcmp(builder.value(id).data, values[id].data, 32 * sizeof(float)), 0);
}

struct Asked {
	int looks = 0, interrupts = 0;
};

bool every_third(void *asked)
{
	return ++static_cast<Asked *>(asked)->looks % 3 == 0;
}

bool go_on(void *asked)
{
	++static_cast<Asked *>(asked)->interrupts;
	return false;
}

TEST(BuildFiles, GoesOnAfterInterrupts)
{
	const BuildOptions options = options_for_files(Metric::kL2, 1);
	const Values values = clustered_values(ElementType::kFloat32, 32, 8000, 1);
	GraphBuilder builder;
	ASSERT_TRUE(builder.init(options).is_ok());
	add_with_files(builder, values);
	std::atomic<uint64_t> progress{0};
	Asked asked;
	ASSERT_TRUE(builder.link_pending({every_third, go_on, &asked}, &progress).is_ok());
	EXPECT_GT(asked.interrupts, 1);
	EXPECT_EQ(progress.load(), values.size());
	check_graph(builder);
}

struct Looks {
	int count = 0, last; /* from which on there is something to do */
	bool ended = false;  /* by that */
};

bool is_last(void *looks)
{
	return ++static_cast<Looks *>(looks)->count >= static_cast<Looks *>(looks)->last;
}

bool end_work(void *looks)
{
	return static_cast<Looks *>(looks)->ended = true;
}

TEST(BuildFiles, InterruptsEndEachStep)
{
	const BuildOptions options = options_for_files(Metric::kL2, 1);
	const Values values = clustered_values(ElementType::kFloat32, 32, 8000, 1);
	std::vector<uint32_t> order(values.size());
	/* 1 to 7: finding the centre; then the steps of the batch build. A thread that finds all
	 * work taken, as on a busy machine, does not look. */
	for (int last : {0, 1, 8, 9, 10, 11, 12}) {
		SCOPED_TRACE(last);
		GraphBuilder builder;
		ASSERT_TRUE(builder.init(options).is_ok());
		add_with_files(builder, values);
		Looks looks = {0, last, false};
		const Interrupts interrupts = {is_last, end_work, &looks};
		if (last > 0) {
			const ErrorKind kind = builder.link_pending(interrupts, nullptr).kind();
			EXPECT_EQ(kind, looks.ended ? ErrorKind::kCancelled : ErrorKind::kOk);
			EXPECT_TRUE(looks.ended || last > 8);
			continue;
		}
		link_all(builder);
		looks = {0, 1, false};
		EXPECT_EQ(builder.page_order(interrupts, order.data()).kind(), ErrorKind::kCancelled);
	}
	GraphBuilder builder;
	ASSERT_TRUE(builder.init(options).is_ok());
	bool fits = true;
	for (size_t i = 0; fits; i++)
		ASSERT_TRUE(builder.add(row_number(i), values[i], &fits).is_ok());
	Looks looks = {0, 1, false};
	EXPECT_EQ(builder.move_to_file(open_file(), {is_last, end_work, &looks}).kind(), ErrorKind::kCancelled);
}

/* With m = 2 half of the points are on level 1, a quarter on level 2, an eighth on level 3:
 * what is left in memory is higher up than for other graphs. */
TEST(BuildFiles, UpperLevelsMoveToo)
{
	BuildOptions options = options_for(Metric::kL2, ElementType::kFloat32, 256, 1);
	options.m = 2;
	options.ef_construction = 8; /* recall is not tested here, and a wide beam is slow on 15 levels */
	options.memory_limit = 11 << 20;
	const Values values = clustered_values(ElementType::kFloat32, 256, 30000, 1);
	GraphBuilder builder;
	ASSERT_TRUE(builder.init(options).is_ok());
	EXPECT_GE(add_with_files(builder, values), 4);
	link_all(builder);
	check_graph(builder);
	EXPECT_EQ(builder.node_count(), values.size());
}

TEST(BuildFiles, SaysThatTheDiskIsFull)
{
	rlimit before;
	ASSERT_EQ(getrlimit(RLIMIT_FSIZE, &before), 0);
	const rlimit small = {2 << 20, before.rlim_max};
	const auto handler = std::signal(SIGXFSZ, SIG_IGN);
	const BuildOptions options = options_for_files(Metric::kL2, 1);
	const Values values = clustered_values(ElementType::kFloat32, 32, 20000, 1);
	GraphBuilder builder;
	ASSERT_TRUE(builder.init(options).is_ok());
	setrlimit(RLIMIT_FSIZE, &small);
	Status status;
	for (size_t i = 0; i < values.size() && status.is_ok(); i++) {
		bool fits = false;
		status = builder.add(row_number(i), values[i], &fits);
		if (status.is_ok() && !fits)
			status = builder.move_to_file(open_file(), {});
	}
	setrlimit(RLIMIT_FSIZE, &before);
	std::signal(SIGXFSZ, handler);
	EXPECT_EQ(status.kind(), ErrorKind::kDiskFull) << status.message();
}

} /* namespace */
} /* namespace vecext::test */
