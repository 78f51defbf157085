/* documents.cpp: see documents.h. */
#include "core/multivector/documents.h"

#include <cmath>

namespace vecext::multivector {
namespace {

bool has_valid_streams(const postings::Segment &segment, const SegmentHeader &header)
{
	const auto is_valid = [&](const Stream &stream, PageKind kind, size_t unit) {
		return stream.kind == kind && stream.pages() <= segment.pages && stream.bytes % unit == 0;
	};
	const size_t row_bytes = coded_row_bytes(segment.longest);
	return is_valid(header.extents, PageKind::kExtents, sizeof(Extent)) &&
		   is_valid(header.sets, PageKind::kSets, sizeof(uint16_t)) &&
		   is_valid(header.codes, PageKind::kCodes, row_bytes) &&
		   is_valid(header.centroids, PageKind::kCentroids, row_bytes) &&
		   header.extents.bytes / sizeof(Extent) == segment.documents + uint64_t{1} &&
		   header.codes.bytes / row_bytes == segment.postings && header.centroids.bytes / row_bytes == segment.terms;
}

} /* namespace */

bool read_header(postings::Source &source, SegmentHeader &header)
{
	const postings::Segment &segment = source.segment();
	return source.check_counts() &&
		   source.with_page(segment.dictionary, PageKind::kHeader, [&](const uint8_t *content) {
			   header = postings::read_as<SegmentHeader>(content);
			   return (has_valid_streams(segment, header) && segment.terms <= UINT16_MAX &&
					   std::isfinite(header.radius) && header.radius >= 0) ||
					  source.corrupt(segment.dictionary, "the header contradicts the metapage");
		   });
}

DocumentReader::DocumentReader(Arena arena, postings::Source &source, const SegmentHeader &header)
	: source_(&source), dimensions_(source.segment().longest), extents_(arena, source, header.extents),
	  sets_(arena, source, header.sets), codes_(arena, source, header.codes),
	  centroids_(arena, source, header.centroids)
{
}

bool DocumentReader::read_codes(uint32_t document, CodedRows &codes)
{
	Extent first = {}, end = {};
	if (!read_extents(document, first, end))
		return false;
	codes = {nullptr, static_cast<uint32_t>(end.row - first.row), dimensions_};
	if (codes.rows == 0)
		return true;
	codes.bytes = codes_.read(first.row * coded_row_bytes(dimensions_), codes.size());
	return codes.bytes != nullptr;
}

bool DocumentReader::read_set(uint32_t document, std::span<const uint16_t> &set)
{
	Extent first = {}, end = {};
	set = {};
	if (!read_extents(document, first, end))
		return false;
	const size_t size = end.member - first.member;
	if (size == 0)
		return true;
	const uint8_t *bytes = sets_.read_ahead(first.member * sizeof(uint16_t), size * sizeof(uint16_t));
	if (bytes != nullptr)
		set = {reinterpret_cast<const uint16_t *>(bytes), size};
	return bytes != nullptr;
}

void DocumentReader::close()
{
	for (StreamReader *reader : {&extents_, &sets_, &codes_, &centroids_})
		reader->close();
}

bool DocumentReader::read_extents(uint32_t document, Extent &first, Extent &end)
{
	const uint8_t *bytes = extents_.read_ahead(uint64_t{document} * sizeof(Extent), 2 * sizeof(Extent));
	if (bytes == nullptr)
		return false;
	first = postings::read_as<Extent>(bytes);
	end = postings::read_as<Extent>(bytes + sizeof(Extent));
	/* Descending extents wrap around, and fail these tests too. */
	const uint64_t rows = end.row - first.row;
	return (rows <= kMaxElements && rows * dimensions_ <= kMaxElements && end.member - first.member <= rows &&
			(rows == 0 || dimensions_ > 0)) ||
		   source_->corrupt("the extent of a document is out of range");
}

} /* namespace vecext::multivector */
