/*
 * session_line.h: sessions that one thread hands to others, oldest first. Any thread may use it.
 */
#pragma once

#include <sys/eventfd.h>

#include <atomic>
#include <deque>
#include <mutex>

#include "api/http/port.h"

namespace vecext::api::http {

class Session;

class SessionLine {
public:
	/* It is readable while the line has a session. */
	int descriptor() const { return event_.get(); }

	bool has_sessions() const { return has_sessions_; }

	void push(Session *session)
	{
		const std::lock_guard lock(mutex_);
		sessions_.push_back(session);
		if (!has_sessions_.exchange(true))
			wake(event_);
	}

	/* Null if the line is empty. */
	Session *pop()
	{
		if (!has_sessions_)
			return nullptr;
		const std::lock_guard lock(mutex_);
		if (sessions_.empty())
			return nullptr;
		Session *first = sessions_.front();
		sessions_.pop_front();
		if (sessions_.empty()) {
			eventfd_t ignored = 0;
			eventfd_read(event_.get(), &ignored);
			has_sessions_ = false;
		}
		return first;
	}

private:
	const Descriptor event_ = checked(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK), "eventfd");
	std::mutex mutex_;
	std::deque<Session *> sessions_;
	std::atomic<bool> has_sessions_ = false; /* spares most requests the lock */
};

} /* namespace vecext::api::http */
