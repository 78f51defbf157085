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
	thread_.post([this, owner, job = std::move(job)] { run(owner, job); });
}

void IndexWorker::cancel(const void *owner)
{
	const std::lock_guard lock(mutex_);
	if (connection_ && running_ == owner)
		connection_->interrupt();
}

void IndexWorker::set_running(const void *owner, Connection *connection)
{
	const std::lock_guard lock(mutex_);
	running_ = owner;
	connection_ = connection;
}

void IndexWorker::run(const void *owner, const Job &job)
{
	for (;;) {
		try {
			Connection connection(conninfo_, kNoDeadline, &stopping_);
			connection.configure_for_long_work("vecextd index builds");
			const std::shared_ptr<void> at_end(nullptr, [this](void *) { set_running(nullptr, nullptr); });
			set_running(owner, &connection);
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

} /* namespace vecext::collection */
