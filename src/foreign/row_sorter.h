/*
 * row_sorter.h: sorts rows as a server would, within work_mem and then in a temporary file.
 */
#pragma once

#include "foreign/remote_row.h"

extern "C" {
#include "utils/tuplesort.h"
}

namespace vecext::foreign {

/* It lives in the memory context in which it was made. */
class RowSorter {
public:
	/* A search goes by the distance in that direction, kScanDown by descending id, and all else by ascending id. */
	RowSorter(rows::Read kind, rows::Direction direction);

	/* Copies it. */
	void add(const RemoteRow &row);

	/* No add() may follow. The row lasts until the next call. */
	bool next(int fields, RemoteRow *row);

	void end();

private:
	TupleTableSlot *slot_;
	Tuplesortstate *sort_;
	bool is_sorted_ = false;
};

} /* namespace vecext::foreign */
