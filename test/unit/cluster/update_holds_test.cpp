/*
 * update_holds_test.cpp: a backup's hold delays updates, and never beyond its time.
 */
#include "replication/update_holds.h"

#include <gtest/gtest.h>

#include <future>

namespace vecext::replication {

TEST(UpdateHolds, LastUntilAllAreReleased)
{
	UpdateHolds holds;
	const auto until = std::chrono::steady_clock::now() + std::chrono::hours(1);
	std::shared_ptr<void> first = holds.hold(until), second = holds.hold(until);
	const std::future<void> update = std::async(std::launch::async, [&] { holds.pass(); });
	first.reset();
	EXPECT_EQ(update.wait_for(std::chrono::milliseconds(50)), std::future_status::timeout);
	second.reset();
	EXPECT_EQ(update.wait_for(std::chrono::minutes(1)), std::future_status::ready);
}

TEST(UpdateHolds, ExpireWithoutRelease)
{
	UpdateHolds holds;
	const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(30);
	const std::shared_ptr<void> forgotten = holds.hold(until);
	holds.pass();
	EXPECT_GE(std::chrono::steady_clock::now(), until);
}

} /* namespace vecext::replication */
