/*
 * session_writes.h: the part of a SERIALIZABLE COMMIT that lies on the single node of this database.
 *
 * The session writes it through view_writer.h. Otherwise the COMMIT would be two transactions of one PostgreSQL, and a
 * rival could come between them. The snapshot guards the written points, as it does for any writer of a view.
 */
#pragma once

#include "foreign/commit_rows.h"
#include "foreign/row_locks.h"

namespace vecext::foreign {

/* It lives in the current memory context, and has nothing to destroy. */
class SessionWrites {
public:
	/* Asks the node whether it accepts the rows. Raises 42501 if the node would have to write for a transaction that
	 * uses this database's tables. */
	SessionWrites(const CommitRows &rows, std::span<const LockedPoint> locks);

	/* If so, reservations.h must hold nothing at the node. */
	bool is_used() const { return is_used_; }

	/* As CommitRows::without() takes them. */
	const Bitmapset *collections() const { return collections_; }

	/* Between these calls, PostgreSQL's errors get the codes that vecextd has for them. */
	void begin_translating_errors();
	void end_translating_errors();

	/* After the last request to the node. Other commits wait for reservations elsewhere while they hold rows here. So
	 * beside such reservations, a wait of a second for a lock raises 40001. */
	void write();

private:
	static void translate_sqlstate(void *self);

	CommitRows rows_;
	std::span<const LockedPoint> locks_;
	Bitmapset *collections_ = nullptr;
	List *lockable_ = NIL; /* of RemoteTable */
	bool is_used_ = false, gives_way_ = false;
	ErrorContextCallback translation_{};
};

} /* namespace vecext::foreign */
