/*
 * write_gate.cpp: see write_gate.h.
 */
#include "collection/limits/write_gate.h"

#include <spdlog/spdlog.h>

#include "model/error.h"
#include "model/json_writer.h"

namespace vecext::collection {

namespace {

std::string message_of(const model::WriteLock &lock)
{
	return lock.message.value_or("Write operations are forbidden");
}

} /* namespace */

std::optional<model::WriteLock> WriteGate::lock() const
{
	const std::lock_guard guard(mutex_);
	return lock_;
}

void WriteGate::set_lock(const std::optional<model::WriteLock> &lock)
{
	const std::lock_guard guard(mutex_);
	if (lock == lock_)
		return;
	lock_ = lock;
	is_locked_ = lock.has_value();
	if (!lock) {
		spdlog::info("the write lock is lifted");
		return;
	}
	/* Quoted, because a line break would pass for another entry of the log. */
	spdlog::warn("the write lock is set, so requests that add data get 403: {}", model::json_string(message_of(*lock)));
}

void WriteGate::require_open() const
{
	if (!is_locked_)
		return;
	if (const std::optional<model::WriteLock> now = lock())
		throw model::Error(model::ErrorKind::kStorageLocked, message_of(*now));
}

} /* namespace vecext::collection */
