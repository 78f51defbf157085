/*
 * table_rows.h: reads the dense vectors that an index has entries for from its table, whoever may see them.
 *
 * The caller has locked the table, and holds kWriterLock. So VACUUM gives no entry's address to another row.
 * Its memory is that of the current context. An error may jump over it.
 */
#pragma once

#include "inverted/pages/indexed_value.h"

extern "C" {
#include "access/tableam.h"
}

namespace vecext::inverted {

class TableRows {
public:
	explicit TableRows(Relation index);
	void close();

	/* False if the vectors come from a user's function. That could fail in every VACUUM, or act with a worker's rights. */
	static bool can_read(Relation index);

	/* Whether the row exists or is being inserted, and nobody is deleting it. */
	bool stays(postings::Row row);
	/* It needs can_read(). False if no snapshot can read the row any more, even on a standby. The value lasts until
	 * the next call. */
	bool read(postings::Row row, IndexedValue *value);

private:
	void prepare_reading();
	bool fetch_current(postings::Row row);
	bool fetch_deleted(postings::Row row);
	bool copy_columns();

	Relation index_, table_;
	IndexFetchTableData *fetch_;
	TupleTableSlot *fetched_, *copy_;
	SnapshotData dirty_ = {};
	ExprContext *context_;
	ExprState *expression_ = nullptr; /* null for a column */
	Bitmapset *columns_ = nullptr;    /* as pull_varattnos() numbers them */
};

} /* namespace vecext::inverted */
