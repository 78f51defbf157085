/*
 * shared_copy.cpp: see shared_copy.h.
 */
#include "hnsw/copy/shared_copy.h"

extern "C" {
#include "access/xlog.h"
}

namespace vecext::hnsw {

namespace {

AttachedCopies attached_copies, copies_to_notify;

uint64 changed_offset(const packed::Shape &shape)
{
	return platform::kSegmentHeaderBytes + TYPEALIGN64(packed::kCacheLine, shape.nodes);
}

uint64 replay_offset(const packed::Shape &shape)
{
	return TYPEALIGN64(packed::kCacheLine, changed_offset(shape) + uint64{shape.nodes} * sizeof(uint32));
}

uint64 end_of_own_tables(const CopyShape &shape)
{
	if (shape.replayed_blocks == 0)
		return replay_offset(shape.graph);
	const uint64 tables =
		shape.graph.records * sizeof(uint64) + shape.replayed_blocks * (sizeof(uint32) + sizeof(uint8));
	return TYPEALIGN64(packed::kCacheLine, replay_offset(shape.graph) + tables);
}

/* The records of a sparse copy begin with an extent, so that its mostly untouched tables share no huge page with them. */
uint64 graph_offset(const CopyShape &shape)
{
	const uint64 least = end_of_own_tables(shape), tables = shape.graph.table_bytes();
	return shape.is_sparse ? TYPEALIGN64(platform::kExtentBytes, least + tables) - tables : least;
}

uint64 bytes_of_extents(const CopyShape &shape, uint32 records)
{
	return TYPEALIGN64(platform::kExtentBytes, graph_offset(shape) + shape.graph.bytes_for(records));
}

void detach_copy(SharedCopy &copy)
{
	if (copy.segment.memory != nullptr)
		platform::detach_segment(copy.segment);
	copy = {};
}

ReplayTables replay_tables(const CopyShape &shape, std::byte *memory)
{
	if (shape.replayed_blocks == 0)
		return {};
	auto *fingerprints = reinterpret_cast<uint64 *>(memory + replay_offset(shape.graph));
	auto *queue = reinterpret_cast<uint32 *>(fingerprints + shape.graph.records);
	return {shape.replayed_blocks, fingerprints, queue,
			reinterpret_cast<std::atomic<uint8> *>(queue + shape.replayed_blocks)};
}

void attach_copy(const EntryRef &ref, SharedCopy &copy)
{
	detach_copy(copy);
	CopyShape shape = {};
	int id = -1;
	with_directory([&](CopyDirectory &) {
		shape = ref.entry->shape;
		id = ref.state() >= CopyState::kBuilding ? ref.entry->segment : -1;
	});
	if (id < 0)
		return;
	const platform::Segment segment = platform::attach_segment(id, segment_bytes(shape));
	if (segment.memory == nullptr) {
		drop_copy(ref, Refusal::kNoSegment);
		return;
	}
	auto *header = reinterpret_cast<CopyHeader *>(segment.memory);
	copy = {
		.ref = ref,
		.segment = segment,
		.header = header,
		.marks = reinterpret_cast<uint8 *>(segment.memory + platform::kSegmentHeaderBytes),
		.changed = reinterpret_cast<uint32 *>(segment.memory + changed_offset(shape.graph)),
		.replay = replay_tables(shape, segment.memory),
		.graph = packed::Graph::view(shape.graph, &header->graph, segment.memory + graph_offset(shape)),
		.is_sparse = shape.is_sparse,
	};
}

} /* namespace */

uint64 segment_bytes(const CopyShape &shape)
{
	return bytes_of_extents(shape, shape.graph.records);
}

/* A sparse copy touches all of its hash table of rows. What it touches of the other tables is an estimate. */
uint64 copy_bytes(const CopyShape &shape, uint32 records)
{
	constexpr uint64 kStep = 16 << 10, kTableBytesPerRecord = 32;
	if (!shape.is_sparse)
		return bytes_of_extents(shape, records);
	const uint64 of_records = records * (shape.graph.record_bytes() + kTableBytesPerRecord);
	return kStep + TYPEALIGN64(kStep, shape.graph.row_slots() * sizeof(uint64) + of_records);
}

/* An extent of a sparse copy becomes a huge page only when records have filled it. */
void fill_copy(const SharedCopy &copy, uint32 record)
{
	CopyHeader &header = *copy.header;
	header.filled_bytes = copy_bytes(copy.shape(), record + 1);
	std::byte *first = copy.is_sparse ? copy.graph.codes : copy.segment.memory;
	const uint64 bytes = copy.is_sparse ? record * copy.graph.stride : header.filled_bytes.load();
	for (; header.extents < bytes / platform::kExtentBytes; header.extents++)
		if (platform::fill_extent(first + header.extents * platform::kExtentBytes))
			header.huge_bytes += platform::kExtentBytes;
}

const SharedCopy *AttachedCopies::find(const EntryRef &ref)
{
	if (ref.entry == nullptr)
		return nullptr;
	if (!was_used_)
		drops_seen_ = copy_directory()->drops;
	was_used_ = true;
	detach_dropped();
	if (ref.state() < CopyState::kBuilding)
		return nullptr;
	SharedCopy &copy = copies_[ref.entry - copy_directory()->entries];
	if (copy.ref != ref)
		attach_copy(ref, copy);
	if (copy.follows_replay() && !RecoveryInProgress())
		drop_copy(ref);
	/* While the entry is current the keeper holds the segment, so the id was not another's. */
	return copy.ref.is_current() ? &copy : nullptr;
}

void AttachedCopies::detach_dropped()
{
	if (!was_used_) /* there may be no directory */
		return;
	const uint32 drops = copy_directory()->drops;
	if (drops_seen_ == drops)
		return;
	drops_seen_ = drops;
	for (SharedCopy &copy : std::span(copies_, copy_directory()->used))
		if (copy.ref.entry != nullptr && !copy.ref.is_current())
			detach_copy(copy);
}

const SharedCopy *find_copy(const EntryRef &ref)
{
	return attached_copies.find(ref);
}

const SharedCopy *find_copy(Relation index)
{
	return find_copy(find_entry(index));
}

const SharedCopy *find_copy_to_notify(const EntryRef &ref)
{
	return copies_to_notify.find(ref);
}

void detach_dropped_copies()
{
	attached_copies.detach_dropped();
	copies_to_notify.detach_dropped();
}

} /* namespace vecext::hnsw */
