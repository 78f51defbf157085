/*
 * held_points.h: keeps an update from missing a point that an SQL transaction deletes and inserts again.
 *
 * Under READ COMMITTED, a statement skips the deleted row and cannot see the new one. So an update that may_miss_points()
 * runs under REPEATABLE READ, which fails instead. But it also fails at any other concurrent change, and could do so for
 * ever. So its second attempt locks the points first, and then writes under READ COMMITTED.
 */
#pragma once

#include "shard/sql/update_statement.h"

namespace vecext::shard {

/* An INSERT's ON CONFLICT finds the newest row. But an upsert skips the points that are unchanged in its snapshot, and a
 * transaction could change one of them while the upsert waits for another. */
bool may_miss_points(const model::UpdateOperation &operation);

class HeldPoints {
public:
	/* It may use the target's pool, so the caller has no connection yet. */
	HeldPoints(const UpdateTarget &target, const model::UpdateOperation &operation);

	/* Within a transaction at READ COMMITTED: locks each point that the operation selects all through this call. */
	void lock(postgres::Connection &connection) const;

private:
	std::string select_, is_gone_;
	postgres::Statement first_;
};

} /* namespace vecext::shard */
