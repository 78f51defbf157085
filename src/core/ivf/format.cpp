/* format.cpp: see format.h. */
#include "core/ivf/format.h"

namespace vecext::ivf {

bool OpenSegment::read_header(const Coder *coder)
{
	const Segment &segment = source.segment();
	const auto is_valid = [&](const Stream &stream, PageKind kind, size_t unit) {
		return stream.kind == kind && stream.pages() <= segment.pages && stream.bytes % unit == 0;
	};
	return source.check_counts() &&
		   source.with_page(segment.dictionary, PageKind::kHeader, [&](const uint8_t *content) {
			   header = read_as<SegmentHeader>(content);
			   const uint64_t coded = header.codes.bytes / sizes.code;
			   const bool has_lists = segment.terms > 0;
			   return (is_valid(header.heads, PageKind::kCentroids, sizes.head) &&
					   is_valid(header.lists, PageKind::kLists, sizes.block) &&
					   is_valid(header.codes, PageKind::kCodes, sizes.code) && has_lists == (coded > 0) &&
					   header.heads.bytes / sizes.head == uint64_t{segment.terms} + (has_lists ? 1 : 0) &&
					   coded + segment.empties + segment.nulls <= segment.documents &&
					   (!has_lists || coder == nullptr || coder->dimensions() == segment.longest)) ||
					  source.corrupt(segment.dictionary, "the header contradicts the metapage");
		   });
}

uint32_t OpenSegment::first_document(RowKind kind) const
{
	return kind == RowKind::kCoded ? 0 : end_document(static_cast<RowKind>(static_cast<int>(kind) - 1));
}

uint32_t OpenSegment::end_document(RowKind kind) const
{
	const Segment &segment = source.segment();
	const uint32_t with_values = segment.documents - segment.nulls;
	const uint32_t ends[] = {coded_documents(), with_values - segment.empties, with_values, segment.documents};
	return ends[static_cast<int>(kind)];
}

} /* namespace vecext::ivf */
