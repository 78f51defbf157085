/*
 * seats_test.cpp: who sits on which core, and that updates step aside for searches.
 */
#include <gtest/gtest.h>
#include <sched.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <thread>

#include "postgres/precedence.h"
#include "base/scheduling/seats.h"
#include "postgres/sql_error.h"

namespace vecext::scheduling {
namespace {

using postgres::ConnectionLost, model::kNoDeadline, postgres::Parameters, postgres::TypeOids, postgres::Pool,
	postgres::PoolSettings, postgres::Precedence;
using std::chrono::hours, std::chrono::microseconds, std::chrono::milliseconds, std::chrono::seconds;

const Seats::Time kStart = Seats::Time() + hours(1);

/* Those that the process or thread may run on. */
std::vector<int> cores_of(pid_t id)
{
	cpu_set_t set;
	CPU_ZERO(&set);
	std::vector<int> cores;
	if (sched_getaffinity(id, sizeof(set), &set) == 0)
		for (int core = 0; core < CPU_SETSIZE; core++)
			if (CPU_ISSET(static_cast<size_t>(core), &set))
				cores.push_back(core);
	return cores;
}

TEST(Seats, ThreadsOfAPhysicalCoreAreSideBySide)
{
	const std::filesystem::path folder = testing::TempDir() + "siblings_" + std::to_string(getpid());
	const auto describe = [&](int core, const char *siblings) {
		const auto topology = folder / ("cpu" + std::to_string(core)) / "topology";
		std::filesystem::create_directories(topology);
		std::ofstream(topology / "thread_siblings_list") << siblings << '\n';
	};
	for (const int core : {0, 2})
		describe(core, "0,2");
	for (const int core : {1, 3})
		describe(core, "1,3");
	EXPECT_EQ(siblings_together({0, 1, 2, 3}, folder), (std::vector<int>{0, 2, 1, 3}));
	EXPECT_EQ(siblings_together({1, 2, 3, 4}, folder), (std::vector<int>{2, 1, 3, 4})); /* 4 is not described */
	std::filesystem::remove_all(folder);
}

TEST(Seats, ThereAreNoneWithoutCores)
{
	Seats seats({});
	EXPECT_EQ(seats.size(), 0u);
	EXPECT_FALSE(seats.take(kStart));
}

TEST(Seats, EachIsTakenOnceAndGivenBack)
{
	Seats seats({1000, 1001}); /* no thread is there */
	const auto first = seats.take(kStart), second = seats.take(kStart);
	ASSERT_TRUE(first && second);
	EXPECT_NE(seats.core_of(*first), seats.core_of(*second));
	EXPECT_FALSE(seats.take(kStart));
	seats.give_back(*first);
	const auto third = seats.take(kStart);
	ASSERT_TRUE(third);
	EXPECT_EQ(seats.core_of(*third), seats.core_of(*first));
}

TEST(Seats, OneThatIsHeldForLongIsTakenOver)
{
	Seats seats({1000});
	const auto slow = seats.take(kStart);
	ASSERT_TRUE(slow);
	const Seats::Time overdue = seats.next_overdue();
	EXPECT_GT(overdue, kStart);
	EXPECT_FALSE(seats.take(overdue - microseconds(1)));
	const auto next = seats.take(overdue);
	ASSERT_TRUE(next);
	EXPECT_FALSE(seats.is_held(*slow));
	EXPECT_TRUE(seats.is_held(*next));
	seats.give_back(*slow); /* has nothing to give back any more */
	EXPECT_FALSE(seats.take(overdue));
	seats.give_back(*next);
	EXPECT_TRUE(seats.take(overdue));
}

TEST(Seats, TheCallersCoreGoesBeforeOthersUnlessTheFirstHalfIsPreferred)
{
	const std::vector<int> cores = usable_cores();
	if (cores.size() < 2)
		GTEST_SKIP() << "one core";
	keep_on(0, {cores.back()});
	Seats seats(cores);
	const auto here = seats.take(kStart);
	ASSERT_TRUE(here);
	EXPECT_EQ(seats.core_of(*here), cores.back());
	seats.give_back(*here);
	seats.prefer_first_half(true);
	const auto elsewhere = seats.take(kStart);
	ASSERT_TRUE(elsewhere);
	EXPECT_LT(seats.core_of(*elsewhere), cores[cores.size() / 2]);
	keep_on(0, cores);
}

TEST(Seats, AThreadSitsAndStandsUp)
{
	const std::vector<int> cores = usable_cores();
	ASSERT_FALSE(cores.empty());
	Seats seats(cores);
	const auto seat = seats.take(kStart);
	ASSERT_TRUE(seat);
	const std::vector<int> before = seats.sit(*seat);
	EXPECT_EQ(cores_of(0), std::vector<int>{seats.core_of(*seat)});
	Seats::stand_up(before);
	EXPECT_EQ(cores_of(0), cores);
}

TEST(Seats, AreClosedWhereManyTakeLong)
{
	Seats seats({1000});
	Seats::Time now = kStart;
	for (int i = 0; i < 100 && !seats.are_closed(now); i++, now += milliseconds(10))
		EXPECT_TRUE(seats.take(now));
	EXPECT_TRUE(seats.are_closed(now));
	EXPECT_FALSE(seats.are_closed(now + hours(1)));
}

TEST(Seats, FewThatTakeLongCloseNone)
{
	Seats seats({1000, 1001});
	Seats::Time now = kStart;
	ASSERT_TRUE(seats.take(now));
	for (int i = 0; i < 1000; i++, now += milliseconds(1)) {
		const auto seat = seats.take(now);
		ASSERT_TRUE(seat);
		seats.give_back(*seat);
		seats.free_overdue(now);
		EXPECT_FALSE(seats.are_closed(now));
	}
}

/* A process that does nothing, named like one of PostgreSQL's, until the end of the scope. */
class Sleeper {
public:
	Sleeper() : pid_(fork())
	{
		if (pid_ != 0)
			return;
		execlp("sleep", "postgres: sleeper", "600", nullptr);
		_exit(1);
	}
	~Sleeper()
	{
		kill(pid_, SIGKILL);
		waitpid(pid_, nullptr, 0);
	}
	pid_t pid() const { return pid_; }

private:
	pid_t pid_;
};

TEST(Seats, ABackendFollowsTheSeatAndIsFreeOnceItIsTakenOver)
{
	const std::vector<int> cores = usable_cores();
	const Sleeper backend;
	Seats seats(cores);
	const auto seat = seats.take(kStart);
	ASSERT_TRUE(seat);
	seats.bring(*seat, backend.pid(), false);
	EXPECT_EQ(cores_of(backend.pid()), std::vector<int>{seats.core_of(*seat)});
	for (size_t i = 1; i < cores.size(); i++)
		EXPECT_TRUE(seats.take(kStart + i * microseconds(1)));
	EXPECT_TRUE(seats.take(kStart + hours(1)));
	EXPECT_EQ(cores_of(backend.pid()), cores);
	seats.bring(*seat, backend.pid(), false); /* too late */
	EXPECT_EQ(cores_of(backend.pid()), cores);
}

TEST(Seats, ABackendThatCannotBeMovedIsNotBrought)
{
	pid_t gone;
	{
		const Sleeper backend;
		gone = backend.pid();
	}
	Seats seats(usable_cores());
	const auto seat = seats.take(kStart);
	ASSERT_TRUE(seat);
	EXPECT_FALSE(seats.bring(*seat, gone, false));
	EXPECT_TRUE(seats.is_held(*seat));
}

TEST(Seats, ABackendIsFreeAfterAWhileThoughNobodyWantsItsSeat)
{
	const std::vector<int> cores = usable_cores();
	const Sleeper backend;
	Seats seats(cores);
	const auto seat = seats.take(kStart);
	ASSERT_TRUE(seat);
	seats.bring(*seat, backend.pid(), false);
	seats.free_overdue(kStart + milliseconds(1));
	EXPECT_TRUE(seats.is_held(*seat));
	seats.free_overdue(kStart + hours(1));
	EXPECT_FALSE(seats.is_held(*seat));
	EXPECT_EQ(cores_of(backend.pid()), cores);
}

template <class Condition> bool comes_true(const Condition &condition)
{
	for (const auto end = std::chrono::steady_clock::now() + seconds(20); std::chrono::steady_clock::now() < end;) {
		if (condition())
			return true;
		std::this_thread::sleep_for(milliseconds(5));
	}
	return false;
}

TEST(Precedence, TheServersProcessesStepAsideWhileSearchesGoOn)
{
	const std::vector<int> cores = usable_cores();
	if (cores.size() < 2)
		GTEST_SKIP() << "one core";
	const std::vector<int> second_half(cores.begin() + static_cast<ptrdiff_t>(cores.size() / 2), cores.end());
	PoolSettings settings;
	settings.conninfo = "host=/nowhere";
	settings.patience = milliseconds(0);
	const auto pool = std::make_shared<Pool>(settings);
	const auto search = [&] {
		EXPECT_THROW(pool->execute(kNoDeadline, "SELECT 1", Parameters(TypeOids{})), ConnectionLost);
	};
	const Sleeper process;
	const Precedence precedence(pool, cores, getpid);
	EXPECT_TRUE(comes_true([&] {
		search();
		return cores_of(process.pid()) == second_half;
	}));
	EXPECT_TRUE(comes_true([&] {
		search(); /* the last may be long ago on a busy machine */
		const Precedence::StepAside aside(precedence);
		return cores_of(0) == second_half;
	}));
	EXPECT_EQ(cores_of(0), cores);
	EXPECT_TRUE(comes_true([&] { return cores_of(process.pid()) == cores; }));
	const Precedence::StepAside alone(precedence);
	EXPECT_EQ(cores_of(0), cores);
}

} /* namespace */
} /* namespace vecext::scheduling */
