/*
 * wal_files_test.cpp: when a checkpoint is asked to remove the write-ahead log, and that this frees its space.
 */
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "postgres/wal_files.h"

namespace vecext::postgres {
namespace {

struct WatchedLog {
	uint64_t table_mb = 0, wal_mb = 0;
	WalTrimming trimming{};
	WalTrimming::Time now{};

	/* They remove nothing, as with a replication slot. */
	int checkpoints_in_a_minute(uint64_t mb_per_second)
	{
		int checkpoints = 0;
		for (int second = 0; second < 60; second++) {
			now += std::chrono::seconds(1);
			wal_mb += mb_per_second;
			if (trimming.is_due(now, wal_mb << 20, [this] { return table_mb << 20; })) {
				trimming.note_checkpoint();
				checkpoints++;
			}
		}
		return checkpoints;
	}
};

TEST(WalFiles, EmptiesOnlySegmentsThatHaveNoNameLeft)
{
	namespace fs = std::filesystem;
	const fs::path data = testing::TempDir() + "vecext-wal-" + std::to_string(getpid());
	const auto segment = [&](int number) { return data / "pg_wal" / (std::string(23, '0') + std::to_string(number)); };
	fs::create_directories(data / "pg_wal");
	std::vector<std::ofstream> sessions;
	for (int number = 0; number < 4; number++)
		sessions.emplace_back(segment(number)) << "records" << std::flush;
	WalFiles wal(data);
	wal.empty_removed_segments();

	fs::rename(segment(1), segment(9)); /* recycled */
	fs::create_hard_link(segment(2), data / "archived");
	fs::remove(segment(2));
	fs::remove(segment(3));
	wal.empty_removed_segments();
	std::vector<std::streamoff> sizes(sessions.size());
	std::ranges::transform(sessions, sizes.begin(), [](auto &file) { return file.seekp(0, std::ios::end).tellp(); });
	EXPECT_EQ(sizes, (std::vector<std::streamoff>{7, 7, 7, 0}));
	fs::remove_all(data);
}

TEST(WalTrimming, AsksOnceAfterEachLoad)
{
	WatchedLog log;
	EXPECT_EQ(log.checkpoints_in_a_minute(10), 0);
	EXPECT_EQ(log.checkpoints_in_a_minute(0), 1);
	log.wal_mb = 0;
	EXPECT_EQ(log.checkpoints_in_a_minute(2), 0);
	EXPECT_EQ(log.checkpoints_in_a_minute(0), 1);
}

TEST(WalTrimming, LeavesALogThatIsShortForItsTables)
{
	EXPECT_EQ((WatchedLog{.table_mb = 0, .wal_mb = 64}.checkpoints_in_a_minute(0)), 0);
	WatchedLog log{.table_mb = 8000, .wal_mb = 900};
	for (int minute = 0; minute < 5; minute++)
		EXPECT_EQ(log.checkpoints_in_a_minute(0), 0);
	log.wal_mb = 1100;
	for (int minute = 0; minute < 3; minute++)
		EXPECT_EQ(log.checkpoints_in_a_minute(0), minute == 2 ? 1 : 0);
}

} /* namespace */
} /* namespace vecext::postgres */
