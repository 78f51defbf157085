/*
 * centre.cpp: see centre.h.
 */
#include <algorithm>
#include <new>

#include "inverted/pages/centre.h"

#include "inverted/pages/segment_reader.h"
#include "pg/arena.h"

namespace vecext::inverted {

Result<const ivf::Coder *> try_read_coder(Relation index, const MetaPage &meta)
{
	if (!meta.has_centre())
		return static_cast<const ivf::Coder *>(nullptr);
	const auto dimensions = static_cast<uint32>(meta.dimensions);
	const Size bytes = ivf::centre_bytes(dimensions);
	auto *centre = static_cast<uint8 *>(palloc(bytes));
	SegmentReader reader(index, meta);
	for (Size done = 0; done < bytes; done += postings::kPageBytes) {
		const BlockNumber block = meta.centre.blocks[done / postings::kPageBytes];
		const uint8 *content = reader.read(meta.centre.number, block, kCentrePage);
		if (content == nullptr)
			return Status::error(ErrorKind::kCorruption, "block %u is not a page of the centre", block);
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

const ivf::Coder *read_coder(Relation index, const MetaPage &meta)
{
	const Result<const ivf::Coder *> coder = try_read_coder(index, meta);
	if (!coder.is_ok())
		raise_if_damaged(index, coder.status());
	return coder.value();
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
	return std::ranges::count_if(meta.centre.blocks, [](BlockNumber block) { return block != kMetaBlock; });
}

} /* namespace vecext::inverted */
