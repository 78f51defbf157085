/*
 * fixed_tables.h: keeps a collection's tables as they are while a snapshot reads them. Updates go on.
 */
#pragma once

#include "collection/collection.h"

namespace vecext::collection {

/* A change waits for its end, but a drop, or a change in a cluster, sets `stop`. It stays in one thread.
 * A thread that needs several takes them in the order of the names. */
class FixedTables {
public:
	/* Waits for a running change and for other snapshots. Throws if `stop` is set first. The collection outlives it. */
	FixedTables(Collection &collection, std::atomic<bool> &stop);
	~FixedTables() { collection_.exchange_snapshot_stop(nullptr); }

	FixedTables(const FixedTables &) = delete;
	FixedTables &operator=(const FixedTables &) = delete;

	const StoredCollection &stored() const { return state_->stored; }

	/* Call it once, after a failure. Throws the reason if this collection has set `stop`. */
	void explain_stop();

private:
	Collection &collection_;
	scheduling::TableTurns::Turn turn_;
	StatePtr state_;
};

} /* namespace vecext::collection */
