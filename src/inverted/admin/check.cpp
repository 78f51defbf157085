/*
 * check.cpp: inverted_check(index, heap), which returns the faults of an index as rows.
 *
 * With `heap` it also compares the index with the table. Each visible row must have exactly the
 * entries of its value. No row may point to a free line pointer, because it would come back as another row.
 */
#include <algorithm>
#include <tuple>

#include "inverted/access_method.h"

extern "C" {
#include "access/tableam.h"
#include "access/xact.h"
#include "catalog/index.h"
#include "catalog/pg_am_d.h"
#include "funcapi.h"
#include "utils/builtins.h"
#include "utils/memutils.h"
}

#include "inverted/admin/inventory.h"
#include "inverted/pages/index_entries.h"
#include "pages/buffer_reuse.h"
#include "pages/inspect.h"

namespace vecext::inverted {

namespace {

uint64 listed_address(const ListedRow &row)
{
	return address_of(row.entry.row());
}

Inventory &sorted_inventory(Relation index)
{
	Inventory &found = *take_inventory(index, InventoryScope::kFaultsAndRows);
	std::sort(found.rows.begin(), found.rows.end(), [](const ListedRow &a, const ListedRow &b) {
		CHECK_FOR_INTERRUPTS();
		return std::tuple(listed_address(a), a.block, a.slot) < std::tuple(listed_address(b), b.block, b.slot);
	});
	return found;
}

std::span<ListedRow> entries_of(Inventory &found, postings::Row row)
{
	return std::ranges::equal_range(found.rows, address_of(row), {}, listed_address);
}

void report_row(Inventory &found, const ListedRow &row, const char *fault)
{
	found.report(row.block, row.slot, "row (%u,%u) %s", row.entry.block, row.entry.row().offset, fault);
}

/* Marks the entries that have one of the values. Entries mostly come in the order of the values, so each
 * search begins where the last one ended. */
void pair_with_values(const Inventory &found, std::span<ListedRow> entries, std::span<const IndexedValue> values)
{
	size_t next = 0;
	for (const IndexedValue &value : values)
		for (size_t tried = 0; tried < entries.size(); tried++) {
			CHECK_FOR_INTERRUPTS();
			ListedRow &row = entries[next++ % entries.size()];
			if (!row.is_paired && found.has_value(row, value)) {
				row.is_paired = true;
				break;
			}
		}
}

/* The row was committed before the index was read. Earlier rows at its address were removed before
 * that, and later ones cannot exist yet. So concurrent work causes no false finding here. */
void compare_visible_row(Inventory &found, postings::Row address, std::span<const IndexedValue> values)
{
	const std::span<ListedRow> entries = entries_of(found, address);
	if (entries.empty() && found.is_complete)
		found.report(InvalidBlockNumber, -1, "row (%u,%u) of the table is not in the index", address.block,
					 address.offset);
	if (!entries.empty() && entries.size() < values.size() && found.is_complete)
		report_row(found, entries[0], "has more texts in the table");
	pair_with_values(found, entries, values);
	for (ListedRow &row : entries) {
		row.is_visible = true;
		if (entries.size() > values.size())
			report_row(found, row, "is in the index more than once");
		if (!row.is_paired && !(values.size() == 1 && found.has_value(row, values[0])))
			report_row(found, row, "has another value in the table");
		/* Marks on a standby are the primary's, and say nothing about what is visible here. */
		if (row.entry.is_killed() && !TransactionStartedDuringRecovery())
			report_row(found, row, "is marked as dead but visible in the table");
	}
}

struct TableComparison {
	Inventory &found;
	EntryMaker maker;
	MemoryContext row_context;
	pages::BufferReuse *reuse;
};

void on_visible_row(Relation, ItemPointer tid, Datum *values, bool *isnull, bool, void *state)
{
	const auto &comparison = *static_cast<TableComparison *>(state);
	MemoryContext caller = MemoryContextSwitchTo(comparison.row_context);
	const ArenaVector<IndexedValue> entries = comparison.maker.entries_of(row_of(*tid), values[0], isnull[0]);
	compare_visible_row(comparison.found, row_of(*tid), {entries.begin(), entries.end()});
	MemoryContextSwitchTo(caller);
	MemoryContextReset(comparison.row_context);
	pages::reuse_buffers(comparison.reuse);
}

void compare_visible_rows(Relation heap, Relation index, Snapshot snapshot, Inventory &found)
{
	TableComparison comparison = {found, EntryMaker(index),
								  AllocSetContextCreate(found.context, "inverted check row", ALLOCSET_DEFAULT_SIZES),
								  pages::begin_buffer_reuse(index)};
	IndexInfo *index_info = BuildIndexInfo(index);
	index_info->ii_Concurrent = true; /* the scan is by an MVCC snapshot */
	TableScanDesc scan = table_beginscan_strat(heap, snapshot, 0, nullptr, true, true);
	table_index_build_scan(heap, index, index_info, true, false, on_visible_row, &comparison, scan);
}

template <class Test> void keep_rows(Inventory &found, Test test)
{
	uint32 kept = 0;
	for (const ListedRow &row : found.rows) {
		CHECK_FOR_INTERRUPTS();
		if (test(row))
			found.rows[kept++] = row;
	}
	found.rows.resize(kept);
}

/* A free line pointer usually means that VACUUM came by after the index was read. It is a fault
 * only if the same entry is still there afterwards. Uses up the rows of `found`. */
void find_dangling_rows(Relation heap, Relation index, Inventory &found)
{
	pages::BufferReuse *reuse = pages::begin_buffer_reuse(heap);
	const auto dangles = [&](const ListedRow &row) {
		pages::reuse_buffers(reuse);
		return !row.is_visible && !pages::line_pointer_in_use(heap, tid_of(row.entry.row()));
	};
	keep_rows(found, dangles);
	if (found.rows.empty())
		return;
	Inventory &later = sorted_inventory(index);
	for (const ListedRow &row : found.rows)
		for (const ListedRow &again : entries_of(later, row.entry.row()))
			if (again.block == row.block && again.slot == row.slot && again.identity == row.identity && dangles(row))
				report_row(found, row, "does not exist in the table");
	MemoryContextDelete(later.context);
}

Inventory *check_with_table(Relation heap, Relation index)
{
	/* Before the index is read: rows committed later need not be there. */
	Snapshot snapshot = RegisterSnapshot(GetLatestSnapshot());
	Inventory &found = sorted_inventory(index);
	if (found.has_sound_centre)
		compare_visible_rows(heap, index, snapshot, found);
	UnregisterSnapshot(snapshot);
	if (heap->rd_rel->relam == HEAP_TABLE_AM_OID)
		find_dangling_rows(heap, index, found);
	return &found;
}

void return_faults(const Inventory &found, ReturnSetInfo *result)
{
	for (const Fault &fault : found.faults) {
		Datum values[] = {CStringGetTextDatum("error"), Int64GetDatum(fault.block), Int32GetDatum(fault.slot),
						  CStringGetTextDatum(fault.message)};
		bool nulls[] = {false, fault.block == InvalidBlockNumber, fault.slot < 0, false};
		tuplestore_putvalues(result->setResult, result->setDesc, values, nulls);
	}
}

} /* namespace */

} /* namespace vecext::inverted */

VECEXT_FUNCTION(inverted_check)
{
	using namespace vecext::inverted;
	InitMaterializedSRF(fcinfo, 0);
	const auto inspected = vecext::pages::open_inspected(PG_GETARG_OID(0), AccessShareLock, kMethod);
	const Inventory *found = PG_GETARG_BOOL(1) ? check_with_table(inspected.heap, inspected.index)
											   : take_inventory(inspected.index, InventoryScope::kFaults);
	vecext::pages::close_inspected(inspected);
	return_faults(*found, reinterpret_cast<ReturnSetInfo *>(fcinfo->resultinfo));
	MemoryContextDelete(found->context);
	PG_RETURN_NULL();
}
