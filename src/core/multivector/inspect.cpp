/* inspect.cpp: see vecext/multivector/inspect.h. */
#include "vecext/multivector/inspect.h"

#include <algorithm>
#include <functional>
#include <string_view>

#include "core/multivector/documents.h"

namespace vecext::multivector {
namespace {

using postings::RowEntry;

bool visit_all_pages(postings::Source &source, const SegmentHeader &header, postings::PageVisitor &visitor)
{
	visitor.visit(source.segment().dictionary, PageKind::kHeader);
	const auto visit_stream = [&](const Stream &stream) {
		return postings::visit_tree(source, stream.tree(), stream.kind, visitor);
	};
	return postings::visit_tree(source, postings::row_map_tree(source.segment()), PageKind::kRowMap, visitor) &&
		   std::ranges::all_of(
			   std::initializer_list<Stream>{header.extents, header.sets, header.codes, header.centroids},
			   visit_stream);
}

class DocumentVerifier {
public:
	DocumentVerifier(Arena arena, postings::Source &source, const SegmentHeader &header)
		: source_(&source), header_(header), documents_(arena, source, header),
		  hashes_(arena.allocate<uint64_t>(source.segment().documents))
	{
	}

	const uint64_t *hashes() const { return hashes_; }

	bool verify()
	{
		const auto verify_centroids = [&](uint32_t, const CodedRows &centroids) {
			return are_valid_codes(centroids) || source_->corrupt("a centroid has malformed codes");
		};
		const auto verify_row = [&](uint32_t document, RowEntry entry) { return verify_document(document, entry); };
		const bool ok = documents_.for_each_centroid_batch(verify_centroids) &&
						for_each_copied_row(*source_, verify_row) && verify_counts();
		documents_.close();
		return ok;
	}

private:
	bool verify_document(uint32_t document, RowEntry entry)
	{
		CodedRows codes = {};
		std::span<const uint16_t> set;
		if (!documents_.read_codes(document, codes) || !documents_.read_set(document, set))
			return false;
		if (entry.is_empty() || entry.is_null() != (codes.rows == 0))
			return source_->corrupt("the row map has a wrong flag");
		if (!are_valid_codes(codes))
			return source_->corrupt("a document has malformed codes");
		if (!is_valid_set(set, codes))
			return source_->corrupt("a document has a malformed set of centroids");
		hashes_[document] = hash_of_codes(codes);
		nulls_ += entry.is_null() ? 1 : 0;
		rows_ += codes.rows;
		members_ += set.size();
		return true;
	}

	bool is_valid_set(std::span<const uint16_t> set, const CodedRows &codes) const
	{
		const uint32_t centroids = source_->segment().terms;
		if (set.empty())
			return centroids == 0 || codes.rows == 0;
		return set.back() < centroids && std::ranges::adjacent_find(set, std::greater_equal<>()) == set.end();
	}

	bool verify_counts()
	{
		struct PageCounter final : postings::PageVisitor {
			uint64_t pages = 0;
			void visit(Block, PageKind) override { pages++; }
		} counter;
		if (!visit_all_pages(*source_, header_, counter))
			return false;
		const postings::Segment &segment = source_->segment();
		return (counter.pages == segment.pages && nulls_ == segment.nulls && rows_ == segment.postings &&
				members_ * sizeof(uint16_t) == header_.sets.bytes) ||
			   source_->corrupt("its counts do not match its pages");
	}

	postings::Source *source_;
	SegmentHeader header_;
	DocumentReader documents_;
	uint64_t *hashes_;
	uint64_t nulls_ = 0, rows_ = 0, members_ = 0;
};

} /* namespace */

Status visit_pages(postings::PageReader &reader, const postings::Segment &segment, postings::PageVisitor &visitor)
{
	Status status;
	postings::Source source(reader, segment, status);
	SegmentHeader header = {};
	if (segment.documents > 0 && read_header(source, header))
		visit_all_pages(source, header, visitor);
	return status;
}

uint64_t hash_of_codes(const CodedRows &codes) noexcept
{
	return codes.rows == 0 ? 0
						   : std::hash<std::string_view>()({reinterpret_cast<const char *>(codes.bytes), codes.size()});
}

Result<const uint64_t *> verify_segment(Arena arena, postings::PageReader &reader, const postings::Segment &segment)
{
	Status status;
	postings::Source source(reader, segment, status);
	SegmentHeader header = {};
	if (segment.documents == 0)
		return static_cast<const uint64_t *>(nullptr);
	if (!read_header(source, header))
		return status;
	DocumentVerifier verifier(arena, source, header);
	if (!verifier.verify())
		return status;
	return verifier.hashes();
}

} /* namespace vecext::multivector */
