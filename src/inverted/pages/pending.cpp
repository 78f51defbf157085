/*
 * pending.cpp: see pending.h.
 */
#include <bit>

#include "inverted/pages/pending.h"

#include "pages/inspect.h"
#include "pg/injection.h"
#include "vecext/sparse_limits.h"

namespace vecext::inverted {

namespace {

uint32 most_elements(ValueKind kind)
{
	return is_text(kind) ? postings::kMaxTextElements : kMaxSparseElements;
}

Status check_pending_page(Page page, const PendingPlace &place)
{
	if (!has_stamp(page, kPendingPage, place.number))
		return Status::error(ErrorKind::kCancelled, "block %u is not the expected pending page", place.block);
	const Size size = content_size(page);
	if (size > postings::kPageBytes || place.offset < sizeof(PendingHeader) || place.offset > size ||
		(size | place.offset) % sizeof(uint32) != 0)
		return Status::error(ErrorKind::kCorruption, "pending block %u has a wrong length", place.block);
	return Status::ok();
}

} /* namespace */

PendingReader::PendingReader(Relation index, const MetaPage &meta)
	: index_(index), context_(CurrentMemoryContext), kind_(meta.kind()), metric_(dense_metric(meta.similarity)),
	  dimensions_(meta.dimensions), blocks_(meta.blocks), at_(meta.head), tail_(meta.tail),
	  rows_before_(meta.merged_rows), former_rows_(meta.former_rows), centre_(meta.centre.number),
	  former_centre_(meta.former_centre.number), has_vocabulary_(meta.has_vocabulary())
{
	codes_.init(pg::context_arena(context_), 0);
	words_.init(pg::context_arena(context_), 0);
	load_page();
}

bool PendingReader::next(PendingRow *row)
{
	while (const PendingPiece *piece = next_piece()) {
		row->place = at_;
		at_.offset += piece->bytes();
		*static_cast<ValueContent *>(row) = {};
		if (has_vocabulary_ && piece->total == PendingPiece::kSpellings) {
			add_words(*piece, row->place);
		} else if (!has_codes(kind_) ? assemble(*piece, &row->vector) : assemble(*piece, row)) {
			row->entry = postings::read_row(piece->row, 0);
			if (is_dense(kind_) && row->entry.is_empty())
				row->dense.kind = ivf::RowKind::kZero;
			row->words = {words_.begin(), row->vector.count > 0 ? words_.size() : 0};
			word_pieces_ = 0;
			rows_before_++;
			return true;
		}
	}
	return false;
}

bool PendingReader::load_page()
{
	PAUSE_POINT("inverted_pending");
	CHECK_FOR_INTERRUPTS();
	if (at_.block >= blocks_ || (at_.number == tail_.number && at_.block != tail_.block)) {
		status_ = Status::error(ErrorKind::kCorruption, "the pending chain leads astray to block %u", at_.block);
		return false;
	}
	pages::copy_page(index_, at_.block, nullptr, page_.data);
	status_ = check_pending_page(page_.data, at_);
	return status_.is_ok();
}

const PendingPiece *PendingReader::next_piece()
{
	if (!status_.is_ok())
		return nullptr;
	while (at_.offset == content_size(page_.data)) {
		if (at_.number == tail_.number)
			return nullptr;
		at_ = {at_.number + 1, stamp_of(page_.data)->next, sizeof(PendingHeader)};
		if (!load_page())
			return nullptr;
	}
	const auto *piece = content_of<PendingPiece>(page_.data, at_.offset);
	if (at_.offset + piece->bytes() <= content_size(page_.data) && is_valid_piece(*piece))
		return piece;
	status_ =
		Status::error(ErrorKind::kCorruption, "pending block %u has a malformed row at byte %u", at_.block, at_.offset);
	return nullptr;
}

bool PendingReader::is_valid_piece(const PendingPiece &piece) const
{
	if (has_vocabulary_ && piece.total == PendingPiece::kSpellings)
		return piece.count > 0 && (piece.first == 0 || piece.first == word_pieces_);
	if (has_vocabulary_ && piece.total > 0 && word_pieces_ == 0)
		return false;
	if (!has_codes(kind_))
		return piece.total <= most_elements(kind_) && piece.first + piece.count <= piece.total &&
			   (piece.first == 0 || piece.first == assembled_);
	if (piece.count == 0)
		return piece.total == 0;
	const auto &part = *reinterpret_cast<const CodePiece *>(&piece + 1);
	return piece.count > 1 && has_valid_shape(piece, part.total) &&
		   (part.first == 0 || (part.first == assembled_bytes_ && part.total == codes_.size()));
}

bool PendingReader::has_valid_shape(const PendingPiece &piece, uint32 bytes) const
{
	if (is_dense(kind_))
		return piece.total > 0 && (piece.total == dimensions_ || dimensions_ == kNoDimensions) &&
			   bytes == (piece.first == PendingPiece::kFloats ? piece.total * sizeof(float)
															  : ivf::fine_code_bytes(piece.total));
	const Size row_bytes = multivector::coded_row_bytes(piece.total);
	return bytes % row_bytes == 0 &&
		   multivector::check_shape(static_cast<int64>(bytes / row_bytes), piece.total).is_ok();
}

/* True when the piece completes a row. A failed insertion can leave the first pieces of a row
 * behind; the next row then replaces them. */
bool PendingReader::assemble(const PendingPiece &piece, postings::VectorView *vector)
{
	const auto *keys = reinterpret_cast<const uint32 *>(&piece + 1);
	const auto *values = reinterpret_cast<const float *>(keys + piece.count);
	if (piece.count == piece.total) {
		*vector = {keys, values, piece.count};
		assembled_ = 0;
		return true;
	}
	if (keys_ == nullptr) {
		keys_ = static_cast<uint32 *>(MemoryContextAlloc(context_, most_elements(kind_) * sizeof(uint32)));
		values_ = static_cast<float *>(MemoryContextAlloc(context_, most_elements(kind_) * sizeof(float)));
	}
	memcpy(keys_ + piece.first, keys, piece.count * sizeof(uint32));
	memcpy(values_ + piece.first, values, piece.count * sizeof(float));
	assembled_ = piece.first + piece.count;
	*vector = {keys_, values_, assembled_};
	return assembled_ == piece.total;
}

/* The same for a multivector or a dense vector. */
bool PendingReader::assemble(const PendingPiece &piece, PendingRow *row)
{
	assembled_bytes_ = 0;
	if (piece.count == 0)
		return true;
	const auto &part = *reinterpret_cast<const CodePiece *>(&piece + 1);
	if (part.first == 0) {
		row_start_ = row->place;
		codes_.clear();
		codes_.resize(part.total);
	}
	const auto size =
		static_cast<uint32>(Min((piece.count - 1) * PendingPiece::kElementBytes, part.total - part.first));
	memcpy(codes_.begin() + part.first, &part + 1, size);
	if (part.first + size < part.total)
		assembled_bytes_ = part.first + size;
	else if (is_dense(kind_))
		row->dense = assembled_vector(piece);
	else
		row->codes = {codes_.begin(), static_cast<uint32>(part.total / multivector::coded_row_bytes(piece.total)),
					  piece.total};
	return assembled_bytes_ == 0;
}

DenseContent PendingReader::assembled_vector(const PendingPiece &piece) const
{
	if (piece.first != PendingPiece::kFloats)
		return {.code = codes_, .centre = rows_before_ < former_rows_ ? former_centre_ : centre_};
	const std::span values(reinterpret_cast<const float *>(codes_.begin()), piece.total);
	return {.values = values, .kind = ivf::kind_of_row(metric_, values)};
}

void PendingReader::add_words(const PendingPiece &piece, const PendingPlace &place)
{
	if (piece.first == 0) {
		row_start_ = place;
		words_.clear();
	}
	word_pieces_ = piece.first + 1;
	const uint32 before = words_.size(), size = piece.count * PendingPiece::kElementBytes;
	words_.reserve(std::bit_ceil(before + size));
	words_.resize(before + size);
	memcpy(words_.begin() + before, &piece + 1, size);
}

Backlog read_backlog(Relation index)
{
	const Buffer buffer = lock_meta(index, BUFFER_LOCK_SHARE);
	const MetaPage &meta = *content_of<MetaPage>(BufferGetPage(buffer));
	const Buffer tail = lock_tail(index, meta, BUFFER_LOCK_SHARE);
	const Backlog backlog = backlog_of(meta, BufferGetPage(tail));
	UnlockReleaseBuffer(tail);
	UnlockReleaseBuffer(buffer);
	return backlog;
}

Buffer lock_tail(Relation index, const MetaPage &meta, int mode)
{
	const Buffer buffer = ReadBuffer(index, meta.tail.block);
	LockBuffer(buffer, mode);
	raise_if_damaged(index, check_pending_page(BufferGetPage(buffer), meta.tail));
	return buffer;
}

Backlog backlog_of(const MetaPage &meta, Page tail)
{
	return {content_of<PendingHeader>(tail)->rows - meta.merged_rows, meta.tail.number - meta.head.number,
			is_dense(meta.kind()), meta.has_centre()};
}

/* Fine codes are quick to scan and costly to merge. Floats are the reverse. */
uint64 pending_limit(Relation index, const Backlog &backlog)
{
	constexpr uint64 kUsualLimit = 1000, kLimitOfCodes = 4096, kLimitOfFloats = 512;
	const std::optional<uint64> option = option_pending_limit(index);
	if (!backlog.is_dense)
		return option.value_or(kUsualLimit);
	if (backlog.has_centre)
		return option.value_or(kLimitOfCodes);
	return Max(option.value_or(kLimitOfFloats), 2 * kFewestRowsForCentre);
}

} /* namespace vecext::inverted */
