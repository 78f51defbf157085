/*
 * refresh.cpp: see refresh.h. All records are added first, because edges name them. New records are
 * linked before old ones, so a search never follows an edge into a record without edges.
 */
#include "hnsw/copy/refresh.h"

extern "C" {
#include "access/xact.h"
#include "common/hashfn.h"
#include "utils/timestamp.h"
}

#include "hnsw/copy/changes.h"
#include "hnsw/copy/node_source.h"
#include "hnsw/copy/replay.h"
#include "vecext/packed/writer.h"

namespace vecext::hnsw {

namespace {

/* Its steps return false when the time is up or the copy is gone. */
struct Refresh {
	Relation index;
	const SharedCopy &copy;
	CopyHeader &header;
	TimestampTz until;
	XLogRecPtr noted; /* on a standby: the marks cover all changes up to here */
	uint32 value_bytes;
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
	const uint64 filled = refresh.header.filled_bytes, needed = copy_bytes(refresh.copy.shape(), record + 1);
	if (needed <= filled)
		return true;
	const Refusal refusal = reserve_copy_memory(refresh.copy.ref, needed, needed - filled);
	if (refusal != Refusal::kNone) {
		if (refresh.copy.ref.is_current())
			ereport(LOG, (errmsg("dropping the packed copy of hnsw index \"%s\", which has no room to grow",
								 RelationGetRelationName(refresh.index))));
		return refresh.give_up(refusal);
	}
	fill_copy(refresh.copy, record);
	return true;
}

uint64 fingerprint_of(const Refresh &refresh, ConstNodeRecord record, const Value &value)
{
	return hash_bytes_extended(static_cast<const unsigned char *>(value.data), static_cast<int>(refresh.value_bytes),
							   record.header().level);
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
	/* Replay may have freed the node since its page was read. Then it is queued again. */
	if (value.data == nullptr)
		return refresh.copy.follows_replay() || refresh.give_up(Refusal::kDamage);
	if (refresh.copy.follows_replay())
		refresh.copy.replay.fingerprints[next] = fingerprint_of(refresh, record, value);
	refresh.writer.add(node, record.header(), value, refresh.source.rounding_error());
	return true;
}

void link_in_copy(Refresh &refresh, uint32 node)
{
	if (refresh.copy.graph.record_of(node) == packed::kNoRecord)
		return;
	if (refresh.until == DT_NOEND) { /* the writer has just changed these pages, one node on each */
		refresh.source.graph().visit(node, [&](ConstNodeRecord record) { refresh.writer.link(node, record); });
		return;
	}
	const ConstNodeRecord record = refresh.source.read(node);
	if (record.bytes == nullptr)
		return;
	/* A page that replay has changed since the marks were taken will be marked again. */
	using Unknown = packed::Writer::Unknown;
	const bool is_ahead = refresh.copy.follows_replay() && refresh.source.page_lsn() > refresh.noted;
	refresh.writer.link(node, record, is_ahead ? Unknown::kKeep : Unknown::kFree);
}

bool add_all_blocks(Refresh &refresh)
{
	BlockNumber &block = refresh.header.next_block;
	if (block == InvalidBlockNumber)
		return true;
	const auto add = [&](uint32 node, ConstNodeRecord record) { return add_to_copy(refresh, node, record); };
	for (const BlockNumber blocks = RelationGetNumberOfBlocks(refresh.index); block < blocks; block++) {
		pg::vacuum_delay(); /* if VACUUM is the builder */
		if (block + kReadAhead < blocks)
			PrefetchBuffer(refresh.index, MAIN_FORKNUM, block + kReadAhead);
		if (!refresh.may_go_on() || !refresh.source.all_in_block(block, add))
			return false;
	}
	block = InvalidBlockNumber;
	return true;
}

/* Whether a node that replay changed still has the vector of its record in the copy. A node's version cannot
 * tell, because it starts anew when its page is freed. */
bool has_same_vector(Refresh &refresh, uint32 node, ConstNodeRecord record)
{
	const uint32 in_copy = refresh.copy.graph.record_of(node);
	if (in_copy == packed::kNoRecord || record.bytes == nullptr)
		return false;
	if ((refresh.copy.marks[node] & kNodeReplaced) == 0 && refresh.source.page_lsn() <= refresh.noted)
		return true;
	const Value value = refresh.source.value(record);
	return value.data != nullptr && refresh.copy.replay.fingerprints[in_copy] == fingerprint_of(refresh, record, value);
}

bool renew_node(Refresh &refresh, uint32 node)
{
	const ConstNodeRecord record = refresh.source.read(node);
	if (refresh.copy.follows_replay() && has_same_vector(refresh, node, record)) {
		packed::set_rows(refresh.copy.graph, node, record.header());
		return true;
	}
	refresh.writer.remove(node);
	return record.bytes == nullptr || add_to_copy(refresh, node, record);
}

bool renew_changed_nodes(Refresh &refresh)
{
	constexpr uint8 kToRenew = kNodeReplaced | kNodeReplayed;
	for (const uint32 node : std::span(refresh.copy.changed, refresh.header.changed_count)) {
		if ((refresh.copy.marks[node] & kToRenew) == 0)
			continue;
		if (!refresh.may_go_on() || !renew_node(refresh, node))
			return false;
		refresh.copy.marks[node] &= ~kToRenew;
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
	return true;
}

void finish_refresh(Refresh &refresh, uint32 entry_point)
{
	const SharedCopy &copy = refresh.copy;
	copy.graph.state->entry = copy.graph.record_of(entry_point);
	refresh.header.applied = refresh.header.taken.load();
	/* A standby can see a node freed before it has heard that the edges to it are gone. */
	if (copy.graph.state->retired > 0 && (!copy.follows_replay() || is_level_with_replay(copy)))
		refresh.writer.reuse_removed();
}

} /* namespace */

bool complete_copy(PageGraph &graph, const SharedCopy &copy, BufferAccessStrategy strategy, TimestampTz until)
{
	const XLogRecPtr noted = copy_directory()->wal_read;
	if (copy.follows_replay())
		take_replayed_blocks(copy);
	const IndexState state = read_meta(graph.index()).state;
	if (state.centre_version != copy.header->centre_version) {
		drop_copy(copy.ref);
		return false;
	}
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "hnsw copy", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	Refresh refresh = {graph.index(),
					   copy,
					   *copy.header,
					   until,
					   noted,
					   graph.handle().value_bytes(nullptr),
					   NodeSource(graph, strategy),
					   {}};
	refresh.writer.init(pg::context_arena(context), copy.graph, &graph.handle().space);
	const bool complete = add_all_blocks(refresh) && renew_changed_nodes(refresh) && link_new_records(refresh) &&
						  link_changed_nodes(refresh);
	if (complete)
		finish_refresh(refresh, state.entry_point);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	return complete;
}

void refresh_copy(PageGraph &graph)
{
	const SharedCopy *copy = find_copy(graph.index());
	if (copy == nullptr || copy->ref.state() != CopyState::kReady)
		return;
	const packed::Graph &packed = copy->graph;
	if (copy->header->changed_count > 0 ||
		packed.state->entry != packed.record_of(read_meta(graph.index()).state.entry_point))
		complete_copy(graph, *copy, nullptr, DT_NOEND);
}

bool keep_up_with_replay(Relation index, const IndexHandle &handle, const SharedCopy &copy)
{
	/* What five merged rows or thirty appended ones change. More is left to the follower. */
	constexpr uint64 kMostBlocks = 64;
	constexpr int kMostMilliseconds = 2;
	if (!copy.follows_replay() || is_level_with_replay(copy))
		return true;
	/* The processes of a parallel query share their locks. */
	const uint64 blocks = replay_backlog(copy);
	if (blocks == 0 || blocks > kMostBlocks || IsInParallelMode() ||
		!ConditionalLockPage(index, kGraphLock, ExclusiveLock))
		return false;
	PageGraph graph;
	graph.init(index, &handle, CurrentMemoryContext);
	const TimestampTz until = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kMostMilliseconds);
	const bool complete = complete_copy(graph, copy, nullptr, until);
	UnlockPage(index, kGraphLock, ExclusiveLock);
	return complete && is_level_with_replay(copy);
}

} /* namespace vecext::hnsw */
