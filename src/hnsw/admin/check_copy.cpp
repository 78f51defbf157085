/*
 * check_copy.cpp: compares the packed copy with the pages, in short turns beside writers. Nodes whose
 * changes are noted but not yet applied are left out. A standby's copy is compared only while it is level
 * with replay.
 */
#include "hnsw/admin/check.h"

#include "hnsw/copy/node_source.h"
#include "hnsw/copy/replay.h"
#include "hnsw/copy/shared_copy.h"
#include "vecext/packed/writer.h"

namespace vecext::hnsw {

namespace {

constexpr BlockNumber kBlocksPerTurn = 1024;

/* An edge to a node that waits to be replaced changes with the next refresh. */
bool waits_for_refresh(const SharedCopy &copy, uint32 node, ConstNodeRecord record)
{
	const auto has_mark = [&](uint32 id, uint8 mark) { return id < copy.graph.shape.nodes && copy.marks[id] & mark; };
	return has_mark(node, kNodeStacked) || std::any_of(record.ids(), record.ids() + record.header().slots_used,
													   [&](uint32 id) { return has_mark(id, kNodeReplaced); });
}

/* False if there is no copy to go on with. */
bool compare_blocks(CheckRun &run, BlockNumber first)
{
	const SharedCopy *copy = find_copy(run.index);
	if (copy == nullptr || copy->ref.state() != CopyState::kReady ||
		copy->header->centre_version != run.handle->centre_version)
		return false;
	NodeSource source(run.graph, run.strategy);
	packed::Writer writer;
	writer.init(pg::context_arena(CurrentMemoryContext), copy->graph, &run.handle->space);
	const auto compare = [&](uint32 node, ConstNodeRecord record) {
		if (record.header().slots_used > record.layout->slots || waits_for_refresh(*copy, node, record))
			return true;
		const Value value = source.value(record);
		const char *difference = value.data != nullptr ? writer.difference(node, record, value) : nullptr;
		if (difference != nullptr && copy->follows_replay() && !is_level_with_replay(*copy))
			return false;
		if (difference != nullptr && copy->ref.is_current())
			report(run, Severity::kError, block_of(run.handle->format, node), slot_of(run.handle->format, node),
				   "the packed copy has %s", difference);
		return copy->ref.is_current();
	};
	for (BlockNumber block = first; block < Min(first + kBlocksPerTurn, run.blocks); block++) {
		CHECK_FOR_INTERRUPTS();
		if (!source.all_in_block(block, compare))
			return false;
	}
	return true;
}

} /* namespace */

void check_copy(CheckRun &run)
{
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "hnsw check copy", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	bool more = find_entry(run.index).state() == CopyState::kReady;
	for (BlockNumber first = 0; more && first < run.blocks; first += kBlocksPerTurn) {
		pages::lock_writer_after_vacuum(run.index, ShareLock);
		more = compare_blocks(run, first);
		UnlockPage(run.index, kGraphLock, ShareLock);
		MemoryContextReset(context);
	}
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
}

} /* namespace vecext::hnsw */
