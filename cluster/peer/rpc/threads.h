/*
 * threads.h: threads that come and go, and are all waited for at the end.
 */
#pragma once

#include <atomic>
#include <functional>
#include <list>
#include <mutex>
#include <thread>

namespace vecext::rpc {

class Threads {
public:
	~Threads() { join(); }

	/* `work` must not throw. Throws std::system_error when the system has no thread left. */
	void start(std::function<void()> work)
	{
		std::list<Entry> fresh(1);
		const std::lock_guard lock(mutex_);
		entries_.remove_if([](const Entry &entry) { return entry.done.load(); });
		fresh.front().thread = std::jthread([work = std::move(work), done = &fresh.front().done] {
			work();
			*done = true;
		});
		entries_.splice(entries_.end(), fresh);
	}

	/* Also waits for the threads that these start meanwhile. */
	void join()
	{
		for (;;) {
			std::list<Entry> joined; /* after the lock is released */
			const std::lock_guard lock(mutex_);
			if (entries_.empty())
				return;
			joined.swap(entries_);
		}
	}

private:
	struct Entry {
		std::atomic<bool> done{false};
		std::jthread thread;
	};

	std::mutex mutex_;
	std::list<Entry> entries_;
};

} /* namespace vecext::rpc */
