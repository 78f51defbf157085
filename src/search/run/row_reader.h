/*
 * row_reader.h: visible versions of rows that an index names, one by one.
 *
 * Of the heap access method the pages are found through heap_pages.h, and the last
 * one stays pinned: rows that follow each other often lie on one. Rows that will be
 * read soon can be announced, so that the waits for their memory are one.
 *
 * Of other access methods rows are fetched as index scans do.
 */
#pragma once

#include "hnsw/pages/pages.h"
#include "pg/storage/recent_buffers.h"

extern "C" {
#include "access/tableam.h"
}

namespace vecext::search {

struct RowReader {
	Relation table;
	IndexFetchTableData *fetch; /* null: the heap access method */
	pg::RecentBuffers *recent;
	Buffer buffer; /* of `block`, pinned; or invalid */
	BlockNumber block;
};

/* Rows that announce_rows() takes at once. */
constexpr uint32 kMostAnnounced = 16;

/* Made in memory of the current context. An error may jump over it: pins belong to
 * the resource owner. */
RowReader *begin_row_reader(Relation table);
void end_row_reader(RowReader *reader);

/* Lets go of the page. */
void reset_row_reader(RowReader *reader);

/* Puts the version of a row that the snapshot sees into `slot`, which is one of the
 * table's own kind. False when there is none; *all_dead then says whether the row is
 * dead to everyone. */
bool read_row(RowReader *reader, const hnsw::RowId &row, Snapshot snapshot, TupleTableSlot *slot, bool *all_dead);

/* The same of a row that is itself a version which the snapshot sees, not the head of
 * its chain of versions. */
bool read_version(RowReader *reader, const hnsw::RowId &row, Snapshot snapshot, TupleTableSlot *slot);

/* Tells of `count` rows, at most kMostAnnounced, that will be read. */
void announce_rows(RowReader *reader, const hnsw::RowId *rows, uint32 count);

} /* namespace vecext::search */
