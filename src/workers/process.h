/*
 * process.h: how every background process of vecext is described, starts up and gets out of the way.
 */
#pragma once

#include "workers/budget.h"

extern "C" {
#include "postmaster/bgworker.h"
}

namespace vecext::workers {

/* A process that starts as soon as the server accepts connections, and is not restarted. `type` is its backend_type.
 * `function` gets the ticket as its argument. */
BackgroundWorker describe_process(const char *type, const char *function, Oid database, Ticket ticket);

/* Registers a merge helper if the budget has a slot for it, and leaves two of the server's slots free. `order` goes
 * to its bgw_extra. Its `function` must begin with begin_process() and occupy_slot(). */
bool start_helper(const char *function, std::span<const std::byte> order);

/* About how many more background workers the server can start. */
int free_server_slots();

/* ---- in the new process ---- */

void begin_process();

/* False if the reservation has expired. Otherwise the slot is given back when the process exits. */
bool occupy_slot(Ticket ticket);

/* As autovacuum does, this overrides the settings that are meant for applications, such as timeouts. */
void connect_to_database(Oid database);

/* Call it between two pieces of work, outside a transaction. It handles signals, and exits if the server has died. */
void handle_signals();

/* Whether this process has got SIGTERM, so that its exit is no failure of its work. */
bool was_terminated();

/* Lets searches and inserts go before this process. False if it is to be tried again later. */
bool lower_own_priority();

/* Whether somebody waits for the sessions of a database to end, in order to drop, rename or copy it. PostgreSQL asks
 * only autovacuum to leave, and gives up after five seconds. This needs no transaction. */
bool is_database_claimed(Oid database);

/* Whether a process should drop long work: the server has died, its database is claimed, or somebody waits for a
 * relation that it has locked, or for its transaction. This reads the whole lock table. */
bool should_give_way();

} /* namespace vecext::workers */
