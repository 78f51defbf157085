/* inspect.cpp: see vecext/ivf/inspect.h. */
#include "vecext/ivf/inspect.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <functional>
#include <random>
#include <string_view>

#include "core/ivf/list_writer.h"

namespace vecext::ivf {
namespace {

bool visit_segment_pages(OpenSegment &segment, postings::PageVisitor &visitor)
{
	Source &source = segment.source;
	visitor.visit(source.segment().dictionary, PageKind::kHeader);
	const auto visit_stream = [&](const Stream &stream) {
		return postings::visit_tree(source, stream.tree(), stream.kind, visitor);
	};
	return postings::visit_tree(source, postings::row_map_tree(source.segment()), PageKind::kRowMap, visitor) &&
		   visit_stream(segment.header.heads) && visit_stream(segment.header.lists) &&
		   visit_stream(segment.header.codes);
}

/* Documents are numbered in the order of their home entries. So those read the fine codes in order, and only
 * entries in second lists seek theirs. */
class ListVerifier {
public:
	ListVerifier(Arena arena, OpenSegment &segment, const Coder *coder)
		: arena_(arena), segment_(&segment), coder_(coder), heads_(arena, segment.source, segment.header.heads),
		  lists_(arena, segment.source, segment.header.lists), codes_(arena, segment.source, segment.header.codes),
		  second_codes_(arena, segment.source, segment.header.codes),
		  hashes_(arena.allocate<uint64_t>(segment.source.segment().documents)),
		  rows_(arena.allocate<Row>(segment.coded_documents()))
	{
	}

	const uint64_t *hashes() const { return hashes_; }

	bool verify()
	{
		const auto verify_row = [&](uint32_t document, RowEntry entry) { return verify_document(document, entry); };
		const bool ok =
			postings::for_each_copied_row(segment_->source, verify_row) && verify_lists() && verify_counts();
		for (StreamReader *reader : {&heads_, &lists_, &codes_, &second_codes_})
			reader->close();
		arena_.release(rows_);
		return ok;
	}

private:
	bool verify_document(uint32_t document, RowEntry entry)
	{
		auto kind = RowKind::kCoded;
		while (document >= segment_->end_document(kind))
			kind = static_cast<RowKind>(static_cast<int>(kind) + 1);
		if (entry.is_null() != (kind == RowKind::kNull) || entry.is_empty() != (kind == RowKind::kZero))
			return segment_->source.corrupt("the row map has a wrong flag");
		if (kind == RowKind::kCoded)
			rows_[document] = entry.row();
		else
			hashes_[document] = hash_of_row(kind, {});
		return true;
	}

	bool verify_lists()
	{
		const uint32_t lists = segment_->source.segment().terms;
		if (lists == 0)
			return true;
		if (coder_ == nullptr)
			return segment_->source.corrupt("it has lists, but the index has no centre");
		const Sizes &sizes = segment_->sizes;
		mean_ = arena_.allocate<float>(size_t{2} * coder_->padded());
		bits_ = arena_.allocate<uint64_t>(size_t{2} * coder_->padded() / 64);
		for (uint64_t list = 0; list <= lists; list++) {
			const uint8_t *bytes = heads_.read_ahead(list * sizes.head, sizes.head);
			if (bytes == nullptr)
				return false;
			const auto head = read_as<ListHead>(bytes + sizes.code);
			coder_->widen(bytes, mean_);
			/* A head has the factors of Coder::encode_point(). */
			for (float &value : std::span(mean_, coder_->padded()))
				value *= -coder_->product_weight();
			if (head.first_block != blocks_ || (head.blocks == 0) != (list == 0) || head.has_outliers > 1 ||
				!std::isfinite(mean_[0] + head.mean_square + head.slope + head.curvature + head.least_stretch +
							   head.greatest_stretch + head.error))
				return segment_->source.corrupt("a list has a malformed head");
			for (uint32_t i = 0; i < head.blocks; i++)
				if (!verify_block())
					return false;
		}
		return true;
	}

	bool verify_block()
	{
		const Sizes &sizes = segment_->sizes;
		const uint8_t *block = lists_.read(blocks_++ * sizes.block, sizes.block);
		if (block == nullptr)
			return false;
		const auto entries = read_as<BlockEntries>(block + sizes.block_codes);
		for (uint32_t slot = 0; slot < kBlockSlots; slot++) {
			if (entries.add[slot] == HUGE_VALF && entries.scale[slot] == 0)
				continue;
			entries_++;
			const uint32_t document = entries.documents[slot];
			const Row row = postings::read_row(entries.rows, slot).row();
			if (document >= segment_->coded_documents() || row.offset == 0 || row.block != rows_[document].block ||
				(rows_[document].offset != 0 && row != rows_[document]))
				return segment_->source.corrupt("an entry does not match the row map");
			if (!std::isfinite(entries.add[slot] + entries.scale[slot]))
				return segment_->source.corrupt("an entry has a wrong code");
			if (!verify_code(reinterpret_cast<const uint64_t *>(block), entries, slot))
				return false;
		}
		return true;
	}

	bool verify_code(const uint64_t *block, const BlockEntries &entries, uint32_t slot)
	{
		const size_t bytes = segment_->sizes.code, words = coder_->padded() / 64;
		const uint64_t document = entries.documents[slot];
		const bool is_home = document == homes_;
		const uint8_t *code =
			is_home ? codes_.read_ahead(document * bytes, bytes) : second_codes_.read(document * bytes, bytes);
		if (code == nullptr)
			return false;
		if (!coder_->is_valid_code(code))
			return segment_->source.corrupt("a document has a malformed code");
		if (is_home)
			hashes_[homes_++] = hash_of_row(RowKind::kCoded, {code, bytes});
		const CodeFactors factors = encode_entry(*coder_, code, mean_, mean_ + coder_->padded(), bits_);
		load_code(block, slot, bits_ + words, coder_->padded(), 1);
		return (std::equal(bits_, bits_ + words, bits_ + words) && factors.add == entries.add[slot] &&
				factors.scale == entries.scale[slot]) ||
			   segment_->source.corrupt("an entry has a wrong code");
	}

	bool verify_counts()
	{
		struct PageCounter final : postings::PageVisitor {
			uint64_t pages = 0;
			void visit(Block, PageKind) override { pages++; }
		} counter;
		if (!visit_segment_pages(*segment_, counter))
			return false;
		const Segment &segment = segment_->source.segment();
		return (counter.pages == segment.pages && homes_ == segment_->coded_documents() &&
				entries_ == segment.postings && blocks_ * segment_->sizes.block == segment_->header.lists.bytes) ||
			   segment_->source.corrupt("its counts do not match its pages");
	}

	Arena arena_;
	OpenSegment *segment_;
	const Coder *coder_;
	StreamReader heads_, lists_, codes_, second_codes_;
	uint64_t *hashes_;
	Row *rows_;
	float *mean_ = nullptr; /* and room for another point */
	uint64_t *bits_ = nullptr;
	uint64_t blocks_ = 0, entries_ = 0, homes_ = 0;
};

} /* namespace */

Status visit_pages(postings::PageReader &reader, const Segment &segment, postings::PageVisitor &visitor)
{
	Status status;
	OpenSegment open(reader, segment, status);
	if (segment.documents > 0 && open.read_header())
		visit_segment_pages(open, visitor);
	return status;
}

/* The documents of a list are in the order of their arrival, so each draw takes a random one of its stretch. */
Status sample_codes(Arena arena, postings::PageReader &reader, const Segment &segment, const Coder &coder,
					uint32_t count, CodeSample &sample)
{
	Status status;
	OpenSegment open(reader, segment, status);
	if (segment.terms == 0 || !open.read_header(&coder))
		return status;
	auto *blocks = arena.allocate<Block>(postings::row_map_pages(segment));
	if (!postings::list_row_map_blocks(open.source, blocks))
		return status;
	StreamReader codes(arena, open.source, open.header.codes);
	const uint64_t documents = open.coded_documents(), draws = std::min<uint64_t>(count, documents);
	std::mt19937_64 random(segment.number);
	for (uint64_t i = 0; i < draws && status.is_ok(); i++) {
		const uint64_t first = i * documents / draws,
					   document = first + random() % ((i + 1) * documents / draws - first);
		RowEntry entry = {};
		open.source.with_page(blocks[document / postings::kRowsPerPage], PageKind::kRowMap, [&](const uint8_t *page) {
			entry = postings::read_row(page, document % postings::kRowsPerPage);
			return true;
		});
		const uint8_t *code = entry.is_removed() ? nullptr : codes.read(document * open.sizes.code, open.sizes.code);
		if (code == nullptr || !(coder.is_valid_code(code) || open.source.corrupt("a document has a malformed code")))
			continue;
		const uint32_t before = sample.codes.size(), after = before + static_cast<uint32_t>(open.sizes.code);
		sample.codes.reserve(std::bit_ceil(after));
		sample.codes.resize(after);
		memcpy(&sample.codes[before], code, open.sizes.code);
		sample.rows.push_back(entry.row());
	}
	codes.close();
	arena.release(blocks);
	return status;
}

uint64_t hash_of_row(RowKind kind, std::span<const uint8_t> bytes) noexcept
{
	return std::hash<std::string_view>()({reinterpret_cast<const char *>(bytes.data()), bytes.size()}) +
		   static_cast<uint64_t>(kind);
}

Result<const uint64_t *> verify_segment(Arena arena, postings::PageReader &reader, const Segment &segment,
										const Coder *coder)
{
	Status status;
	OpenSegment open(reader, segment, status);
	if (segment.documents == 0)
		return static_cast<const uint64_t *>(nullptr);
	if (!open.read_header(coder))
		return status;
	ListVerifier verifier(arena, open, coder);
	if (!verifier.verify())
		return status;
	return verifier.hashes();
}

} /* namespace vecext::ivf */
