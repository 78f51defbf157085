/*
 * reservations_test.cpp: who waits for the points of a COMMIT at a shard's leader.
 */
#include "replication/reservations.h"

#include <gtest/gtest.h>

#include <thread>

#include "shard/wire/shard_wire.h"

namespace vecext::replication {

namespace {

constexpr model::Deadline kWithoutWaiting{model::Deadline::Time()};
constexpr std::chrono::hours kLongLease{1};

shard::ShardAddress reserved_shard(model::ShardId id = 0)
{
	return {1, "c", id};
}

shard::Reservation claim_of(uint64_t commit, uint64_t point)
{
	return {shard::Reservation::kTake, commit, {model::PointId(point)}};
}

model::DeletePoints deletion_by(uint64_t commit, uint64_t point)
{
	return {{{model::PointId(point)}, std::nullopt, true}, std::nullopt, nullptr, commit};
}

model::DeletePoints deletion_of_all()
{
	return {{{}, model::Filter(), false}, std::nullopt};
}

TEST(Reservations, HoldUpOnlyOtherWritersOfTheirPoints)
{
	Reservations line(kLongLease);
	ASSERT_TRUE(line.take(reserved_shard(), claim_of(7, 1), kWithoutWaiting));
	EXPECT_FALSE(line.take(reserved_shard(), claim_of(8, 1), kWithoutWaiting));
	EXPECT_FALSE(line.admit(reserved_shard(), deletion_by(0, 1), kWithoutWaiting));
	EXPECT_FALSE(line.admit(reserved_shard(), deletion_of_all(), kWithoutWaiting));
	EXPECT_TRUE(line.admit(reserved_shard(), deletion_by(7, 1), kWithoutWaiting));
	EXPECT_TRUE(line.admit(reserved_shard(), deletion_by(0, 2), kWithoutWaiting));
	EXPECT_TRUE(line.admit(reserved_shard(1), deletion_of_all(), kWithoutWaiting));
	line.release(reserved_shard(), 7);
	EXPECT_TRUE(line.take(reserved_shard(), claim_of(8, 1), kWithoutWaiting));
}

TEST(Reservations, WaitForRunningUpdates)
{
	Reservations line(kLongLease);
	auto running = line.admit(reserved_shard(), deletion_by(0, 1), kWithoutWaiting);
	EXPECT_TRUE(line.admit(reserved_shard(), deletion_by(0, 1), kWithoutWaiting));
	EXPECT_FALSE(line.take(reserved_shard(), claim_of(7, 1), kWithoutWaiting));
	running.reset();
	EXPECT_TRUE(line.take(reserved_shard(), claim_of(7, 1), kWithoutWaiting));
}

TEST(Reservations, OnlyAHolderPassesAWaitingUpdate)
{
	Reservations line(kLongLease);
	ASSERT_TRUE(line.take(reserved_shard(), claim_of(7, 1), kWithoutWaiting));
	const std::jthread waiting(
		[&] { EXPECT_TRUE(line.admit(reserved_shard(), deletion_of_all(), model::kNoDeadline)); });
	for (; line.take(reserved_shard(), claim_of(8, 2), kWithoutWaiting); std::this_thread::yield())
		line.release(reserved_shard(), 8);
	EXPECT_TRUE(line.take(reserved_shard(), claim_of(7, 2), kWithoutWaiting));
	line.release(reserved_shard(), 7);
}

TEST(Reservations, AreLostOnlyIfExpiredAndInTheWay)
{
	Reservations line(std::chrono::milliseconds(0));
	EXPECT_FALSE(line.renew(reserved_shard(), 7));
	ASSERT_TRUE(line.take(reserved_shard(), claim_of(7, 1), kWithoutWaiting));
	EXPECT_TRUE(line.admit(reserved_shard(), deletion_by(0, 2), kWithoutWaiting));
	EXPECT_TRUE(line.renew(reserved_shard(), 7));
	EXPECT_TRUE(line.admit(reserved_shard(), deletion_by(0, 1), kWithoutWaiting));
	EXPECT_TRUE(line.take(reserved_shard(), claim_of(7, 3), kWithoutWaiting));
	EXPECT_FALSE(line.renew(reserved_shard(), 7));
}

TEST(Reservations, SerialOnesExcludeEachOtherAlsoFromAnotherPeer)
{
	const auto serial = [](uint64_t commit) {
		const std::string call = shard::encode_reservation_call({}, {shard::Reservation::kTake, commit, {}, true});
		return shard::decode_update_call(call).reservation.value_or(shard::Reservation());
	};
	Reservations line(kLongLease);
	ASSERT_TRUE(line.take(reserved_shard(), serial(7), kWithoutWaiting));
	EXPECT_FALSE(line.take(reserved_shard(), serial(8), kWithoutWaiting));
	EXPECT_TRUE(line.take(reserved_shard(), claim_of(8, 1), kWithoutWaiting));
}

} /* namespace */

} /* namespace vecext::replication */
