/*
 * insert_loaded.cpp: see insert_loaded.h.
 */
#include "hnsw/write/insert_loaded.h"

extern "C" {
#include "commands/progress.h"
#include "pgstat.h"
#include "utils/memutils.h"
}

#include "hnsw/copy/machine_memory.h"
#include "hnsw/pages/options.h"
#include "hnsw/write/graph_insert.h"

namespace vecext::hnsw {

namespace {

/* A writer lasts for so many nodes. The next one fits its map of buffers to the grown index. */
constexpr uint32 kNodesPerWriter = 2048;

EdgeWriter *make_writer(Relation index)
{
	pg::refit_recent_buffers(index);
	auto *writer = static_cast<EdgeWriter *>(palloc0(sizeof(EdgeWriter)));
	writer->init(index, copy_handle(cached_handle(index, read_meta(index)), CurrentMemoryContext),
				 CurrentMemoryContext);
	return writer;
}

/* Returns the number of nodes that its rows became. */
uint32 insert_node(EdgeWriter &writer, GraphBuilder &loaded, uint32 id, MemoryContext row_context)
{
	const NodeHeader &header = loaded.record(0, id).header();
	const IndexedValue value = {loaded.value(id), writer.graph().handle().value_bytes(nullptr)};
	MemoryContext caller = MemoryContextSwitchTo(row_context);
	uint32 nodes = 0;
	for (const RowId &row : std::span(header.rows, header.row_count))
		nodes += insert_row(writer, row, value, {InvalidBlockNumber, 0}, kNoSource).how == Inserted::kAsNode;
	MemoryContextSwitchTo(caller);
	MemoryContextReset(row_context);
	return nodes;
}

} /* namespace */

bool links_on_pages(Relation index, const IndexFormat &format, const GraphBuilder &loaded)
{
	if (!format.exact_in_heap() || RelationUsesLocalBuffers(index) || loaded.bytes_in_files() == 0)
		return false;
	if (hnsw_debug_build_on_pages)
		return true;
	const uint64 cache = read_machine_memory("").available;
	const uint64 index_bytes = uint64{loaded.node_count()} / format.slots_per_page[0] * BLCKSZ;
	return loaded.bytes_to_cache() > cache && index_bytes <= Max(cache, uint64{BLCKSZ} * NBuffers);
}

void insert_loaded(Relation index, GraphBuilder &loaded, uint32 step, uint64 rows_done)
{
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "hnsw build on pages", ALLOCSET_DEFAULT_SIZES);
	MemoryContext row_context = AllocSetContextCreate(CurrentMemoryContext, "hnsw build row", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	EdgeWriter *writer = nullptr;
	uint64 nodes = 0;
	const uint32 count = loaded.node_count();
	for (uint32 id = 0; id < count; id++) {
		CHECK_FOR_INTERRUPTS();
		if (id % kNodesPerWriter == 0) {
			MemoryContextReset(context);
			writer = make_writer(index);
		}
		if (count - id > kRecordsAhead)
			loaded.read_ahead(id + kRecordsAhead);
		if (id % step == 0)
			continue;
		nodes += insert_node(*writer, loaded, id, row_context);
		rows_done += loaded.record(0, id).header().row_count;
		pgstat_progress_update_param(PROGRESS_CREATEIDX_TUPLES_DONE, static_cast<int64>(rows_done));
	}
	count_new_nodes(index, nodes);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	MemoryContextDelete(row_context);
}

} /* namespace vecext::hnsw */
