/*
 * index_worker.cpp: see index_worker.h.
 */
#include "collection/index_worker.h"

#include "postgres/sql_error.h"

namespace vecext::collection {

using model::kNoDeadline;
using postgres::Connection;

namespace {

constexpr auto kRetryPause = std::chrono::seconds(1);

} /* namespace */

IndexWorker::IndexWorker(std::string conninfo)
	: conninfo_(std::move(conninfo)), thread_({.limit = 1, .keeps_one = true})
{
}

void IndexWorker::stop()
{
	thread_.close();
	const std::lock_guard lock(mutex_);
	stopping_ = true;
	changed_.notify_all();
}

void IndexWorker::submit(const void *owner, Job job)
{
	thread_.post([this, owner, job = std::move(job)] {
		set_running(owner);
		run(job);
		set_running(nullptr);
	});
}

void IndexWorker::cancel(const void *owner)
{
	const std::lock_guard lock(mutex_);
	if (running_ == owner)
		cancel_statement();
}

void IndexWorker::set_running(const void *owner)
{
	const std::lock_guard lock(mutex_);
	running_ = owner;
}

void IndexWorker::run(const Job &job)
{
	for (;;) {
		try {
			Connection connection(conninfo_, kNoDeadline, &stopping_);
			connection.configure({{"application_name", "vecextd index builds"}});
			{
				const std::lock_guard lock(mutex_);
				cancel_pooled_ = connection.is_pooled() ? connection.canceller() : nullptr;
			}
			job(connection);
			return;
		} catch (const postgres::ConnectionLost &) {
			std::unique_lock lock(mutex_);
			if (changed_.wait_for(lock, kRetryPause, [this] { return stopping_.load(); }))
				return;
		} catch (const std::exception &) {
			return;
		}
	}
}

/* From a connection of its own; without a server there is nothing to cancel. Behind a pooler,
 * a session that we have found may serve another client a moment later. */
void IndexWorker::cancel_statement()
{
	if (cancel_pooled_)
		return cancel_pooled_();
	try {
		Connection connection(conninfo_, std::chrono::steady_clock::now() + kRetryPause);
		connection.command("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE application_name = "
						   "'vecextd index builds' AND datname = current_database() AND usename = current_user");
	} catch (const std::exception &) {
	}
}

} /* namespace vecext::collection */
