/*
 * refresh.cpp: see refresh.h. All vectors come first, because edges are coded from them. New records are
 * linked before old ones, so a search never follows an edge into a record without edges.
 */
#include "hnsw/copy/refresh.h"

extern "C" {
#include "utils/timestamp.h"
}

#include "hnsw/copy/node_source.h"
#include "vecext/packed/writer.h"

namespace vecext::hnsw {

namespace {

/* Its steps return false when the time is up or the copy is gone. */
struct Refresh {
	Relation index;
	const SharedCopy &copy;
	CopyHeader &header;
	TimestampTz until;
	NodeSource source;
	packed::Writer writer;

	bool may_go_on() const
	{
		PAUSE_POINT("copy step");
		CHECK_FOR_INTERRUPTS();
		return copy.ref.is_current() && (until == DT_NOEND || GetCurrentTimestamp() < until);
	}
	bool give_up(Refusal refusal) const
	{
		drop_copy(copy.ref, refusal);
		return false;
	}
};

/* The next copy gets more room. */
bool note_outgrown(const Refresh &refresh)
{
	with_directory([&](CopyDirectory &) {
		if (refresh.copy.ref.is_current())
			refresh.copy.ref.entry->least_records = refresh.header.graph.highest;
	});
	return refresh.give_up(Refusal::kNone);
}

bool fill_memory_for(const Refresh &refresh, uint32 record)
{
	CopyHeader &header = refresh.header;
	while (header.filled_bytes < copy_bytes(refresh.copy.graph.shape, record + 1)) {
		const Refusal refusal = reserve_copy_memory(refresh.copy.ref, header.filled_bytes + kExtentBytes, kExtentBytes);
		if (refusal != Refusal::kNone) {
			if (refresh.copy.ref.is_current())
				ereport(LOG, (errmsg("dropping the packed copy of hnsw index \"%s\", which has no room to grow",
									 RelationGetRelationName(refresh.index))));
			return refresh.give_up(refusal);
		}
		if (fill_extent(refresh.copy.segment.memory + header.filled_bytes))
			header.huge_bytes += kExtentBytes;
		header.filled_bytes += kExtentBytes;
	}
	return true;
}

bool add_to_copy(Refresh &refresh, uint32 node, ConstNodeRecord record)
{
	const packed::Graph &graph = refresh.copy.graph;
	const uint32 next = refresh.writer.next_record();
	if (node >= graph.shape.nodes || next >= graph.shape.records)
		return note_outgrown(refresh);
	if (graph.record_of(node) != packed::kNoRecord)
		return true;
	if (!fill_memory_for(refresh, next))
		return false;
	const Value value = refresh.source.value(record);
	if (value.data == nullptr)
		return refresh.give_up(Refusal::kDamage);
	refresh.writer.add(node, record.header(), value);
	return true;
}

void link_in_copy(Refresh &refresh, uint32 node)
{
	const ConstNodeRecord record = refresh.source.read(node);
	if (record.bytes != nullptr)
		refresh.writer.link(node, record);
}

bool add_all_blocks(Refresh &refresh)
{
	BlockNumber &block = refresh.header.next_block;
	if (block == InvalidBlockNumber)
		return true;
	const auto add = [&](uint32 node, ConstNodeRecord record) { return add_to_copy(refresh, node, record); };
	for (const BlockNumber blocks = RelationGetNumberOfBlocks(refresh.index); block < blocks; block++) {
		if (block + kReadAhead < blocks)
			PrefetchBuffer(refresh.index, MAIN_FORKNUM, block + kReadAhead);
		if (!refresh.may_go_on() || !refresh.source.all_in_block(block, add))
			return false;
	}
	block = InvalidBlockNumber;
	return true;
}

bool replace_changed_nodes(Refresh &refresh)
{
	for (const uint32 node : std::span(refresh.copy.changed, refresh.header.changed_count)) {
		if ((refresh.copy.marks[node] & kNodeReplaced) == 0)
			continue;
		if (!refresh.may_go_on())
			return false;
		refresh.writer.remove(node);
		const ConstNodeRecord record = refresh.source.read(node);
		if (record.bytes != nullptr && !add_to_copy(refresh, node, record))
			return false;
		refresh.copy.marks[node] &= ~kNodeReplaced;
	}
	return true;
}

/* True also if there is nothing to do. */
bool link_if_new(Refresh &refresh, uint32 record)
{
	const packed::Head &head = refresh.copy.graph.head(record);
	if (record == packed::kNoRecord || head.state == NodeState::kFree || head.linked)
		return true;
	if (!refresh.may_go_on())
		return false;
	link_in_copy(refresh, head.node);
	return true;
}

bool link_new_records(Refresh &refresh)
{
	CopyHeader &header = refresh.header;
	for (; header.last_linked < header.graph.highest; header.last_linked++)
		if (!link_if_new(refresh, header.last_linked + 1))
			return false;
	/* These are records that were used before. */
	for (const uint32 node : std::span(refresh.copy.changed, header.changed_count))
		if (!link_if_new(refresh, refresh.copy.graph.record_of(node)))
			return false;
	return true;
}

bool link_changed_nodes(Refresh &refresh)
{
	for (uint32 &count = refresh.header.changed_count; count > 0; count--) {
		if (!refresh.may_go_on())
			return false;
		const uint32 node = refresh.copy.changed[count - 1];
		link_in_copy(refresh, node);
		refresh.copy.marks[node] = 0;
	}
	refresh.writer.reuse_removed();
	return true;
}

} /* namespace */

bool complete_copy(PageGraph &graph, const SharedCopy &copy, BufferAccessStrategy strategy, TimestampTz until)
{
	const IndexState state = read_meta(graph.index()).state;
	if (state.centre_version != copy.header->centre_version) {
		drop_copy(copy.ref);
		return false;
	}
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "hnsw copy", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	Refresh refresh = {graph.index(), copy, *copy.header, until, NodeSource(graph, strategy), {}};
	refresh.writer.init(pg::context_arena(context), copy.graph, &graph.handle().space);
	const bool complete = add_all_blocks(refresh) && replace_changed_nodes(refresh) && link_new_records(refresh) &&
						  link_changed_nodes(refresh);
	if (complete)
		copy.graph.state->entry = copy.graph.record_of(state.entry_point);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	return complete;
}

void refresh_copy(PageGraph &graph)
{
	const SharedCopy *copy = find_copy(graph.index());
	if (copy != nullptr && copy->ref.state() == CopyState::kReady)
		complete_copy(graph, *copy, nullptr, DT_NOEND);
}

} /* namespace vecext::hnsw */
