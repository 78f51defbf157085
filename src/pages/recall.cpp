/*
 * recall.cpp: see recall.h.
 */
#include <algorithm>
#include <cmath>
#include <utility>

#include "pages/recall.h"

extern "C" {
#include "access/genam.h"
#include "access/relscan.h"
#include "access/tableam.h"
#include "catalog/index.h"
#include "common/hashfn.h"
#include "common/pg_prng.h"
#include "executor/executor.h"
#include "utils/datum.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
}

#include "pg/row_set.h"
#include "pg/storage/toast.h"

namespace vecext::pages {

bool exact_search = false;

namespace {

constexpr int kRecallStrategy = 1; /* the distance, in both access methods */
constexpr uint32 kTableParts = 8;

bool is_left_out(const RecallQuery &query, ItemPointerData tid)
{
	return std::ranges::any_of(query.left_out, [&](ItemPointerData other) { return ItemPointerEquals(&other, &tid); });
}

void keep_if_near(RecallQuery &query, const NearRow &row, bool may_be_known)
{
	std::span<NearRow> &heap = query.nearest;
	const bool is_full = heap.size() == query.k;
	if (std::isnan(row.distance) || (is_full && row.distance >= heap[0].distance) ||
		is_left_out(query, pg::tid_at(row.key)) ||
		(may_be_known && std::ranges::find(heap, row.key, &NearRow::key) != heap.end()))
		return;
	if (is_full)
		std::ranges::pop_heap(heap);
	else
		heap = {heap.data(), heap.size() + 1};
	heap.back() = row;
	std::ranges::push_heap(heap);
}

double share_not_proposed(std::span<const RecallQuery> queries)
{
	double sum = 0;
	for (const RecallQuery &query : queries)
		sum += static_cast<double>(std::ranges::count(query.nearest, false, &NearRow::is_proposed)) / query.k;
	return sum / static_cast<double>(queries.size());
}

Datum convert_through_text(Datum value, Oid from, Oid to)
{
	Oid output = InvalidOid, input = InvalidOid, parameter = InvalidOid;
	bool is_varlena = false;
	getTypeOutputInfo(from, &output, &is_varlena);
	getTypeInputInfo(to, &input, &parameter);
	return OidInputFunctionCall(input, OidOutputFunctionCall(output, value), parameter, -1);
}

} /* namespace */

RecallRun::RecallRun(const InspectedIndex &inspected)
	: heap_(inspected.heap), index_(inspected.index), context_(CurrentMemoryContext),
	  row_context_(AllocSetContextCreate(context_, "recall rows", ALLOCSET_DEFAULT_SIZES)),
	  index_info_(BuildIndexInfo(index_)), snapshot_(RegisterSnapshot(GetLatestSnapshot())),
	  estate_(CreateExecutorState()), slot_(table_slot_create(heap_, nullptr))
{
	const Oid family = index_->rd_opfamily[0], type = index_->rd_opcintype[0];
	const Oid op = get_opfamily_member(family, type, type, kRecallStrategy);
	if (!OidIsValid(op))
		elog(ERROR, "operator family %u has no distance operator", family);
	fmgr_info(get_opcode(op), &distance_);
}

void RecallRun::end()
{
	ExecDropSingleTupleTableSlot(slot_);
	FreeExecutorState(estate_);
	UnregisterSnapshot(snapshot_);
}

double RecallRun::distance_between(Datum row, Datum query, Measure measure)
{
	const double distance = DatumGetFloat8(FunctionCall2Coll(&distance_, index_->rd_indcollation[0], row, query));
	return measure == Measure::kAngle ? distance / std::sqrt(-distance_between(row, row)) : distance;
}

/* Calls visit(value, tid) in row_context_ for each row that the index was given. The value may be toasted. */
template <class Visit> void RecallRun::scan_table(Visit visit)
{
	auto visit_row = [&](ItemPointer tid, Datum value, bool is_null) {
		MemoryContext caller = MemoryContextSwitchTo(row_context_);
		poll();
		if (!is_null)
			visit(value, *tid);
		MemoryContextSwitchTo(caller);
	};
	const auto callback = [](Relation, ItemPointer tid, Datum *values, bool *nulls, bool, void *state) {
		(*static_cast<decltype(visit_row) *>(state))(tid, values[0], nulls[0]);
	};
	IndexInfo *index_info = BuildIndexInfo(index_);
	index_info->ii_Concurrent = true; /* the scan is by an MVCC snapshot */
	TableScanDesc scan = table_beginscan_strat(heap_, snapshot_, 0, nullptr, true, false);
	table_index_build_scan(heap_, index_, index_info, true, false, callback, &visit_row, scan);
}

/* ---- queries ---- */

/* Vitter's algorithm R. `source` calls its argument as scan_table() does. */
template <class Source> void RecallRun::sample(uint32 count, uint32 k, Source source)
{
	auto *drawn = static_cast<RecallQuery *>(palloc0(sizeof(RecallQuery) * count));
	uint64 seen = 0;
	pg_prng_state random;
	pg_prng_seed(&random, 1);
	const auto keep = [&](uint64 place, Datum value, ItemPointerData tid) {
		if (seen < count)
			drawn[seen] = drawn[place];
		else
			pfree(DatumGetPointer(drawn[place].value));
		MemoryContext caller = MemoryContextSwitchTo(context_);
		drawn[place] = {datumCopy(value, false, -1), tid, k, {}, {}};
		MemoryContextSwitchTo(caller);
	};
	source([&](Datum value, ItemPointerData tid) {
		const uint64 place = pg_prng_uint64_range(&random, 0, seen);
		if (place >= count) {
			seen++;
		} else if (value = PointerGetDatum(PG_DETOAST_DATUM(value)); is_indexed(value)) {
			keep(place, value, tid);
			seen++;
		}
		MemoryContextReset(row_context_);
	});
	population_ = seen;
	queries_ = {drawn, std::min<size_t>(seen, count)};
}

void RecallRun::sample_rows(uint32 count, uint32 k)
{
	sample(count, k, [this](auto visit) { scan_table(visit); });
}

void RecallRun::sample_array(ArrayType *array, uint32 count, uint32 k)
{
	const Oid from = ARR_ELEMTYPE(array), to = index_->rd_opcintype[0];
	sample(count, k, [&](auto visit) {
		ArrayIterator elements = array_create_iterator(array, 0, nullptr);
		MemoryContext caller = MemoryContextSwitchTo(row_context_);
		for (NullableDatum element = {}; array_iterate(elements, &element.value, &element.isnull); poll())
			if (!element.isnull)
				visit(from == to ? element.value : convert_through_text(element.value, from, to), ItemPointerData{});
		MemoryContextSwitchTo(caller);
	});
}

/* ---- the true nearest rows ---- */

double RecallRun::offer(uint32 number, const Row &row)
{
	RecallQuery &query = queries_[number];
	keep_if_near(query, {distance_between(row.value, query.value), pg::row_at(row.tid), false}, has_proposals_);
	return query.nearest.size() == query.k ? query.nearest[0].distance : HUGE_VAL;
}

void RecallRun::compare(std::span<const Row> rows)
{
	for (uint32 query = 0; query < queries_.size(); query++, poll())
		for (const Row &row : rows)
			offer(query, row);
}

/* Each page belongs to one part, by a hash of its number. */
void RecallRun::compare_parts(uint32 first, uint32 end)
{
	constexpr Size kBytesAtOnce = 1 << 20;
	pg::ToastValues *toast = pg::open_toast_values(pg::ToastUse::kOnePass);
	Row rows[kRowsAtOnce];
	size_t count = 0, bytes = 0;
	const auto compare_rows = [&] {
		MemoryContext caller = MemoryContextSwitchTo(row_context_);
		compare({rows, count});
		MemoryContextSwitchTo(caller);
		MemoryContextReset(row_context_);
		count = bytes = 0;
	};
	scan_table([&](Datum value, ItemPointerData tid) {
		const uint32 part = hash_bytes_uint32(ItemPointerGetBlockNumber(&tid)) % kTableParts;
		if (part < first || part >= end)
			return;
		Datum copy = pg::detoasted(toast, value);
		if (copy == value)
			copy = datumCopy(value, false, -1);
		if (is_indexed(copy))
			rows[count++] = {copy, tid};
		bytes += VARSIZE(DatumGetPointer(copy));
		if (count == kRowsAtOnce || bytes >= kBytesAtOnce)
			compare_rows();
	});
	compare_rows();
	pg::close_toast_values(toast);
}

double RecallRun::find_nearest(bool asks_index_first)
{
	constexpr double kMostUnknown = 0.003;
	if (queries_.empty())
		return 0;
	for (RecallQuery &query : queries_)
		query.nearest = {static_cast<NearRow *>(palloc(sizeof(NearRow) * query.k)), 0};
	has_proposals_ = asks_index_first;
	for (uint32 number = 0; asks_index_first && number < queries_.size(); number++) {
		RecallQuery &query = queries_[number];
		query.nearest = ask_index(number, {query.nearest.data(), query.k});
		std::ranges::make_heap(query.nearest);
	}
	double unknown = 1;
	for (uint32 done = 0, end = asks_index_first ? 1 : kTableParts; unknown > kMostUnknown; done = end, end *= 2) {
		compare_parts(done, end);
		unknown = share_not_proposed(queries_) * (kTableParts - end) / end;
	}
	for (const RecallQuery &query : queries_)
		std::ranges::sort(query.nearest);
	return unknown;
}

/* ---- scans of the index ---- */

double RecallRun::distance_of_fetched(Datum query, Measure measure)
{
	Datum values[INDEX_MAX_KEYS];
	bool isnull[INDEX_MAX_KEYS];
	GetPerTupleExprContext(estate_)->ecxt_scantuple = slot_;
	MemoryContext caller = MemoryContextSwitchTo(GetPerTupleMemoryContext(estate_));
	FormIndexDatum(index_info_, slot_, estate_, values, isnull);
	const double distance = isnull[0] ? NAN : distance_between(values[0], query, measure);
	MemoryContextSwitchTo(caller);
	ResetPerTupleExprContext(estate_);
	return distance;
}

IndexScanDesc RecallRun::begin_scan(uint32 number, uint32 k)
{
	ScanKeyData key;
	ScanKeyEntryInitializeWithInfo(&key, SK_ORDER_BY, 1, kRecallStrategy, index_->rd_opcintype[0],
								   index_->rd_indcollation[0], &distance_, queries_[number].value);
	IndexScanDesc scan = pg::begin_index_scan(heap_, index_, snapshot_, 0, 1);
	prepare_scan(scan, number, k);
	index_rescan(scan, nullptr, 0, &key, 1);
	return scan;
}

std::span<NearRow> RecallRun::ask_index(uint32 number, std::span<NearRow> room, Measure measure)
{
	const RecallQuery &query = queries_[number];
	IndexScanDesc scan = begin_scan(number, room.size());
	size_t count = 0;
	for (; count < room.size() && index_getnext_tid(scan, ForwardScanDirection) != nullptr; poll()) {
		const uint64 key = pg::row_at(scan->xs_heaptid); /* the fetch moves on to the visible version */
		if (is_left_out(query, scan->xs_heaptid) || !index_fetch_heap(scan, slot_))
			continue;
		if (const double distance = distance_of_fetched(query.value, measure); !std::isnan(distance))
			room[count++] = {distance, key, true};
	}
	index_endscan(scan);
	std::ranges::sort(room.first(count));
	return room.first(count);
}

RecallHits RecallRun::search(uint32 number, uint32 k)
{
	const RecallQuery &query = queries_[number];
	RecallHits hits = {0, std::min<uint32>(k, query.nearest.size()), 0, 0, query.nearest.empty()};
	for (uint32 i = 0; i < hits.wanted; i++)
		hits.wanted_distances += i == 0 || query.nearest[i].distance > query.nearest[i - 1].distance;
	double last = NAN;
	IndexScanDesc scan = begin_scan(number, k);
	size_t next = 0; /* most rows come in the order of `nearest`, and need no read of the table */
	for (uint32 read = 0; read < hits.wanted && index_getnext_tid(scan, ForwardScanDirection) != nullptr; poll()) {
		const uint64 key = pg::row_at(scan->xs_heaptid);
		const auto known = std::ranges::find(query.nearest.subspan(next), key, &NearRow::key);
		const bool is_known = known != query.nearest.end();
		if (!is_known && (is_left_out(query, scan->xs_heaptid) || !index_fetch_heap(scan, slot_)))
			continue;
		const double distance = is_known ? known->distance : distance_of_fetched(query.value);
		next = is_known ? known - query.nearest.begin() : next;
		if (distance <= query.nearest[hits.wanted - 1].distance) {
			hits.found++;
			hits.found_distances += std::exchange(last, distance) != distance;
		}
		if (read++ == 0)
			hits.has_nearest = distance <= query.nearest[0].distance;
	}
	index_endscan(scan);
	return hits;
}

double RecallRun::mean_recall()
{
	double found = 0, wanted = 0;
	for (uint32 query = 0; query < queries_.size(); query++) {
		const RecallHits hits = search(query, queries_[query].k);
		found += hits.found;
		wanted += hits.wanted;
	}
	if (wanted > 0)
		return found / wanted;
	/* The only row of a table has no neighbour to miss. */
	return queries_.empty() || queries_[0].left_out.empty() ? NAN : 1;
}

void check_recall_argument(const char *name, int value)
{
	constexpr int kLargest = 10000;
	if (value < 1 || value > kLargest)
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("%s must be between 1 and %d", name, kLargest)));
}

void set_for_call(const char *name, const char *value)
{
	set_config_option(name, value, PGC_USERSET, PGC_S_SESSION, GUC_ACTION_SAVE, true, 0, false);
}

} /* namespace vecext::pages */
