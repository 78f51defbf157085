/*
 * scan.cpp: see scan.h.
 */
#include <new>

#include "foreign/scan.h"

extern "C" {
#include "access/table.h"
#include "access/xact.h"
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "utils/array.h"
#include "utils/ruleutils.h"
}

#include "candidates/source.h"
#include "foreign/first_reads.h"
#include "foreign/groups.h"
#include "foreign/own_rows.h"
#include "foreign/own_tables.h"
#include "foreign/row_locks.h"
#include "foreign/serial_reads.h"
#include "foreign/shard_keys.h"
#include "foreign/shard_snapshots.h"
#include "foreign/snapshot_reads.h"

namespace vecext::foreign {

namespace {

static_assert(sizeof(ItemPointerData) * 8 == rows::kStampBits);

/* The planner has replaced what fdw_scan_tlist has by references to the scan's tuple. */
Node *on_table_columns(Node *node, void *entries)
{
	if (node && IsA(node, Var) && castNode(Var, node)->varno == INDEX_VAR)
		return reinterpret_cast<Node *>(
			list_nth_node(TargetEntry, static_cast<List *>(entries), castNode(Var, node)->varattno - 1)->expr);
	return pg::change_expression(node, on_table_columns, entries);
}

/* EXPLAIN does not tell a wrapper the nodes above it, which give their names to the executor's parameters. */
Node *with_numbered_parameters(Node *node, void *)
{
	Node *copy = pg::change_expression(node, with_numbered_parameters, nullptr);
	if (copy && IsA(copy, Param))
		castNode(Param, copy)->paramkind = PARAM_EXTERN;
	return copy;
}

bool is_incomplete_list(NullableDatum keys)
{
	const ArrayType *array = DatumGetArrayTypeP(keys.value);
	return ArrayGetNItems(ARR_NDIM(array), ARR_DIMS(array)) >= kMostJoinKeys;
}

class RemoteScan {
public:
	RemoteScan(ForeignScanState *node, bool is_only_explained)
		: node_(node), scan_(castNode(ForeignScan, node->ss.ps.plan)),
		  memory_(AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw scan", ALLOCSET_DEFAULT_SIZES))
	{
		private_bytes(kScanPlan).copy(reinterpret_cast<char *>(&plan_), sizeof(plan_));
		table_ = remote_table(plan_.table, plan_.user);
		if (!is_only_explained)
			refuse_scan_behind_own_tables(table_, node->ss.ps.state->es_snapshot->curcid);
		Relation relation = table_open(plan_.table, NoLock);
		shape_ = CreateTupleDescCopy(RelationGetDescr(relation));
		table_close(relation, NoLock);
		key_ = SpecialColumns(shape_).key;
		values_ = ExecInitExprList(expressions(kScanValues), &node->ss.ps);
		ids_ = ExecInitExprList(expressions(kScanIds), &node->ss.ps);
		limits_ = ExecInitExprList(expressions(kScanLimits), &node->ss.ps);
		if (plan_.kind == rows::Read::kGroups || plan_.kind == rows::Read::kCount)
			groups_ = candidates::create<GroupMerger>(&node->ss.ps, shape_, list_truncate(outputs(), plan_.keys),
													  list_copy_tail(outputs(), plan_.keys), &columns_);
		else
			decoders_ = candidates::create<ColumnDecoders>(shape_, used_columns(), &columns_);
		if (!is_only_explained && remembers_reads())
			follow_isolation_level();
		if (plan_.locks_rows || (reads_ && !groups_)) {
			version_place_ = columns_.add("version", "bigint");
			key_place_ = key_ ? columns_.add(TupleDescAttr(shape_, key_ - 1)) : -1;
		}
	}

	TupleTableSlot *next()
	{
		TupleTableSlot *slot = ExecClearTuple(node_->ss.ss_ScanTupleSlot);
		if (!read_)
			begin_pass();
		if (groups_)
			return next_group(slot);
		RemoteRow row{};
		return next_row(&row) ? store(row, slot) : slot;
	}

	void end_pass()
	{
		if (read_)
			read_->end();
		if (own_)
			own_->end();
		if (groups_)
			groups_->end();
		read_ = nullptr;
		own_ = nullptr;
		MemoryContextReset(memory_);
	}

	void explain(ExplainState *state) const
	{
		List *context = set_deparse_context_plan(state->deparse_cxt, &scan_->scan.plan, NIL);
		const auto show = [&](const char *label, const List *items, const List *descents = NIL) {
			const Message text;
			for (int i = 0; i < list_length(items); i++)
				appendStringInfo(
					text.text, "%s%s%s", i > 0 ? ", " : "",
					deparse_expression(with_numbered_parameters(static_cast<Node *>(list_nth(items, i)), nullptr),
									   context, state->verbose, false),
					descents && list_nth_int(descents, i) != 0 ? " DESC" : "");
			if (items)
				ExplainPropertyText(label, text.text->data, state);
		};
		if (List *conditions = list_concat(list_concat(expressions(kScanIdTest), expressions(kScanConditions)),
										   expressions(kScanJoinTest)))
			show("Remote Filter", list_make1(make_ands_explicit(conditions)));
		if (plan_.kind == rows::Read::kCount)
			ExplainPropertyText("Remote Count", table_.collection, state);
		if (plan_.kind == rows::Read::kGroups) {
			show("Remote Group Key", list_truncate(outputs(), plan_.keys));
			show("Remote Aggregates", list_copy_tail(outputs(), plan_.keys));
		}
		if (const List *orders = expressions(kScanOrders)) {
			show("Remote Order", orders, private_list(kScanDescents));
			if (limits_ == NIL)
				ExplainPropertyInteger("Remote Limit", nullptr, plan_.rows, state);
			else
				show("Remote Limit", list_make1(llast(expressions(kScanLimits))));
		}
		if (state->analyze) {
			ExplainPropertyInteger("Requests", nullptr, counters_.requests, state);
			ExplainPropertyInteger("Rows Fetched", nullptr, counters_.rows, state);
		}
	}

private:
	/* ---- the plan ---- */

	std::string_view private_bytes(ScanPrivate place) const
	{
		return bytes_of(list_nth_node(Const, scan_->fdw_private, place)->constvalue);
	}

	const List *private_list(ScanPrivate place) const
	{
		return static_cast<const List *>(list_nth(scan_->fdw_private, place));
	}

	/* A new list, whose Vars are the table's columns. */
	List *expressions(ScanExpressions part) const
	{
		const List *lengths = private_list(kScanLengths);
		int first = 0;
		for (int i = 0; i < part; i++)
			first += list_nth_int(lengths, i);
		List *found = list_truncate(list_copy_tail(scan_->fdw_exprs, first), list_nth_int(lengths, part));
		ListCell *cell;
		foreach (cell, found)
			if (contain_var_clause(static_cast<Node *>(lfirst(cell))))
				lfirst(cell) = on_table_columns(static_cast<Node *>(lfirst(cell)), scan_->fdw_scan_tlist);
		return found;
	}

	/* What follows the table's columns in the scan's tuple. */
	List *outputs() const
	{
		List *all = NIL;
		for (int i = shape_->natts; i < list_length(scan_->fdw_scan_tlist); i++)
			all = lappend(all, list_nth_node(TargetEntry, scan_->fdw_scan_tlist, i)->expr);
		return all;
	}

	/* Only the finished plan shows whether a vector is needed beside its distance. */
	Bitmapset *used_columns() const
	{
		if (scan_->fdw_scan_tlist)
			return columns_in(list_make2(scan_->scan.plan.targetlist, scan_->scan.plan.qual));
		Bitmapset *used = nullptr;
		ListCell *cell;
		foreach (cell, private_list(kScanColumns))
			used = bms_add_member(used, lfirst_int(cell) - FirstLowInvalidHeapAttributeNumber);
		return used;
	}

	std::string_view key_column() const { return key_ ? column_name(TupleDescAttr(shape_, key_ - 1)) : ""; }

	/* ---- REPEATABLE READ and SERIALIZABLE ---- */

	void follow_isolation_level()
	{
		reads_ = read_table(plan_.table, plan_.user, key_column());
		is_target_ = ExecRelationIsTargetRelation(node_->ss.ps.state, scan_->scan.scanrelid);
		serial_ = IsolationIsSerializable() ? serial_table(plan_.table, plan_.user, key_column()) : nullptr;
	}

	bool is_search() const { return plan_.kind == rows::Read::kNearest; }

	void remember_ids(const IdsUnderKeys &named) const
	{
		if (!is_target_ && !plan_.locks_rows)
			return note_named_ids(reads_, named);
		const std::span<const StoredVersion> now = confirm_named_ids(reads_, named);
		if (const auto then = versions_in_snapshot(table_, named.ids)) /* they know no shard keys */
			require_same_versions(table_, *then,
								  named.keys ? StoredVersions(table_, key_column(), {named.ids}).sorted() : now);
	}

	/* Named ids need no snapshot, because their versions tell all. But with shard keys, only the snapshot's answer
	 * tells which points they name. A search that the COMMIT repeats is judged by the snapshot too. */
	void remember_request(ReadRequest *request)
	{
		count_serial_scan();
		request->serial = serial_;
		request->key_place = key_place_;
		is_open_scan_ = !request->ids || key_ || (serial_ && is_search());
		std::span<const uint64> keys;
		if (is_open_scan_)
			keys = begin_open_scan(plan_.table, plan_.user, key_column(), *request);
		if (request->ids)
			remember_ids({*request->ids, key_ ? std::optional(keys) : std::nullopt});
	}

	/* A pending insert has no version. */
	void remember_row(const RemoteRow &row) const
	{
		const rows::Field version = row.field(version_place_), key = key_ ? row.field(key_place_) : std::nullopt;
		if (!version)
			return;
		const StoredVersion seen = {remembered_point(row.name.id, key), version_in(*version), row.stamp};
		if (locks_)
			lock_row(locks_, seen, key);
		if (reads_)
			(is_target_ ? note_target : note_read)(reads_, seen, open_scans() - (is_open_scan_ ? 1 : 0));
		if (serial_ && is_search())
			note_found(serial_, seen);
	}

	/* ---- a pass over the collection, from a start or a rescan to the next ---- */

	NullableDatum value_of(const void *expression) const
	{
		NullableDatum result{};
		result.value = ExecEvalExprSwitchContext(static_cast<ExprState *>(const_cast<void *>(expression)),
												 node_->ss.ps.ps_ExprContext, &result.isnull);
		return result;
	}

	static Oid type_of_state(const void *expression)
	{
		return exprType(reinterpret_cast<Node *>(static_cast<const ExprState *>(expression)->expr));
	}

	uint64 first_limit() const
	{
		uint64 sum = plan_.rows;
		ListCell *cell;
		foreach (cell, limits_) {
			const NullableDatum count = value_of(lfirst(cell));
			sum += count.isnull ? rows::kMaxLimit : std::clamp<int64>(DatumGetInt64(count.value), 0, rows::kMaxLimit);
		}
		return std::clamp<uint64>(sum, 1, rows::kMaxLimit);
	}

	/* A join's keys only save work. So they are left out if the least service.max_request_size_mb may refuse them. */
	void add_trees(ReadRequest *request) const
	{
		constexpr size_t kMostKeyBytes = 500'000;
		std::string_view trees = private_bytes(kScanTrees);
		int value = 0;
		const auto next_part = [&](const TreePart &part) {
			const Message values;
			for (const int end = value + part.values; value < end; value++)
				put_listed_value(values, type_of_state(list_nth(values_, value)), value_of(list_nth(values_, value)),
								 static_cast<ValueForm>(list_nth_int(private_list(kScanForms), value)));
			const SentTrees sent = {part.trees, part.values, trees.substr(0, part.bytes), values.bytes()};
			trees.remove_prefix(part.bytes);
			return sent;
		};
		request->order = next_part(plan_.order);
		request->conditions = next_part(plan_.conditions);
		if (const SentTrees keys = next_part(plan_.join_keys); keys.values.size() < kMostKeyBytes)
			request->join_keys = keys;
		request->additions = next_part(plan_.additions);
		static_assert(kMostKeyBytes <= kMostJoinKeys, "an incomplete list is too long");
	}

	ReadRequest new_request()
	{
		constexpr size_t kMostSearchedKeys = 40'000;
		ReadRequest request = {.table = table_,
							   .columns = &columns_,
							   .has_key = key_ != 0,
							   .kind = plan_.kind,
							   .limit = first_limit(),
							   .needs = plan_.needs,
							   .direction = plan_.direction,
							   .sorted_above = plan_.sorted_above,
							   .counters = &counters_};
		add_trees(&request);
		request.additions.count = groups_ ? groups_->fields() : 0;
		if (plan_.kind == rows::Read::kFirst && request.limit == rows::kMaxLimit) {
			request.kind = rows::Read::kScan;
			request.limit = ReadRequest::kUsualLimit;
		}
		const NullableDatum ids = ids_ ? value_of(linitial(ids_)) : NullableDatum{};
		if (ids_ && !(plan_.ids_from_join && is_incomplete_list(ids)))
			request.ids = named_ids(type_of_state(linitial(ids_)), ids);
		if (plan_.ids_from_join && is_search() && request.ids && request.ids->size() > kMostSearchedKeys)
			request.ids.reset();
		return request;
	}

	OwnRowTest &own_row_test()
	{
		if (!own_test_) {
			MemoryContext before = MemoryContextSwitchTo(node_->ss.ps.state->es_query_cxt);
			auto *distance = is_search() ? static_cast<Expr *>(linitial(expressions(kScanOrders))) : nullptr;
			own_test_ =
				candidates::create<OwnRowTest>(&node_->ss.ps, shape_, columns_, expressions(kScanConditions), distance);
			MemoryContextSwitchTo(before);
		}
		return *own_test_;
	}

	void begin_pass()
	{
		MemoryContext before = MemoryContextSwitchTo(memory_);
		ReadRequest request = new_request();
		if (reads_)
			remember_request(&request);
		if (const WrittenPoints written(table_, node_->ss.ps.state->es_snapshot->curcid); !written.is_empty())
			own_ = candidates::create<OwnRows>(written, own_row_test(), &request);
		read_ = candidates::create<RemoteRead>(request);
		if (plan_.locks_rows)
			locks_ = locked_table(plan_.table, plan_.user, key_column());
		if (groups_) {
			groups_->begin();
			for (RemoteRow row{}; next_row(&row);)
				groups_->add(row);
		}
		MemoryContextSwitchTo(before);
	}

	bool next_row(RemoteRow *row)
	{
		const bool has_row = own_ ? own_->next(*read_, row) : read_->next(row);
		if (serial_)
			note_serial_read(serial_);
		return has_row;
	}

	TupleTableSlot *store(const RemoteRow &row, TupleTableSlot *slot) const
	{
		decoders_->decode(row.values, slot);
		if (scan_->fdw_scan_tlist && row.distance) {
			slot->tts_values[shape_->natts] = Float8GetDatum(*row.distance);
			slot->tts_isnull[shape_->natts] = false;
		}
		if (version_place_ >= 0)
			remember_row(row);
		ItemPointerSet(&slot->tts_tid, static_cast<BlockNumber>(row.stamp), static_cast<OffsetNumber>(row.stamp >> 32));
		return ExecStoreVirtualTuple(slot);
	}

	/* The plan takes a key that is a bare column from that column's place. */
	TupleTableSlot *next_group(TupleTableSlot *slot) const
	{
		const int first = shape_->natts;
		std::fill_n(slot->tts_isnull, first, true);
		if (!groups_->next(slot->tts_values + first, slot->tts_isnull + first))
			return slot;
		for (int i = first; i < first + plan_.keys; i++)
			if (Expr *key = list_nth_node(TargetEntry, scan_->fdw_scan_tlist, i)->expr; IsA(key, Var)) {
				slot->tts_values[castNode(Var, key)->varattno - 1] = slot->tts_values[i];
				slot->tts_isnull[castNode(Var, key)->varattno - 1] = slot->tts_isnull[i];
			}
		return ExecStoreVirtualTuple(slot);
	}

	ForeignScanState *node_;
	ForeignScan *scan_;
	MemoryContext memory_; /* of the pass */
	ScanPlan plan_{};
	RemoteTable table_{};
	TupleDesc shape_ = nullptr;
	AttrNumber key_ = 0;
	List *values_ = NIL, *ids_ = NIL, *limits_ = NIL;
	ReadColumns columns_;
	int version_place_ = -1, key_place_ = -1;
	ReadCounters counters_{};
	ReadTable *reads_ = nullptr;
	SerialTable *serial_ = nullptr;
	bool is_target_ = false; /* of an UPDATE or a DELETE; known only with reads_ */

	/* One of these two is set. */
	const ColumnDecoders *decoders_ = nullptr;
	GroupMerger *groups_ = nullptr;
	OwnRowTest *own_test_ = nullptr;

	/* Of the pass: */
	RemoteRead *read_ = nullptr;
	OwnRows *own_ = nullptr;
	LockedTable *locks_ = nullptr;
	bool is_open_scan_ = false; /* this pass counts in shard_snapshots.h */
};

RemoteScan *scan_of(const ForeignScanState *node)
{
	return static_cast<RemoteScan *>(node->fdw_state);
}

} /* namespace */

void add_scan_methods(FdwRoutine *routine)
{
	routine->BeginForeignScan = [](ForeignScanState *node, int flags) {
		node->fdw_state = candidates::create<RemoteScan>(node, (flags & EXEC_FLAG_EXPLAIN_ONLY) != 0);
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
