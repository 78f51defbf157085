/*
 * build_room.h: background index builds on a disk that may be too small for them.
 */
#pragma once

#include <exception>
#include <memory>
#include <string>

#include "postgres/connection.h"

namespace vecext::collection {

class Collection;

/* Throws kInsufficientStorage if the disk is full, or if the last build of `index` has just filled
 * it. What that build has left is dropped first. */
void require_room_for_build(postgres::Connection &connection, const std::string &index);

/* If `failure` is a lack of space, the collection's missing indexes are built when there is more. */
void retry_with_more_room(const std::exception &failure, const std::weak_ptr<Collection> &collection);

} /* namespace vecext::collection */
