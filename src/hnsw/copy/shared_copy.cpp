/*
 * shared_copy.cpp: see shared_copy.h.
 */
#include "hnsw/copy/shared_copy.h"

namespace vecext::hnsw {

namespace {

/* By the number of their entry. */
SharedCopy attached_copies[kMostCopies];
uint32 drops_seen;

uint64 changed_offset(const packed::Shape &shape)
{
	return kSegmentHeaderBytes + TYPEALIGN64(packed::kCacheLine, shape.nodes);
}

uint64 graph_offset(const packed::Shape &shape)
{
	return TYPEALIGN64(packed::kCacheLine, changed_offset(shape) + uint64{shape.nodes} * sizeof(uint32));
}

void detach_copy(SharedCopy &copy)
{
	if (copy.segment.memory != nullptr)
		detach_segment(copy.segment);
	copy = {};
}

void detach_dropped_copies(const CopyDirectory &directory)
{
	if (drops_seen == directory.drops)
		return;
	drops_seen = directory.drops;
	for (SharedCopy &copy : attached_copies)
		if (!copy.ref.is_current())
			detach_copy(copy);
}

void attach_copy(const EntryRef &ref, SharedCopy &copy)
{
	detach_copy(copy);
	packed::Shape shape = {};
	int id = -1;
	with_directory([&](CopyDirectory &) {
		shape = ref.entry->shape;
		id = ref.state() >= CopyState::kBuilding ? ref.entry->segment : -1;
	});
	if (id < 0)
		return;
	const Segment segment = attach_segment(id, copy_bytes(shape, shape.records));
	if (segment.memory == nullptr) {
		drop_copy(ref, Refusal::kNoSegment);
		return;
	}
	auto *header = reinterpret_cast<CopyHeader *>(segment.memory);
	copy = {
		.ref = ref,
		.segment = segment,
		.header = header,
		.marks = reinterpret_cast<uint8 *>(segment.memory + kSegmentHeaderBytes),
		.changed = reinterpret_cast<uint32 *>(segment.memory + changed_offset(shape)),
		.graph = {shape, &header->graph, segment.memory + graph_offset(shape)},
	};
}

} /* namespace */

uint64 copy_bytes(const packed::Shape &shape, uint32 records)
{
	return TYPEALIGN64(kExtentBytes, graph_offset(shape) + shape.bytes_for(records));
}

const SharedCopy *find_copy(Relation index)
{
	const EntryRef ref = find_entry(index);
	if (ref.entry == nullptr)
		return nullptr;
	detach_dropped_copies(*copy_directory());
	if (ref.state() < CopyState::kBuilding)
		return nullptr;
	SharedCopy &copy = attached_copies[ref.entry - copy_directory()->entries];
	if (copy.ref != ref)
		attach_copy(ref, copy);
	/* While the entry is current the keeper holds the segment, so the id was not another's. */
	return copy.ref.is_current() ? &copy : nullptr;
}

} /* namespace vecext::hnsw */
