/*
 * failures_test.cpp: what the log says about exceptions in background threads.
 */
#include "logging/failures.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>
#include <stdexcept>
#include <thread>

#include "base/scheduling/periodic_task.h"
#include "logging/log.h"

namespace vecext::logging {
namespace {

/* A death test reads stderr, and the log goes to stdout. */
void run_in_logged_thread(void (*work)())
{
	dup2(STDERR_FILENO, STDOUT_FILENO);
	set_up({});
	explain_termination();
	std::thread(work).join();
	_exit(0);
}

[[noreturn]] void fail_with_reason()
{
	throw std::range_error("the reason");
}

void fail_in_chore()
{
	Chore chore("sweeping");
	chore.attempt(fail_with_reason);
	chore.attempt(fail_with_reason);
	chore.attempt([] { throw 7; });
}

void fail_in_tasks()
{
	constexpr std::chrono::minutes patience{1};
	scheduling::PeriodicTask expected, unexpected, stopped;
	expected.start({"voting", patience, Failures::kExpected}, fail_with_reason);
	unexpected.start({"sweeping", patience}, fail_with_reason);
	stopped.start({"resting", {}}, [&] {
		stopped.sleep(patience);
		fail_with_reason();
	});
	expected.wake_and_wait(patience);
	unexpected.wake_and_wait(patience);
	unexpected.wake_and_wait(patience);
}

TEST(ThreadFailures, AnEscapedExceptionIsLoggedBeforeTheEnd)
{
	GTEST_FLAG_SET(death_test_style, "threadsafe");
	EXPECT_EXIT(run_in_logged_thread(fail_with_reason), testing::KilledBySignal(SIGABRT),
				"ends because thread [0-9]+ failed: the reason .std::range_error.");
}

TEST(ThreadFailures, AChoreLogsFailuresAndGoesOn)
{
	GTEST_FLAG_SET(death_test_style, "threadsafe");
	EXPECT_EXIT(run_in_logged_thread(fail_in_chore), testing::ExitedWithCode(0),
				"again: the reason[^\n]*\n[^\n]*sweeping failed[^\n]*of type int");
}

TEST(ThreadFailures, ATaskWarnsOnceAndOnlyOfUnexpectedFailures)
{
	GTEST_FLAG_SET(death_test_style, "threadsafe");
	EXPECT_EXIT(run_in_logged_thread(fail_in_tasks), testing::ExitedWithCode(0),
				"^[^`]*task `sweeping` failed[^`]*the reason[^`]*$");
}

} /* namespace */
} /* namespace vecext::logging */
