/*
 * hosts.h: tries the hosts of a connection string, and each address of a host, one at a time.
 *
 * libpq's non-blocking calls ignore connect_timeout, so they never get past a silent address. Here, each address
 * has a time limit. The process also remembers which ones were silent, and tries those last. So even callers with
 * less time than that limit find the working server after a few calls. Safe to use from many threads.
 */
#pragma once

#include <functional>
#include <string>

#include "model/deadline.h"

namespace vecext::postgres {

/* Connects to the one address in `conninfo`, or throws ConnectionLost. */
using ConnectToAddress = std::function<void(const std::string &conninfo, model::Deadline deadline)>;

/* Returns after the first success. Otherwise it throws ConnectionLost with the reasons of all attempts. */
void try_hosts(const std::string &conninfo, model::Deadline deadline, const ConnectToAddress &connect);

} /* namespace vecext::postgres */
