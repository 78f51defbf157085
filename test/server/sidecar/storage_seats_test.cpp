/*
 * storage_seats_test.cpp: which backend serves a search on which core.
 */
#include <thread>

#include "storage_fixture.h"

namespace vecext {
namespace {

TEST(PoolSeats, ACoreGetsItsBackendBackAfterASlowStatement)
{
	const std::vector<int> cores = scheduling::usable_cores();
	if (cores.size() < 2)
		GTEST_SKIP() << "needs two cores";
	postgres::PoolSettings settings;
	settings.cores = {cores[0], cores[1]};
	postgres::Pool pool(settings);
	const auto backend_on = [&](int core, bool is_slow = false) {
		scheduling::keep_on(0, {core});
		return pool.run(model::kNoDeadline, [&](postgres::Connection &connection) {
			if (is_slow) {
				std::this_thread::sleep_for(2 * scheduling::SlowTurns::kLong);
				pool.free_overdue_seats();
			}
			return connection.backend();
		});
	};

	const pid_t first = backend_on(cores[0]), second = backend_on(cores[1], true);
	EXPECT_NE(first, second);
	for (int round = 0; round < 2; round++) {
		EXPECT_EQ(backend_on(cores[0]), first);
		EXPECT_EQ(backend_on(cores[1]), second);
	}
	scheduling::keep_on(0, cores);
}

} /* namespace */
} /* namespace vecext */
