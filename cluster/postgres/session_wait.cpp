/*
 * session_wait.cpp: see session_wait.h.
 */
#include "postgres/session_wait.h"

#include <algorithm>
#include <mutex>
#include <vector>

namespace vecext::postgres {

namespace {

std::mutex waits_mutex;
std::vector<const SessionWait *> unclaimed_waits; /* oldest first */

} /* namespace */

SessionWait::SessionWait(std::string conninfo) : conninfo_(std::move(conninfo))
{
	const std::lock_guard lock(waits_mutex);
	unclaimed_waits.push_back(this);
}

SessionWait::~SessionWait()
{
	const std::lock_guard lock(waits_mutex);
	std::erase(unclaimed_waits, this);
}

bool SessionWait::claim_overdue(const std::string &conninfo)
{
	const std::lock_guard lock(waits_mutex);
	const auto oldest = std::ranges::find(unclaimed_waits, conninfo, &SessionWait::conninfo_);
	if (oldest == unclaimed_waits.end() || std::chrono::steady_clock::now() - (*oldest)->began_ < kOverdue)
		return false;
	unclaimed_waits.erase(oldest);
	return true;
}

} /* namespace vecext::postgres */
