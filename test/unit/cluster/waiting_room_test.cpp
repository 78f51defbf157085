/*
 * waiting_room_test.cpp: the bound on the bytes of waiting updates.
 */
#include <gtest/gtest.h>

#include "base/scheduling/update_turns.h"

namespace vecext::scheduling {

TEST(UpdatesRoom, TakesAnySizeUntilItIsFull)
{
	WaitingRoom room(10);
	WaitingRoom::Place small = room.enter(9), large = room.enter(1000);
	EXPECT_TRUE(small && large);
	EXPECT_FALSE(room.enter(1));
	large.reset();
	EXPECT_TRUE(room.enter(1)) << "a refused update keeps no bytes";
}

} /* namespace vecext::scheduling */
