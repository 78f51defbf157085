/*
 * append.cpp: see append.h.
 *
 * Most rows fit on the last page and need only a share lock on the metapage. The others lock it
 * exclusively, so no other row comes between their pieces, and no copy of it ends among them.
 */
#include "inverted/write/append.h"

#include "inverted/write/free_pages.h"

namespace vecext::inverted {

namespace {

constexpr uint32 kMostPieceElements =
	(postings::kPageBytes - sizeof(PendingHeader) - sizeof(PendingPiece)) / PendingPiece::kElementBytes;

PendingPiece whole_row(postings::Row row, const IndexedValue &value)
{
	using postings::RowEntry;
	RowEntry entry = {row.block, row.offset};
	if (value.vector.count == 0)
		entry.bits |= value.is_null() ? RowEntry::kNull : RowEntry::kEmpty;
	PendingPiece piece = {};
	postings::write_row(piece.row, 0, entry);
	piece.count = piece.total = value.vector.count;
	return piece;
}

bool piece_fits(Buffer tail, const PendingPiece &piece)
{
	return content_size(BufferGetPage(tail)) + piece.bytes() <= postings::kPageBytes;
}

void put_piece(Page page, const PendingPiece &piece, const postings::VectorView &vector)
{
	append_content(page, &piece, sizeof piece);
	append_content(page, vector.keys + piece.first, piece.count * sizeof(uint32));
	append_content(page, vector.values + piece.first, piece.count * sizeof(float));
	if (piece.first + piece.count == piece.total)
		content_of<PendingHeader>(page)->rows++;
}

/* The metapage and the last pending page, both locked. */
struct ChainEnd {
	Relation index;
	Buffer meta_buffer, tail;

	const MetaPage &meta() const { return *content_of<MetaPage>(BufferGetPage(meta_buffer)); }
	Backlog backlog() const { return backlog_of(meta(), BufferGetPage(tail)); }
	bool knows_dimensions(const IndexedValue &value) const
	{
		return dimensions_with(meta().dimensions, value) == meta().dimensions;
	}

	void lock(int meta_mode)
	{
		meta_buffer = lock_meta(index, meta_mode);
		tail = lock_tail(index, meta(), BUFFER_LOCK_EXCLUSIVE);
	}
	void unlock() const
	{
		UnlockReleaseBuffer(tail);
		UnlockReleaseBuffer(meta_buffer);
	}
};

void note_dimensions(const ChainEnd &end, const IndexedValue &value)
{
	PageChange change(end.index);
	content_of<MetaPage>(change.edit(end.meta_buffer))->dimensions = dimensions_with(end.meta().dimensions, value);
	change.finish();
}

void put_on_tail(const ChainEnd &end, const PendingPiece &piece, const postings::VectorView &vector)
{
	PageChange change(end.index);
	put_piece(change.edit(end.tail), piece, vector);
	change.finish();
}

void put_on_new_page(ChainEnd &end, const PendingPiece &piece, const postings::VectorView &vector)
{
	const Buffer buffer = take_page(end.index, end.meta(), 0);
	PageChange change(end.index);
	MetaPage &meta = *content_of<MetaPage>(change.edit(end.meta_buffer));
	Page full = change.edit(end.tail), page = change.edit(buffer);
	meta.tail.number++;
	meta.tail.block = stamp_of(full)->next = BufferGetBlockNumber(buffer);
	meta.blocks = Max(meta.blocks, uint64{meta.tail.block} + 1);
	init_pending_page(page, meta.tail.number, content_of<PendingHeader>(full)->rows);
	put_piece(page, piece, vector);
	change.finish();
	UnlockReleaseBuffer(end.tail);
	end.tail = buffer;
}

} /* namespace */

BacklogChange append_row(Relation index, postings::Row row, const IndexedValue &value)
{
	PendingPiece piece = whole_row(row, value);
	ChainEnd end = {index, InvalidBuffer, InvalidBuffer};
	end.lock(BUFFER_LOCK_SHARE);
	if (!piece_fits(end.tail, piece) || !end.knows_dimensions(value)) {
		end.unlock();
		end.lock(BUFFER_LOCK_EXCLUSIVE);
	}
	if (!end.knows_dimensions(value))
		note_dimensions(end, value);
	const Backlog before = end.backlog();
	do {
		piece.count = Min(value.vector.count - piece.first, kMostPieceElements);
		if (piece_fits(end.tail, piece))
			put_on_tail(end, piece, value.vector);
		else
			put_on_new_page(end, piece, value.vector);
		piece.first += piece.count;
	} while (piece.first < piece.total);
	const Backlog after = end.backlog();
	end.unlock();
	return {before, after};
}

void init_pending_page(Page page, uint64 number, uint64 rows)
{
	const PendingHeader header = {rows};
	init_page(page, kPendingPage, number);
	append_content(page, &header, sizeof header);
}

} /* namespace vecext::inverted */
