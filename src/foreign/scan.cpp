/*
 * scan.cpp: see scan.h.
 */
#include <bit>
#include <new>

#include "foreign/scan.h"

extern "C" {
#include "catalog/pg_operator.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "port/pg_bswap.h"
#include "utils/lsyscache.h"
#include "utils/ruleutils.h"
#include "utils/tuplesort.h"
}

#include "foreign/client.h"
#include "foreign/pending_writes.h"
#include "hnsw/pages/options.h"
#include "inverted/pages/options.h"

namespace vecext::foreign {

namespace {

constexpr uint64 kGrowth = 4;
constexpr uint64 kMostSearched = 10'000, kFirstSortedPage = 256, kLargestPage = 4096;
constexpr size_t kPageBytes = 2 << 20, kSearchBytes = 64 << 20;

static_assert(sizeof(ItemPointerData) * 8 == rows::kStampBits);

/* It has no padding, so its bytes can be hashed. */
struct RowIdentity {
	uint64 key_hash;
	char id[MAXALIGN(rows::kIdBytes)];
};

/* It points into an answer. */
struct RemoteRow {
	RowIdentity identity;
	uint64 stamp;
	std::optional<double> distance;
	std::string_view values, whole;
};

[[noreturn]] void refuse_answer()
{
	ereport(ERROR, (errcode(ERRCODE_SYSTEM_ERROR), errmsg("the answer of the foreign server is malformed")));
	pg_unreachable();
}

/* One pass over the collection, from a start or a rescan to the next. It lives in its own memory context. */
struct ScanPass {
	std::string_view head; /* of each request: the version, the values and the columns */
	MemoryContext answer_memory;
	std::string_view batch; /* the rows of the last answer */
	rows::Reader unread;
	rows::Field cursor;
	uint64 count, limit;
	bool is_last;

	/* Of a search: */
	HTAB *returned; /* the rows of earlier batches */
	bool has_farthest;
	std::optional<double> farthest;
	Tuplesortstate *sort;
};

class RemoteScan {
public:
	explicit RemoteScan(ForeignScanState *node)
		: node_(node), scan_(castNode(ForeignScan, node->ss.ps.plan)),
		  memory_(AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw scan", ALLOCSET_DEFAULT_SIZES))
	{
		private_bytes(kScanPlan).copy(reinterpret_cast<char *>(&plan_), sizeof(plan_));
		table_ = remote_table(plan_.table, plan_.user);
		path_ = psprintf("%s&consistency=%s&target_recall=%.17g&raise_ef_search=%s", rows_path(table_),
						 read_consistency, hnsw::hnsw_target_recall, hnsw::raises_ef_search() ? "true" : "false");
		values_ = ExecInitExprList(expressions(0, plan_.values), &node->ss.ps);
		limits_ = ExecInitExprList(expressions(plan_.values, plan_.limits), &node->ss.ps);
		choose_columns();
	}

	TupleTableSlot *next()
	{
		TupleTableSlot *slot = ExecClearTuple(node_->ss.ss_ScanTupleSlot);
		if (!pass_)
			begin_pass();
		MemoryContext before = MemoryContextSwitchTo(memory_);
		RemoteRow row{};
		const bool is_found = plan_.kind == rows::Read::kNearest ? next_nearest(&row)
							  : plan_.kind == rows::Read::kScan  ? next_scanned(&row)
																 : fetch_count();
		MemoryContextSwitchTo(before);
		return is_found ? store(row, slot) : slot;
	}

	void end_pass()
	{
		if (pass_ && pass_->sort) {
			ExecClearTuple(sort_slot_);
			tuplesort_end(pass_->sort);
		}
		pass_ = nullptr;
		MemoryContextReset(memory_);
	}

	void explain(ExplainState *state) const
	{
		List *context = set_deparse_context_plan(state->deparse_cxt, &scan_->scan.plan, NIL);
		const auto text_of = [&](void *expression) {
			return deparse_expression(with_numbered_parameters(static_cast<Node *>(expression), nullptr), context,
									  state->verbose, false);
		};
		if (List *conditions = expressions(plan_.values + plan_.limits, plan_.conditions))
			ExplainPropertyText("Remote Filter", text_of(make_ands_explicit(conditions)), state);
		if (plan_.kind == rows::Read::kCount)
			ExplainPropertyText("Remote Count", table_.collection, state);
		if (plan_.kind == rows::Read::kNearest) {
			ExplainPropertyText(
				"Remote Order",
				psprintf("%s%s", text_of(llast(scan_->fdw_exprs)), plan_.direction.descending ? " DESC" : ""), state);
			if (plan_.limits == 0)
				ExplainPropertyInteger("Remote Limit", nullptr, plan_.rows, state);
			else
				ExplainPropertyText("Remote Limit", text_of(llast(expressions(plan_.values, plan_.limits))), state);
		}
		if (state->analyze) {
			ExplainPropertyInteger("Requests", nullptr, requests_, state);
			ExplainPropertyInteger("Rows Fetched", nullptr, fetched_, state);
		}
	}

private:
	/* EXPLAIN does not tell a wrapper the nodes above it, which give their names to the executor's parameters. */
	static Node *with_numbered_parameters(Node *node, void *)
	{
		Node *copy = pg::change_expression(node, with_numbered_parameters, nullptr);
		if (copy && IsA(copy, Param))
			castNode(Param, copy)->paramkind = PARAM_EXTERN;
		return copy;
	}

	std::string_view private_bytes(ScanPrivate place) const
	{
		return bytes_of(list_nth_node(Const, scan_->fdw_private, place)->constvalue);
	}

	List *expressions(int first, int count) const
	{
		return list_truncate(list_copy_tail(scan_->fdw_exprs, first), count);
	}

	/* Only the finished plan shows whether a vector is needed beside its distance. */
	void choose_columns()
	{
		Bitmapset *used = nullptr;
		for (List *user : {scan_->scan.plan.targetlist, scan_->scan.plan.qual})
			pull_varattnos(reinterpret_cast<Node *>(user), INDEX_VAR, &used);
		const auto *numbers = static_cast<const List *>(list_nth(scan_->fdw_private, kScanColumns));
		auto *decoders = static_cast<ValueDecoder *>(palloc(sizeof(ValueDecoder) * list_length(numbers)));
		size_t count = 0;
		ListCell *cell;
		foreach (cell, numbers) {
			if (scan_->fdw_scan_tlist && !bms_is_member(lfirst_int(cell) - FirstLowInvalidHeapAttributeNumber, used))
				continue;
			Form_pg_attribute column =
				TupleDescAttr(RelationGetDescr(node_->ss.ss_currentRelation), lfirst_int(cell) - 1);
			new (&decoders[count++]) ValueDecoder(column);
			put_column(column_names_, column);
		}
		columns_ = {decoders, count};
	}

	uint64 first_limit() const
	{
		uint64 sum = plan_.rows;
		ListCell *cell;
		foreach (cell, limits_) {
			bool is_null;
			const Datum count = ExecEvalExpr(lfirst_node(ExprState, cell), node_->ss.ps.ps_ExprContext, &is_null);
			sum += is_null ? rows::kMaxLimit : std::clamp<int64>(DatumGetInt64(count), 0, rows::kMaxLimit);
		}
		return std::clamp<uint64>(sum, 1, rows::kMaxLimit);
	}

	void begin_pass()
	{
		refuse_read_after_write(plan_.table, node_->ss.ps.state->es_snapshot);
		MemoryContext before = MemoryContextSwitchTo(memory_);
		const Message head;
		pass_ = new (palloc(sizeof(ScanPass))) ScanPass{};
		pass_->answer_memory = AllocSetContextCreate(memory_, "vecext_fdw answer", ALLOCSET_DEFAULT_SIZES);
		MemoryContextSwitchTo(before);
		head.number(rows::kVersion);
		head.number(plan_.values);
		ListCell *cell;
		foreach (cell, values_) {
			ExprState *state = lfirst_node(ExprState, cell);
			bool is_null;
			const Datum value = ExecEvalExpr(state, node_->ss.ps.ps_ExprContext, &is_null);
			put_listed_value(head, exprType(reinterpret_cast<Node *>(state->expr)), value, is_null);
		}
		head.number(columns_.size());
		head.append(column_names_.bytes());
		pass_->head = head.bytes();
		pass_->limit = first_limit();
	}

	/* Replaces the last answer. */
	void fetch(rows::Read kind)
	{
		const Message &out = request_;
		resetStringInfo(out.text);
		out.append(pass_->head);
		out.number(pass_->limit);
		out.field(pass_->cursor);
		out.number(hnsw::hnsw_ef_search);
		out.number(inverted::inverted_candidates);
		const auto rescore = static_cast<hnsw::Rescore>(hnsw::hnsw_rescore);
		out.number(rescore == hnsw::Rescore::kAuto ? 0 : rescore == hnsw::Rescore::kOn ? 1 : 2);
		out.number(std::bit_cast<uint64_t>(hnsw::hnsw_oversampling));
		out.number(hnsw::hnsw_exact_search);
		out.number(kind);
		out.append(private_bytes(kScanTrees));

		MemoryContextReset(pass_->answer_memory);
		MemoryContext before = MemoryContextSwitchTo(pass_->answer_memory);
		rows::Reader &in = pass_->unread = rows::Reader(send_request(table_.endpoint, {"POST", path_, out.bytes()}));
		MemoryContextSwitchTo(before);
		pass_->count = in.number();
		pass_->cursor = in.field();
		pass_->batch = in.rest();
		if (in.has_failed() || (kind == rows::Read::kCount && !in.rest().empty()))
			refuse_answer();
		pass_->is_last = kind == rows::Read::kNearest ? pass_->count < pass_->limit : !pass_->cursor;
		requests_++;
		fetched_ += kind == rows::Read::kCount ? 1 : static_cast<int64>(pass_->count);
	}

	bool read_row(rows::Reader &in, RemoteRow *row) const
	{
		CHECK_FOR_INTERRUPTS();
		*row = {{}, 0, std::nullopt, {}, in.rest()};
		if (in.rest().empty())
			return false;
		const std::string_view id = in.field().value_or("");
		id.copy(row->identity.id, rows::kIdBytes);
		row->stamp = in.number();
		row->identity.key_hash = in.number();
		if (const rows::Field distance = in.field()) {
			uint64 bits = 0;
			distance->copy(reinterpret_cast<char *>(&bits), sizeof(bits));
			row->distance = std::bit_cast<double>(static_cast<uint64>(pg_ntoh64(bits)));
		}
		row->values = in.rest();
		for (size_t i = 0; i < columns_.size(); i++)
			in.field();
		if (in.has_failed() || id.size() != rows::kIdBytes)
			refuse_answer();
		row->whole.remove_suffix(in.rest().size());
		return true;
	}

	bool fetch_count()
	{
		if (pass_->is_last)
			return false;
		fetch(rows::Read::kCount);
		return pass_->is_last = true;
	}

	bool next_scanned(RemoteRow *row)
	{
		while (!read_row(pass_->unread, row)) {
			if (pass_->is_last)
				return false;
			fetch(rows::Read::kScan);
			const uint64 fitting = kPageBytes / (pass_->batch.size() / std::max<uint64>(pass_->count, 1) + 1);
			pass_->limit = std::clamp<uint64>(std::min(kGrowth * pass_->limit, fitting), 1, kLargestPage);
		}
		return true;
	}

	/* ---- searches ---- */

	bool next_nearest(RemoteRow *row)
	{
		while (next_candidate(row)) {
			if (pass_->returned && hash_search(pass_->returned, &row->identity, HASH_FIND, nullptr))
				continue;
			const bool is_late = pass_->has_farthest && plan_.direction.precedes(row->distance, pass_->farthest);
			pass_->farthest = is_late ? pass_->farthest : row->distance;
			pass_->has_farthest = true;
			if (!is_late || plan_.sorted_above)
				return true;
		}
		return false;
	}

	bool next_candidate(RemoteRow *row)
	{
		while (!pass_->sort) {
			if (read_row(pass_->unread, row))
				return true;
			if (pass_->is_last)
				return false;
			remember_batch();
			if (pass_->limit > kMostSearched || kGrowth * pass_->batch.size() > kSearchBytes) {
				sort_all();
				break;
			}
			fetch(rows::Read::kNearest);
			pass_->limit *= kGrowth;
		}
		if (!tuplesort_gettupleslot(pass_->sort, true, false, sort_slot_, nullptr))
			return false;
		slot_getallattrs(sort_slot_);
		rows::Reader in(bytes_of(sort_slot_->tts_values[1]));
		return read_row(in, row);
	}

	void remember_batch()
	{
		if (!pass_->returned && !pass_->batch.empty()) {
			HASHCTL table{};
			table.keysize = table.entrysize = sizeof(RowIdentity);
			table.hcxt = memory_;
			pass_->returned = hash_create("vecext_fdw rows", static_cast<long>(pass_->limit), &table,
										  HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
		}
		RemoteRow row{};
		for (rows::Reader in(pass_->batch); read_row(in, &row);)
			hash_search(pass_->returned, &row.identity, HASH_ENTER, nullptr);
	}

	void sort_all()
	{
		TupleDesc pair = CreateTemplateTupleDesc(2);
		TupleDescInitEntry(pair, 1, "distance", FLOAT8OID, -1, 0);
		TupleDescInitEntry(pair, 2, "row", BYTEAOID, -1, 0);
		TupleTableSlot *slot = sort_slot_ = MakeSingleTupleTableSlot(pair, &TTSOpsMinimalTuple);
		AttrNumber key = 1;
		Oid order = plan_.direction.descending ? get_commutator(Float8LessOperator) : Float8LessOperator,
			collation = InvalidOid;
		pass_->sort = tuplesort_begin_heap(pair, 1, &key, &order, &collation, &plan_.direction.nulls_first, work_mem,
										   nullptr, TUPLESORT_NONE);
		pass_->limit = kFirstSortedPage;
		for (RemoteRow row{}; next_scanned(&row);) {
			const Datum bytes = bytea_of(row.whole);
			slot->tts_values[0] = Float8GetDatum(row.distance.value_or(0));
			slot->tts_values[1] = bytes;
			slot->tts_isnull[0] = !row.distance;
			slot->tts_isnull[1] = false;
			tuplesort_puttupleslot(pass_->sort, ExecStoreVirtualTuple(slot));
			ExecClearTuple(slot);
			pfree(DatumGetPointer(bytes));
		}
		tuplesort_performsort(pass_->sort);
	}

	TupleTableSlot *store(const RemoteRow &row, TupleTableSlot *slot) const
	{
		const int last = slot->tts_tupleDescriptor->natts - 1;
		std::fill_n(slot->tts_isnull, last + 1, true);
		const auto set = [slot](int place, Datum value) {
			slot->tts_values[place] = value;
			slot->tts_isnull[place] = false;
		};
		rows::Reader values(row.values);
		for (ValueDecoder &column : columns_)
			if (const rows::Field bytes = values.field())
				set(column.attribute - 1, column.decode(*bytes));
		if (plan_.kind == rows::Read::kCount)
			set(last, Int64GetDatum(static_cast<int64>(pass_->count)));
		else if (scan_->fdw_scan_tlist && row.distance)
			set(last, Float8GetDatum(*row.distance));
		ItemPointerSet(&slot->tts_tid, static_cast<BlockNumber>(row.stamp), static_cast<OffsetNumber>(row.stamp >> 32));
		return ExecStoreVirtualTuple(slot);
	}

	ForeignScanState *node_;
	ForeignScan *scan_;
	MemoryContext memory_; /* of the pass */
	ScanPlan plan_{};
	RemoteTable table_{};
	const char *path_ = nullptr;
	List *values_ = NIL, *limits_ = NIL;
	std::span<ValueDecoder> columns_;
	Message column_names_, request_;
	ScanPass *pass_ = nullptr;
	TupleTableSlot *sort_slot_ = nullptr; /* while the pass has a sort */
	int64 requests_ = 0, fetched_ = 0;
};
static_assert(std::is_trivially_destructible_v<RemoteScan> && std::is_trivially_destructible_v<ScanPass>);

RemoteScan *scan_of(const ForeignScanState *node)
{
	return static_cast<RemoteScan *>(node->fdw_state);
}

} /* namespace */

void add_scan_methods(FdwRoutine *routine)
{
	routine->BeginForeignScan = [](ForeignScanState *node, int) {
		node->fdw_state = new (palloc(sizeof(RemoteScan))) RemoteScan(node);
	};
	routine->IterateForeignScan = [](ForeignScanState *node) { return scan_of(node)->next(); };
	routine->ReScanForeignScan = routine->EndForeignScan = [](ForeignScanState *node) { scan_of(node)->end_pass(); };
	routine->ExplainForeignScan = [](ForeignScanState *node, ExplainState *state) { scan_of(node)->explain(state); };
}

uint64 stamp_of(const ItemPointerData &ctid)
{
	return uint64{ItemPointerGetOffsetNumberNoCheck(&ctid)} << 32 | ItemPointerGetBlockNumberNoCheck(&ctid);
}

} /* namespace vecext::foreign */
