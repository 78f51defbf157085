/*
 * centre.cpp: see centre.h.
 */
#include <algorithm>
#include <new>

#include "inverted/pages/centre.h"

#include "inverted/pages/segment_reader.h"
#include "pg/arena.h"

namespace vecext::inverted {

namespace {

Result<const ivf::Coder *> try_read_coder(Relation index, const MetaPage &meta, const CentrePlace &place)
{
	if (!is_dense(meta.kind()) || place.number == 0)
		return static_cast<const ivf::Coder *>(nullptr);
	const auto dimensions = static_cast<uint32>(meta.dimensions);
	const Size bytes = ivf::centre_bytes(dimensions);
	auto *centre = static_cast<uint8 *>(palloc(bytes));
	SegmentReader reader(index, meta);
	for (Size done = 0; done < bytes; done += postings::kPageBytes) {
		const BlockNumber block = place.blocks[done / postings::kPageBytes];
		const uint8 *content = reader.read(place.number, block, kCentrePage);
		if (content == nullptr)
			return Status::error(ErrorKind::kCancelled, "block %u is not a page of the centre", block);
		memcpy(centre + done, content, std::min(bytes - done, postings::kPageBytes));
		reader.release();
	}
	auto *coder = new (palloc(sizeof(ivf::Coder))) ivf::Coder;
	const Status status =
		coder->init(pg::context_arena(CurrentMemoryContext), dense_metric(meta.similarity), dimensions, centre);
	if (!status.is_ok())
		return status;
	return coder;
}

} /* namespace */

Result<Coders> try_read_coders(Relation index, const MetaPage &meta)
{
	const Result<const ivf::Coder *> current = try_read_coder(index, meta, meta.centre);
	if (!current.is_ok())
		return current.status();
	const Result<const ivf::Coder *> former = try_read_coder(index, meta, meta.former_centre);
	if (!former.is_ok())
		return former.status();
	return Coders{current.value(), former.value()};
}

Coders read_coders(Relation index, MetaPage &meta)
{
	for (;; meta = read_meta(index)) {
		const Result<Coders> coders = try_read_coders(index, meta);
		if (coders.is_ok())
			return coders.value();
		if (!postings::is_missing_page(coders.status()) || !is_outdated(index, meta))
			raise_if_damaged(index, coders.status());
	}
}

CentrePlace write_centre(postings::PageWriter &writer, uint64 segment, std::span<const uint8> centre)
{
	CentrePlace place = {segment, {}};
	for (BlockNumber *block = place.blocks; !centre.empty(); block++) {
		const Size size = std::min(centre.size(), postings::kPageBytes);
		*block = writer.allocate();
		writer.write(*block, kCentrePage, centre.data(), size);
		centre = centre.subspan(size);
	}
	return place;
}

uint32 centre_pages(const MetaPage &meta)
{
	const auto is_used = [](BlockNumber block) { return block != kMetaBlock; };
	return std::ranges::count_if(meta.centre.blocks, is_used) +
		   std::ranges::count_if(meta.former_centre.blocks, is_used);
}

uint64 rows_with_vectors(const MetaPage &meta)
{
	uint64 rows = 0;
	for (const Segment &segment : meta.segments.all())
		rows += segment.terms > 0 ? segment.documents - segment.nulls - segment.empties : 0;
	return rows;
}

bool is_survey_due(const MetaPage &meta, uint64 appended)
{
	constexpr uint64 kFewestNewRows = 256, kRowsPerNewRow = 16;
	return appended >= meta.surveyed_rows + Max(kFewestNewRows, rows_with_vectors(meta) / kRowsPerNewRow);
}

} /* namespace vecext::inverted */
