/*
 * own_rows.h: lets a read see its transaction's pending writes.
 *
 * The shards' rows count only for ids that the transaction has not written. The rows of the other ids are made here,
 * from the pending writes and the stored values that an update has left alone. The session tests them by the
 * conditions that the shards got, and merges them into the order of the read.
 */
#pragma once

#include "foreign/local_row.h"
#include "foreign/pending_writes.h"

namespace vecext::foreign {

/* What a scan needs for its own rows. It is made once, when the first pass finds pending writes. */
struct OwnRowTest {
	/* `read` has the columns of the scan's rows. `distance` may be null. */
	OwnRowTest(PlanState *node, TupleDesc table, const ReadColumns &read, List *sent_conditions, Expr *distance);

	ReadColumns columns; /* those of the read, and then more */
	LocalRow row;
	ExprState *conditions, *order;
	int key_place = -1;
};

/* It lives in the memory context in which it was made, and an error may jump over it. */
class OwnRows {
public:
	/* Changes the request so that it asks for as few written ids as it can. */
	OwnRows(const WrittenPoints &written, OwnRowTest &test, ReadRequest *request);

	/* The next row of the read, or of these. It lasts until the next call. */
	bool next(RemoteRead &read, RemoteRow *row);

	void end();

private:
	void narrow(ReadRequest *request) const;
	void collect(const WrittenPoints &written, std::span<const PointName> names, const ReadRequest &request);
	void add(const IdBytes &id, const PointState *state, const RemoteRow *stored);
	bool comes_first(const RemoteRow &own, const RemoteRow &other) const;

	OwnRowTest &test_;
	rows::Read kind_;
	rows::Direction direction_;
	int fields_;
	std::span<IdBytes> ids_; /* ascending */
	RowSorter sorted_;

	/* The next rows of both sources, if they have been read and exist. */
	RemoteRow own_{}, other_{};
	bool has_own_ = false, has_other_ = false, has_read_own_ = false, has_read_other_ = false;
};

} /* namespace vecext::foreign */
