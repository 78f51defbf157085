/*
 * retries_test.cpp: when waits and repeated attempts end.
 */
#include "base/scheduling/retries.h"

#include <gtest/gtest.h>

#include "postgres/retry_on_lock.h"

namespace vecext::scheduling {
namespace {

class Retrying : public testing::Test {
protected:
	static constexpr std::chrono::milliseconds kShort{1};
	static constexpr std::chrono::hours kEndless{1};

	static model::Deadline after(std::chrono::milliseconds time) { return std::chrono::steady_clock::now() + time; }

	/* An attempt that throws so many times. */
	auto failing(const char *sqlstate, int times)
	{
		return [=, this] {
			if (++attempts <= times)
				throw postgres::SqlError(sqlstate, "refused");
		};
	}

	int attempts = 0;
};

TEST_F(Retrying, CountsPausesSinceTheLastProgress)
{
	Retries retries(model::kNoDeadline, {kShort, kShort, 1});
	EXPECT_TRUE(retries.pause());
	EXPECT_FALSE(retries.pause());
	retries.note_progress();
	EXPECT_TRUE(retries.pause());
}

TEST_F(Retrying, BeginsNoPauseThatOutlastsTheDeadline)
{
	EXPECT_FALSE(Retries(after(kEndless), every(kShort)).pause(2 * kEndless));
}

TEST_F(Retrying, EndsWhenNobodyWaits)
{
	const std::atomic<bool> gone = true;
	EXPECT_FALSE(Retries(model::kNoDeadline, every(kEndless), &gone).pause());
	EXPECT_FALSE(pause_for(kEndless, {model::Deadline::Time::max(), &gone}));
}

TEST_F(Retrying, LooksALastTimeAtTheDeadline)
{
	const model::Deadline deadline = after(20 * kShort);
	const auto is_over = [&] { return deadline.is_over(); };
	EXPECT_TRUE(wait_until(deadline, is_over, every(kEndless)));
	EXPECT_FALSE(wait_until(deadline, [] { return false; }));
}

TEST_F(Retrying, RepeatsOnlyLockFailures)
{
	EXPECT_TRUE(postgres::retry_on_lock(model::kNoDeadline, failing(postgres::kLockNotAvailable, 1)));
	EXPECT_TRUE(postgres::retry_on_lock(model::kNoDeadline, failing(postgres::kDeadlockDetected, 3)));
	EXPECT_THROW((void)postgres::retry_on_lock(model::kNoDeadline, failing(postgres::kUndefinedTable, 5)),
				 postgres::SqlError);
	EXPECT_EQ(attempts, 5);
}

TEST_F(Retrying, AttemptsNothingAfterTheDeadline)
{
	EXPECT_FALSE(postgres::retry_on_lock(after(kShort), failing(postgres::kLockNotAvailable, 1), every(kEndless)));
	EXPECT_EQ(attempts, 1);
}

} /* namespace */
} /* namespace vecext::scheduling */
