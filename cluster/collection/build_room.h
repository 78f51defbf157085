/*
 * build_room.h: background index builds on a disk that may be too small for them.
 */
#pragma once

#include <string>

#include "postgres/connection.h"

namespace vecext::collection {

/* Throws kInsufficientStorage if the disk is full, or if the last build of `index` has just filled
 * it. What that build has left is dropped first. */
void require_room_for_build(postgres::Connection &connection, const std::string &index);

/* The same before another attempt at a build that leaves nothing behind. */
void require_no_recent_shortage();

} /* namespace vecext::collection */
