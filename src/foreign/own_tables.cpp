/*
 * own_tables.cpp: see own_tables.h.
 */
#include "foreign/pending_writes.h"

#include "foreign/own_tables.h"

extern "C" {
#include "access/relation.h"
#include "access/xact.h"
#include "rewrite/rewriteHandler.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
}

#include "foreign/aliases.h"
#include "foreign/commit.h"

namespace vecext::foreign {

namespace {

/* The view in this database that has the name of a collection. */
struct OwnView {
	Oid oid = InvalidOid, owner = InvalidOid;
	List *tables = NIL;      /* of the Oids that hold its points */
	bool is_of_peer = false; /* then it reads through the wrapper whenever that is needed */

	const char *name() const { return quote_qualified_identifier(kViewSchema, get_rel_name(oid)); }

	/* For another server than kOwnServer, this takes requests. So callers ask it last. */
	bool is_of(const RemoteTable &table) const
	{
		if (tables == NIL || has_own_server(table))
			return tables != NIL;
		const std::optional<Endpoint> own = own_endpoint(owner);
		return own && is_same_collection(table, {*own, collection_name_of(table)});
	}

	bool has_lock(LOCKMODE least) const
	{
		ListCell *cell;
		foreach (cell, tables)
			if (pg::holds_lock(lfirst_oid(cell), least))
				return true;
		return false;
	}
};

bool collect_tables(Node *node, void *context)
{
	if (node && IsA(node, RangeTblEntry)) {
		const auto *entry = castNode(RangeTblEntry, node);
		auto *view = static_cast<OwnView *>(context);
		if (entry->relkind == RELKIND_RELATION || entry->relkind == RELKIND_PARTITIONED_TABLE)
			view->tables = lappend_oid(view->tables, entry->relid);
		view->is_of_peer |= entry->relkind == RELKIND_FOREIGN_TABLE;
		return false;
	}
	if (node && IsA(node, Query))
		return pg::walk_query(castNode(Query, node), collect_tables, context, QTW_EXAMINE_RTES_BEFORE);
	return node && pg::walk_expression(node, collect_tables, context);
}

OwnView own_view_of(const RemoteTable &table)
{
	OwnView view = {view_named_as(table)};
	if (Relation relation = OidIsValid(view.oid) ? try_relation_open(view.oid, AccessShareLock) : nullptr) {
		view.owner = relation->rd_rel->relowner;
		collect_tables(reinterpret_cast<Node *>(get_view_query(relation)), &view);
		relation_close(relation, AccessShareLock);
	}
	return view;
}

[[noreturn]] void refuse_read(const RemoteTable &table, const OwnView &view, const char *reader, const char *writer)
{
	ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					errmsg("cannot read collection \"%s\" through %s after this transaction wrote to it through %s",
						   table.collection, reader, writer),
					errhint("In one transaction, use either %s or foreign tables.", view.name())));
}

constexpr char kByTables[] = "its view or table", kByWrapper[] = "a foreign table";

} /* namespace */

List *own_tables_of(const RemoteTable &table)
{
	const OwnView view = own_view_of(table);
	return view.is_of(table) ? view.tables : NIL;
}

List *tables_in_snapshot(const RemoteTable &table, const List *views_read)
{
	const OwnView view = own_view_of(table);
	return (!view.is_of_peer || list_member_oid(views_read, view.oid)) && view.is_of(table) ? view.tables : NIL;
}

bool is_on_own_node(const RemoteTable &table)
{
	const OwnView view = own_view_of(table);
	return !view.is_of_peer && view.is_of(table);
}

bool has_written_own_tables(const RemoteTable &table)
{
	const OwnView view = own_view_of(table);
	return !view.is_of_peer && view.has_lock(RowExclusiveLock) && view.is_of(table);
}

void refuse_tables_behind_pending_rows(const QueryDesc *query)
{
	if (end_of_pending_rows() == 0 || !query->snapshot || is_sending_pending_rows())
		return;
	for (const WriteTarget *target : all_write_targets()) {
		if (target->number != target->collection_number || !has_pending_writes(*target, query->snapshot->curcid))
			continue;
		const OwnView view = own_view_of(target->remote);
		ListCell *cell;
		foreach (cell, view.is_of_peer ? NIL : query->plannedstmt->rtable)
			if (list_member_oid(view.tables, lfirst_node(RangeTblEntry, cell)->relid) && view.is_of(target->remote))
				refuse_read(target->remote, view, kByTables, kByWrapper);
	}
}

/* A statement takes its locks before it starts. So a lock alone does not tell of an earlier write. */
void refuse_scan_behind_own_tables(const RemoteTable &table, CommandId command)
{
	if (command == FirstCommandId || !TransactionIdIsValid(GetTopTransactionIdIfAny()))
		return;
	if (has_written_own_tables(table))
		refuse_read(table, own_view_of(table), kByWrapper, kByTables);
}

void refuse_own_locks(const RemoteTable &table)
{
	if (const OwnView view = own_view_of(table); view.has_lock(RowShareLock) && view.is_of(table))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("a transaction cannot both lock and write collection \"%s\"", table.collection),
						errhint("The view %s has taken locks. Use only the foreign table for writes and FOR UPDATE.",
								view.name())));
}

} /* namespace vecext::foreign */
