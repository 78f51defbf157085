/*
 * shared_buffers_test.cpp: how many buffers the embedded server gets.
 */
#include <gtest/gtest.h>

#include "postgres/data_directory.h"

namespace vecext::postgres {
namespace {

uint64_t buffers_for(uint64_t memory_mb, uint64_t table_mb, uint64_t chosen_mb = 0)
{
	ServerSettings settings;
	settings.memory_bytes = memory_mb << 20;
	settings.table_bytes = table_mb << 20;
	settings.shared_buffers_mb = chosen_mb;
	return shared_buffer_megabytes(settings);
}

TEST(SharedBuffers, FollowTheDataUpToAQuarterOfTheMemory)
{
	EXPECT_EQ(buffers_for(32'000, 0), 1000U);
	EXPECT_EQ(buffers_for(32'000, 6000), 6000U);
	EXPECT_EQ(buffers_for(32'000, 100'000), 8000U);
}

TEST(SharedBuffers, HaveAFloorOnSmallMachines)
{
	EXPECT_EQ(buffers_for(4000, 0), 512U);
	EXPECT_EQ(buffers_for(1000, 0), 250U);
	EXPECT_EQ(buffers_for(100, 0), 64U);
}

TEST(SharedBuffers, ObeyTheSetting)
{
	EXPECT_EQ(buffers_for(1000, 0, 800), 800U);
}

} /* namespace */
} /* namespace vecext::postgres */
