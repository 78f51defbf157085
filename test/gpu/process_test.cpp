/* process_test.cpp: the shaders give the lists that leaves.h defines, and GpuProcess survives its program. */
#include <gtest/gtest.h>
#include <sys/wait.h>

#include <thread>

#include "hnsw/gpu_process.h"
#include "random_cells.h"

namespace vecext::batch {
namespace {

using hnsw::GpuProcess;
using Sizes = std::vector<uint32_t>;

constexpr LeafDevice::Waiting kIdly = {[](void *) {}, nullptr};

GpuProcess::Options on_device(const char *filter)
{
	return {"build/gpu/vecext-gpu", filter, "build/gpu-unit", 0, std::chrono::seconds(60)};
}

bool has_children()
{
	return waitpid(-1, nullptr, WNOHANG) >= 0;
}

class Gpu : public testing::Test {
protected:
	void load(const RandomCells &cells) { ASSERT_TRUE(process_.load(cells.panels(), kIdly)) << process_.failure(); }

	/* Compares the list of every `step`-th guest, bit by bit. */
	void expect_exact(const RandomCells &cells, const GuestBatch &batch, size_t step = 1)
	{
		std::vector<NearRow> lists(size_t{batch.count} * batch.k);
		ASSERT_TRUE(process_.nearest(batch, lists.data(), kIdly)) << process_.failure();
		for (size_t i = 0; i < batch.count; i += step) {
			Ranking found;
			for (const NearRow &near : std::span(lists).subspan(i * batch.k, batch.k))
				if (near.row != kNoRow)
					found.emplace_back(near.distance, near.row);
			std::ranges::sort(found);
			ASSERT_EQ(found, cells.nearest(batch, i)) << "guest " << i << ", k " << batch.k;
		}
	}

	GpuProcess process_{on_device(getenv("VECEXT_TEST_GPU") ? getenv("VECEXT_TEST_GPU") : "llvmpipe")};
	RandomCells uneven_{128, {0, 1, 15, 16, 0, 17, 63, 64, 65, 200, 0}};
};

TEST_F(Gpu, EmptyCellsPartialPanelsAndShortLists)
{
	load(uneven_);
	for (const uint32_t probes : {1, 4, 11})
		for (const uint32_t k : {1, 16, 96, 500}) {
			GuestBatch batch = uneven_.batch(37, probes, k);
			expect_exact(uneven_, batch);
			batch.measure = kEuclidean;
			batch.only_earlier = true;
			expect_exact(uneven_, batch);
		}
	GuestBatch nowhere = uneven_.batch(1, 1, 5);
	nowhere.cells = &kNoRow;
	expect_exact(uneven_, nowhere);
}

TEST_F(Gpu, TiesGoToLowerRows)
{
	for (const uint32_t distinct : {1, 7}) {
		RandomCells cells(64, {4096, 300, 5}, distinct);
		load(cells);
		expect_exact(cells, cells.batch(20, 2, 700));
	}
}

TEST_F(Gpu, MostDimensionsAndACellInTwoBuffers)
{
	Sizes sizes(515, 1);
	sizes.push_back(300); /* a buffer holds 523 panels */
	RandomCells cells(16000, sizes, 100);
	load(cells);
	expect_exact(cells, cells.batch(2, 516, 800));
	expect_exact(cells, cells.batch(270, 1, 3));
}

TEST_F(Gpu, MostProbesAndCandidatesInSeveralPasses)
{
	RandomCells cells(64, Sizes(1000, 128), 50000);
	load(cells);
	expect_exact(cells, cells.batch(67, 1000, 2000), 11);
	expect_exact(cells, cells.batch(300, 1, 2000));
}

TEST_F(Gpu, MoreTilesThanOneDispatchTakes)
{
	RandomCells cells(64, Sizes(100000, 1), 5000);
	load(cells);
	expect_exact(cells, cells.batch(120, 1000, 500));
}

TEST_F(Gpu, ThreadsTakeTurns)
{
	load(uneven_);
	GuestBatch batch = uneven_.batch(200, 5, 0);
	std::vector<std::jthread> threads;
	for (batch.k = 10; batch.k < 14; batch.k++)
		threads.emplace_back([this, batch] { expect_exact(uneven_, batch); });
}

TEST_F(Gpu, NoCallFollowsOneThatWasLeftHalfDone)
{
	load(uneven_);
	int looks = 3;
	const auto cancel = [](void *left) {
		if (--*static_cast<int *>(left) == 0)
			throw std::runtime_error("cancelled");
	};
	NearRow list[1];
	EXPECT_THROW(process_.nearest(uneven_.batch(1, 1, 1), list, {cancel, &looks}), std::runtime_error);
	EXPECT_FALSE(process_.nearest(uneven_.batch(1, 1, 1), list, kIdly));
	EXPECT_FALSE(has_children());
}

TEST_F(Gpu, CellsBeyondItsMemoryAreRefusedUnread)
{
	const std::vector<uint8_t> beginning(size_t{32} << 20);
	const uint32_t first_panel[] = {0, 1U << 26};
	EXPECT_FALSE(process_.load({16000, 1U << 30, 1, first_panel, beginning.data(), 256256}, kIdly));
	EXPECT_TRUE(process_.failure().starts_with("the build needs 16400466 MB, but the device has "))
		<< process_.failure();
}

TEST_F(Gpu, MemoryOfOtherProgramsDoesNotCount)
{
	setenv("LD_PRELOAD", "build/gpu-unit/libbusy_device.so", 1);
	EXPECT_FALSE(process_.load(uneven_.panels(), kIdly));
	unsetenv("LD_PRELOAD");
	EXPECT_TRUE(process_.failure().ends_with("but the device has 50 MB available")) << process_.failure();
}

TEST_F(Gpu, ADeviceWithTooFewBuffersIsRefused)
{
	setenv("LD_PRELOAD", "build/gpu-unit/libleast_device.so", 1);
	EXPECT_FALSE(process_.load(uneven_.panels(), kIdly));
	unsetenv("LD_PRELOAD");
	EXPECT_TRUE(process_.failure().ends_with("4 storage buffers, but 7 are needed")) << process_.failure();
}

TEST_F(Gpu, AStoppedProgramIsKilled)
{
	GpuProcess::Options options = on_device("stop at once");
	options.program = "test/gpu/faulty_helper.py";
	options.patience = std::chrono::seconds(1);
	GpuProcess process(options);
	EXPECT_FALSE(process.load(uneven_.panels(), kIdly));
	EXPECT_EQ(process.failure(), "it was silent for 1 s");
	EXPECT_FALSE(has_children());
}

TEST_F(Gpu, AMissingProgramIsNotWaitedFor)
{
	GpuProcess::Options options = on_device("auto");
	options.program = "build/gpu/absent";
	GpuProcess process(options);
	EXPECT_FALSE(process.load(uneven_.panels(), {[](void *) { FAIL() << "it waits"; }, nullptr}));
	EXPECT_EQ(process.failure(), "could not start \"build/gpu/absent\": No such file or directory");
}

} /* namespace */
} /* namespace vecext::batch */
