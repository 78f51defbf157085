/*
 * session_line.h: sessions that one thread hands to others, oldest first. Any thread may use it.
 */
#pragma once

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
			event_.raise();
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
			event_.clear();
			has_sessions_ = false;
		}
		return first;
	}

private:
	const Signal event_;
	std::mutex mutex_;
	std::deque<Session *> sessions_;
	std::atomic<bool> has_sessions_ = false; /* spares most requests the lock */
};

} /* namespace vecext::api::http */
