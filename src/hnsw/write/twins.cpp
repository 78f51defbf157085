/*
 * twins.cpp: see twins.h.
 */
#include "hnsw/write/twins.h"

extern "C" {
#include "access/htup_details.h"
#include "access/table.h"
#include "access/tableam.h"
#include "storage/lmgr.h"
#include "utils/snapmgr.h"
}

namespace vecext::hnsw {

namespace {

/* Null if that would mean to wait under the graph lock. VACUUM may skip an invalid index, whose rows can then lie
 * beyond the table's end. */
Relation try_open_table(Relation index)
{
	const Oid table = index->rd_index->indrelid;
	if (!index->rd_index->indisvalid || !ConditionalLockRelationOid(table, AccessShareLock))
		return nullptr;
	return table_open(table, NoLock);
}

/* A bit for each row of which the table has no version left. A row that is merely dead must stay, because a standby
 * may still see it. Pruning has settled that conflict, and the fetch itself prunes a full page. */
uint32 pruned_rows(PageGraph &graph, uint32 id)
{
	NodeHeader header = {};
	graph.visit(id, [&](ConstNodeRecord record) { header = record.header(); });
	Relation table = try_open_table(graph.index());
	if (table == nullptr)
		return 0;
	uint32 pruned = 0;
	for (uint32 i = 0; i < header.row_count; i++) {
		ItemPointerData tid = tid_of(header.rows[i]);
		if (!table_index_fetch_tuple_check(table, &tid, SnapshotAny, nullptr))
			pruned |= 1U << i;
	}
	table_close(table, AccessShareLock);
	return pruned;
}

bool join_twin(PageGraph &graph, uint32 id, const RowId &row, const PendingSource &source)
{
	if (add_row(graph, id, row, source))
		return true;
	const uint32 pruned = pruned_rows(graph, id);
	return pruned != 0 && add_row(graph, id, row, source, pruned);
}

} /* namespace */

bool join_twins(NeighbourSearch &search, uint32 head, const RowId &row, const PendingSource &source)
{
	/* They hold the versions of a row that fill a page of the table before it is pruned. */
	constexpr uint32 kMostTried = MaxHeapTuplesPerPage / kMaxRowsPerNode + 1;
	uint32 tried[kMostTried], count = 0;
	for (uint32 id = head; id != kNoNode && count < kMostTried; id = next_twin(search, id, {tried, count})) {
		if (join_twin(search.graph(), id, row, source))
			return true;
		tried[count++] = id;
	}
	return false;
}

uint32 next_twin(NeighbourSearch &search, uint32 id, std::span<const uint32> known)
{
	FoundNode *neighbours = nullptr;
	const uint32 count = search.load_neighbours(id, &neighbours);
	for (const FoundNode &node : std::span(neighbours, count))
		if (std::ranges::find(known, node.id) == known.end() && search.has_same_value(node))
			return node.id;
	return kNoNode;
}

} /* namespace vecext::hnsw */
