/*
 * write_gate.h: enforces the write lock on this node.
 *
 * Only the doors of the APIs ask it, once for each request. So a request is refused whole or not at
 * all, and repairs, transfers and migrations go on. Safe to use from many threads.
 */
#pragma once

#include <atomic>
#include <mutex>
#include <optional>

#include "model/write_lock.h"

namespace vecext::collection {

class WriteGate {
public:
	std::optional<model::WriteLock> lock() const;
	void set_lock(const std::optional<model::WriteLock> &lock); /* logs a change; stores nothing */

	/* Throws kStorageLocked with the lock's message. */
	void require_open() const;

private:
	std::atomic<bool> is_locked_ = false; /* spares updates the mutex */
	mutable std::mutex mutex_;
	std::optional<model::WriteLock> lock_;
};

} /* namespace vecext::collection */
