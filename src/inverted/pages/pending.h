/*
 * pending.h: reads the rows that are in no segment yet.
 */
#pragma once

#include "inverted/pages/indexed_value.h"

namespace vecext::inverted {

/* Its content is valid until the next row is read. A sparse vector is as the table has it. */
struct PendingRow : ValueContent {
	postings::RowEntry entry; /* may be removed, killed, NULL or empty */
	PendingPlace place;
};

/* Reads at least the rows that were pending when `meta` was copied. It works on copies of the
 * pages and keeps no pin. An error may jump over it. */
class PendingReader {
public:
	/* Takes memory for the longest row from the current memory context if it meets one of several pieces. */
	PendingReader(Relation index, const MetaPage &meta);

	/* False at the end and after a failure: see status(). */
	bool next(PendingRow *row);
	/* postings::is_missing_page() holds if a page was reused. */
	const Status &status() const { return status_; }
	/* Behind the row that was read last, and before the pieces of an unfinished row of codes or text. */
	const PendingPlace &position() const
	{
		return status_.is_ok() && (assembled_bytes_ > 0 || word_pieces_ > 0) ? row_start_ : at_;
	}
	/* At the end: the number of rows ever appended, as the last page has it. */
	uint64 rows_appended() { return content_of<PendingHeader>(page_.data)->rows; }

private:
	bool load_page();
	const PendingPiece *next_piece();
	bool is_valid_piece(const PendingPiece &piece) const;
	bool assemble(const PendingPiece &piece, postings::VectorView *vector);
	bool assemble(const PendingPiece &piece, PendingRow *row);
	bool has_valid_shape(const PendingPiece &piece, uint32 bytes) const;
	DenseContent assembled_vector(const PendingPiece &piece) const;
	void add_words(const PendingPiece &piece, const PendingPlace &place);

	Relation index_;
	MemoryContext context_;
	ValueKind kind_;
	Metric metric_;    /* of dense vectors */
	int64 dimensions_; /* likewise, if they were known */
	uint64 blocks_;
	PendingPlace at_, tail_;
	Status status_;
	uint32 *keys_ = nullptr; /* of a row of several pieces */
	float *values_ = nullptr;
	uint32 assembled_ = 0;
	ArenaVector<uint8> codes_; /* it has the size of the whole row */
	uint32 assembled_bytes_ = 0;
	PendingPlace row_start_ = {};
	uint64 rows_before_, former_rows_; /* ever appended: before the next row, and before the centre changed */
	uint64 centre_, former_centre_;
	bool has_vocabulary_;
	ArenaVector<char> words_;
	uint32 word_pieces_ = 0; /* of the next row */
	PGAlignedBlock page_;
};

/* What waits for a merge. */
struct Backlog {
	uint64 rows;  /* dead ones included */
	uint64 pages; /* without the last */
	bool is_dense, has_centre;

	/* To be compared with pending_limit. Long vectors count once for each page that they fill. */
	uint64 size() const { return Max(rows, pages); }
	bool awaits_more_rows() const { return is_dense && !has_centre && size() < kFewestRowsForCentre; }
};

/* The backlog at which a merge is due. With 0, each insertion merges its own row. From half of it on, the backlog
 * awaits no more rows. */
uint64 pending_limit(Relation index, const Backlog &backlog);

/* Reads two pages. */
Backlog read_backlog(Relation index);

/* For a caller who has locked the metapage: locks the last pending page. */
Buffer lock_tail(Relation index, const MetaPage &meta, int mode);
Backlog backlog_of(const MetaPage &meta, Page tail);

} /* namespace vecext::inverted */
