/*
 * index_worker.h: a thread that builds indexes beside everything else, one after
 * the other, over a connection of its own.
 */
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>

#include "base/scheduling/thread_pool.h"
#include "postgres/connection.h"

namespace vecext::collection {

class IndexWorker {
public:
	explicit IndexWorker(std::string conninfo);
	~IndexWorker() { stop(); } /* not from a job; waits for the thread */

	/* A job reports its errors itself; one that throws is dropped. A job that loses
	 * its connection is run again. */
	using Job = std::function<void(postgres::Connection &)>;
	void submit(const void *owner, Job job);

	/* Cancels the statement that runs if it is of a job of this owner. See Connection::interrupt(). */
	void cancel(const void *owner);

	/* For good: cancels the statement that runs; jobs that wait are dropped. */
	void stop();

	/* Whether it ends: what a job then fails with is no fault of its own. */
	bool is_stopping() const { return stopping_; }

private:
	void set_running(const void *owner, postgres::Connection *connection);
	void run(const void *owner, const Job &job);

	std::string conninfo_;
	std::mutex mutex_;
	std::condition_variable changed_;
	const void *running_ = nullptr;              /* whose job runs */
	postgres::Connection *connection_ = nullptr; /* of that job */
	std::atomic<bool> stopping_ = false;         /* changed under mutex_ */
	scheduling::ThreadPool thread_;              /* last: it uses the others */
};

} /* namespace vecext::collection */
