/*
 * recent_values.cpp: see recent_values.h. Nothing invalidates an entry, so its node is checked before each use.
 */
#include "hnsw/write/recent_values.h"

extern "C" {
#include "common/hashfn.h"
}

namespace vecext::hnsw {

namespace {

struct RecentValue {
	Oid index;
	uint32 hash, node;
};

RecentValue &recent_value_at(uint32 hash)
{
	constexpr uint32 kEntries = 16384;
	static RecentValue entries[kEntries];
	return entries[hash % kEntries];
}

/* Several indexes may get the same values. */
uint32 hash_in_index(Relation index, const IndexedValue &value)
{
	return hash_bytes(static_cast<const uint8 *>(value.value.data), static_cast<int>(value.bytes)) +
		   RelationGetRelid(index);
}

} /* namespace */

void remember_node(NeighbourSearch &search, const IndexedValue &value, uint32 node)
{
	if (search.distance().metric() != Metric::kInnerProduct)
		return;
	Relation index = search.graph().index();
	const uint32 hash = hash_in_index(index, value);
	recent_value_at(hash) = {RelationGetRelid(index), hash, node};
}

uint32 remembered_node(NeighbourSearch &search, const IndexedValue &value)
{
	if (search.distance().metric() != Metric::kInnerProduct)
		return kNoNode;
	Relation index = search.graph().index();
	const uint32 hash = hash_in_index(index, value);
	const RecentValue recent = recent_value_at(hash);
	if (recent.index != RelationGetRelid(index) || recent.hash != hash ||
		block_of(search.graph().handle().format, recent.node) >= RelationGetNumberOfBlocks(index))
		return kNoNode;
	FoundNode node = {};
	NodeHeader header = {};
	const bool is_live = search.load_node(recent.node, &node, &header) && header.state == NodeState::kLive;
	return is_live && header.level == 0 && search.has_same_value(node) ? recent.node : kNoNode;
}

} /* namespace vecext::hnsw */
