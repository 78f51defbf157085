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

constexpr Size kElementBytes = PendingPiece::kElementBytes;

/* The centre may have changed since the code was made. */
bool has_current_code(const DenseContent &dense, const MetaPage &meta)
{
	return !dense.code.empty() && dense.centre == meta.centre.number;
}

/* Empty for sparse vectors, texts, NULL, and a dense vector that has no distance. */
std::span<const uint8> coded_bytes_of(const ValueContent &value, const MetaPage &meta)
{
	const DenseContent &dense = value.dense;
	if (!value.is_dense())
		return {value.codes.bytes, value.codes.size()};
	if (has_current_code(dense, meta) || dense.kind == ivf::RowKind::kZero)
		return dense.code;
	return {reinterpret_cast<const uint8 *>(dense.values.data()), dense.values.size_bytes()};
}

/* Cuts a row into the pieces that pending pages hold. */
class RowCutter {
public:
	RowCutter(postings::Row row, const IndexedValue &value, const MetaPage &meta)
		: value_(value), codes_(coded_bytes_of(value, meta)), words_(meta.has_vocabulary() ? value.words : "")
	{
		using postings::RowEntry;
		RowEntry entry = {row.block, row.offset};
		if (value.vector.count == 0 && !has_codes())
			entry.bits |= value.is_null() ? RowEntry::kNull : RowEntry::kEmpty;
		postings::write_row(piece_.row, 0, entry);
		piece_.total = has_codes() ? value.dimensions : value.vector.count;
		if (has_codes() && value.is_dense() && !has_current_code(value.dense, meta))
			piece_.first = PendingPiece::kFloats;
	}

	bool is_done() const { return is_done_; }
	bool fits_whole(Page page) const
	{
		const Size words = words_.empty() ? 0 : sizeof piece_ + TYPEALIGN(kElementBytes, words_.size());
		return words + sizeof piece_ + elements_left() * kElementBytes <= room_on(page);
	}
	/* A sparse vector is cut only if no page can hold it. Codes usually take a page or more, so they fill any gap. */
	bool fits_next(Page page) const
	{
		const Size least = has_codes() || !words_.empty() ? 2 : Min(elements_left(), Size{kMostPieceElements});
		return sizeof piece_ + least * kElementBytes <= room_on(page);
	}

	void fill(Page page)
	{
		if (!words_.empty())
			put_words(page);
		if (words_.empty() && fits_next(page))
			put_next(page);
	}

private:
	void put_words(Page page)
	{
		const Size room =
			Min(TYPEALIGN(kElementBytes, words_.size()), TYPEALIGN_DOWN(kElementBytes, room_on(page) - sizeof piece_));
		const Size size = Min(room, words_.size());
		const PendingPiece piece = {
			{}, static_cast<uint16>(room / kElementBytes), word_pieces_++, PendingPiece::kSpellings};
		const uint8 zeros[kElementBytes] = {};
		append_content(page, &piece, sizeof piece);
		append_content(page, words_.data(), size);
		append_content(page, zeros, room - size);
		words_.remove_prefix(size);
	}

	void put_next(Page page)
	{
		const Size left = elements_left();
		piece_.count = Min(left, (room_on(page) - sizeof piece_) / kElementBytes);
		append_content(page, &piece_, sizeof piece_);
		if (has_codes())
			put_codes(page);
		else
			put_elements(page);
		is_done_ = piece_.count == left;
		if (is_done_)
			content_of<PendingHeader>(page)->rows++;
	}

	static Size room_on(Page page) { return postings::kPageBytes - content_size(page); }
	bool has_codes() const { return !codes_.empty(); }
	Size elements_left() const
	{
		if (!has_codes())
			return value_.vector.count - piece_.first;
		return (sizeof(CodePiece) + codes_.size() - code_bytes_ + kElementBytes - 1) / kElementBytes;
	}

	void put_elements(Page page)
	{
		append_content(page, value_.vector.keys + piece_.first, piece_.count * sizeof(uint32));
		append_content(page, value_.vector.values + piece_.first, piece_.count * sizeof(float));
		piece_.first += piece_.count;
	}

	void put_codes(Page page)
	{
		const CodePiece part = {code_bytes_, static_cast<uint32>(codes_.size())};
		const Size room = piece_.count * kElementBytes - sizeof part, size = Min(room, part.total - part.first);
		const uint8 zeros[kElementBytes] = {};
		append_content(page, &part, sizeof part);
		append_content(page, codes_.data() + part.first, size);
		append_content(page, zeros, room - size);
		code_bytes_ += size;
	}

	const IndexedValue &value_;
	std::span<const uint8> codes_;
	std::string_view words_; /* not yet written */
	uint16 word_pieces_ = 0;
	PendingPiece piece_ = {};
	uint32 code_bytes_ = 0; /* in earlier pieces */
	bool is_done_ = false;
};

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
	check_fits_dimensions(end.index, end.meta().dimensions, value);
	PageChange change(end.index);
	content_of<MetaPage>(change.edit(end.meta_buffer))->dimensions = dimensions_with(end.meta().dimensions, value);
	change.finish();
}

void put_on_tail(const ChainEnd &end, RowCutter &cutter)
{
	PageChange change(end.index);
	cutter.fill(change.edit(end.tail));
	change.finish();
}

void put_on_new_page(ChainEnd &end, RowCutter &cutter)
{
	const Buffer buffer = take_page(end.index, end.meta(), 0);
	PageChange change(end.index);
	MetaPage &meta = *content_of<MetaPage>(change.edit(end.meta_buffer));
	Page full = change.edit(end.tail), page = change.edit(buffer);
	meta.tail.number++;
	meta.tail.block = stamp_of(full)->next = BufferGetBlockNumber(buffer);
	meta.blocks = Max(meta.blocks, uint64{meta.tail.block} + 1);
	init_pending_page(page, meta.tail.number, content_of<PendingHeader>(full)->rows);
	cutter.fill(page);
	change.finish();
	UnlockReleaseBuffer(end.tail);
	end.tail = buffer;
}

} /* namespace */

BacklogChange append_row(Relation index, postings::Row row, const IndexedValue &value)
{
	ChainEnd end = {index, InvalidBuffer, InvalidBuffer};
	end.lock(BUFFER_LOCK_SHARE);
	if (!RowCutter(row, value, end.meta()).fits_whole(BufferGetPage(end.tail)) || !end.knows_dimensions(value)) {
		end.unlock();
		end.lock(BUFFER_LOCK_EXCLUSIVE);
	}
	if (!end.knows_dimensions(value))
		note_dimensions(end, value);
	RowCutter cutter(row, value, end.meta());
	const Backlog before = end.backlog();
	while (!cutter.is_done()) {
		if (cutter.fits_next(BufferGetPage(end.tail)))
			put_on_tail(end, cutter);
		else
			put_on_new_page(end, cutter);
	}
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
