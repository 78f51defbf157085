/*
 * reservations.h: holds the points of a COMMIT against other writers, by the steps of vecext/commit_format.h.
 *
 * Nothing is held at a server before 0.5.0, or in a collection that the key may only read.
 * A point takes about 20 bytes of the current memory context, which must last until release_reservations().
 */
#pragma once

#include "foreign/values.h"

#include "foreign/client.h"

namespace vecext::foreign {

/* The last table that names a collection lends its key, so name the written points last. */
void want_point(const RemoteTable &table, const IdBytes &id, rows::Field key);

/* Only one commit at a time has a collection's turn. Writers that do not ask for it are not held up. */
void want_turn(const RemoteTable &table);

/* For a collection that a SERIALIZABLE transaction has read. It includes the turn. */
void want_as_read(const RemoteTable &table);

/* For inserts that rely on nothing. They reserve no points, but share a single node's transaction. */
void want_load(const RemoteTable &table);

/* Who holds what is wanted of the single node of this database. */
enum class OwnNode : uint8_t {
	kAsAnyServer,
	kInSession /* it takes only the turns, and holds them until the transaction ends */
};

/* Waits for all that is wanted. */
void take_reservations(OwnNode own_node);

/* Lowers lock_timeout until the transaction ends, because statement_timeout does not cover a COMMIT. With kInSession,
 * take_reservations() does so with the timeouts of the own node's servers. */
void limit_lock_waits(int seconds);

/* Whether a server holds anything. */
bool holds_reservations();

/* Waits for the SERIALIZABLE commits that are writing the collection. It holds nothing, so any key may do it. */
void await_turn(const RemoteTable &table);

enum class Hold : uint8_t {
	kNothing,
	kPoints,
	kTransaction /* writes take effect with commit_next_transaction() */
};

Hold hold_on(const RemoteTable &table);

/* What the URL of a write to that table needs: "" or "&commit=...". */
const char *commit_parameter(const RemoteTable &table);

/* Call one of these between requests. Both renew the reservations if that is due, and do nothing without any.
 * If one is lost, the first returns the failure and the second raises it. */
Reply keep_reservations();
void require_reservations();

/* Runs one request's work in memory of its own, after require_reservations(). */
template <class Work> void run_while_reserved(const Work &work)
{
	MemoryContext memory = AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw answer", ALLOCSET_DEFAULT_SIZES);
	MemoryContext before = MemoryContextSwitchTo(memory);
	require_reservations();
	work();
	MemoryContextSwitchTo(before);
	MemoryContextDelete(memory);
}

/* Unset if none is left. */
std::optional<Reply> commit_next_transaction();

/* Also rolls back, and forgets what is wanted. It raises no failure of a server, and cannot be cancelled. */
void release_reservations();

} /* namespace vecext::foreign */
