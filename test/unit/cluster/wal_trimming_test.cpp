/*
 * wal_trimming_test.cpp: when a checkpoint is asked to remove the write-ahead log.
 */
#include <gtest/gtest.h>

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
