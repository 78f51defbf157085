/*
 * index_references.cpp: see index_references.h.
 *
 * The exchange has no hook. So the indexes that a REINDEX creates are noted, and each of its commits looks
 * whether one of them has become valid.
 */
#include "pages/index_references.h"

#include <utility>

#include "pg/compat.h"

extern "C" {
#include "access/table.h"
#include "access/xact.h"
#include "catalog/dependency.h"
#include "catalog/indexing.h"
#include "catalog/pg_am.h"
#include "catalog/pg_attrdef.h"
#include "catalog/pg_constraint.h"
#include "catalog/pg_depend.h"
#include "catalog/pg_opclass.h"
#include "catalog/pg_policy.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_rewrite.h"
#include "catalog/pg_trigger.h"
#include "catalog/pg_type.h"
#include "commands/extension.h"
#include "storage/lmgr.h"
#include "tcop/pquery.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
}

namespace vecext::pages {

namespace {

List *replacement_indexes; /* OIDs, in TopMemoryContext */

struct IndexExchange {
	Oid from, to;
};

/* A catalog with columns of the type pg_node_tree. Its first column is the OID. */
struct TreeCatalog {
	Oid id, by_oid;
	AttrNumber relation; /* whose cache entry holds the trees; 0: none */
};

constexpr TreeCatalog kTreeCatalogs[] = {
	{RewriteRelationId, RewriteOidIndexId, Anum_pg_rewrite_ev_class},
	{ProcedureRelationId, ProcedureOidIndexId, 0},
	{PolicyRelationId, PolicyOidIndexId, Anum_pg_policy_polrelid},
	{AttrDefaultRelationId, AttrDefaultOidIndexId, Anum_pg_attrdef_adrelid},
	{ConstraintRelationId, ConstraintOidIndexId, Anum_pg_constraint_conrelid},
	{TriggerRelationId, TriggerOidIndexId, Anum_pg_trigger_tgrelid},
	{TypeRelationId, TypeOidIndexId, 0},
};

ScanKeyData oid_equals(AttrNumber column, Oid value)
{
	ScanKeyData key;
	ScanKeyInit(&key, column, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(value));
	return key;
}

bool exchange_constants(Node *node, void *context)
{
	if (node == nullptr)
		return false;
	if (IsA(node, Query))
		return pg::walk_query(castNode(Query, node), exchange_constants, context, 0);
	if (!IsA(node, Const))
		return pg::walk_expression(node, exchange_constants, context);
	const auto *exchange = static_cast<const IndexExchange *>(context);
	Const *constant = castNode(Const, node);
	if (constant->consttype == REGCLASSOID && !constant->constisnull &&
		DatumGetObjectId(constant->constvalue) == exchange->from)
		constant->constvalue = ObjectIdGetDatum(exchange->to);
	return false;
}

HeapTuple with_exchanged_trees(HeapTuple row, TupleDesc columns, IndexExchange exchange)
{
	for (int column = 1; column <= columns->natts; column++) {
		bool is_null = false;
		Datum value = heap_getattr(row, column, columns, &is_null);
		if (is_null || TupleDescAttr(columns, column - 1)->atttypid != PG_NODE_TREEOID)
			continue;
		auto *tree = static_cast<Node *>(stringToNode(TextDatumGetCString(value)));
		exchange_constants(tree, &exchange);
		value = CStringGetTextDatum(nodeToString(tree));
		row = heap_modify_tuple_by_cols(row, columns, 1, &column, &value, &is_null);
	}
	return row;
}

/* A copy, or null if the object is gone. */
HeapTuple catalog_row(Relation table, const TreeCatalog &catalog, Oid object)
{
	ScanKeyData key = oid_equals(1, object);
	SysScanDesc scan = systable_beginscan(table, catalog.by_oid, true, nullptr, 1, &key);
	HeapTuple row = heap_copytuple(systable_getnext(scan));
	systable_endscan(scan);
	return row;
}

Oid relation_of_object(Relation table, const TreeCatalog &catalog, Oid object)
{
	HeapTuple row = catalog.relation != 0 ? catalog_row(table, catalog, object) : nullptr;
	bool is_null = false;
	return row != nullptr ? DatumGetObjectId(heap_getattr(row, catalog.relation, RelationGetDescr(table), &is_null))
						  : InvalidOid;
}

/* The object's relation must be locked. */
void exchange_in_object(Relation table, const TreeCatalog &catalog, Oid object, IndexExchange exchange)
{
	const Oid relation = relation_of_object(table, catalog, object);
	if (HeapTuple row = catalog_row(table, catalog, object)) {
		CatalogTupleUpdate(table, &row->t_self, with_exchanged_trees(row, RelationGetDescr(table), exchange));
		if (OidIsValid(relation))
			CacheInvalidateRelcacheByRelid(relation);
		CommandCounterIncrement();
	}
}

/* Calls visit(the open catalog, catalog, object). */
template <class Visit> void for_each_dependent(Oid index, const Visit &visit)
{
	ScanKeyData keys[] = {oid_equals(Anum_pg_depend_refclassid, RelationRelationId),
						  oid_equals(Anum_pg_depend_refobjid, index)};
	Relation table = table_open(DependRelationId, AccessShareLock);
	SysScanDesc scan = systable_beginscan(table, DependReferenceIndexId, true, nullptr, lengthof(keys), keys);
	while (HeapTuple row = systable_getnext(scan)) {
		const auto *dependent = reinterpret_cast<Form_pg_depend>(GETSTRUCT(row));
		for (const TreeCatalog &catalog : kTreeCatalogs)
			if (catalog.id == dependent->classid) {
				Relation objects = table_open(catalog.id, RowExclusiveLock);
				visit(objects, catalog, dependent->objid);
				table_close(objects, RowExclusiveLock);
			}
	}
	systable_endscan(scan);
	table_close(table, AccessShareLock);
}

/* Short queries get a moment to end, or else busy views might never be free together. */
bool lock_soon(Oid relation, int *milliseconds_left)
{
	while (!ConditionalLockRelationOid(relation, AccessExclusiveLock)) {
		if (--*milliseconds_left < 0)
			return false;
		pg_usleep(1000);
		CHECK_FOR_INTERRUPTS();
	}
	return true;
}

/* Readers take these locks in any order. So this never queues for one while it holds another. */
void lock_together(List *relations)
{
	while (relations != NIL) {
		LockRelationOid(linitial_oid(relations), AccessExclusiveLock);
		int held = 1, milliseconds_left = 100;
		while (held < list_length(relations) && lock_soon(list_nth_oid(relations, held), &milliseconds_left))
			held++;
		if (held == list_length(relations))
			return;
		for (int i = 0; i < held; i++)
			UnlockRelationOid(list_nth_oid(relations, i), AccessExclusiveLock);
		std::swap(*list_head(relations), *list_nth_cell(relations, held));
	}
}

/* Other sessions point into a relation's cached trees, so this takes the lock of CREATE OR REPLACE VIEW. */
void exchange_in_dependents(const List *old_indexes, const List *new_indexes)
{
	List *relations = NIL;
	ListCell *from, *to;
	foreach (to, new_indexes)
		for_each_dependent(lfirst_oid(to), [&](Relation table, const TreeCatalog &catalog, Oid object) {
			if (const Oid relation = relation_of_object(table, catalog, object); OidIsValid(relation))
				relations = list_append_unique_oid(relations, relation);
		});
	lock_together(relations);
	forboth(from, old_indexes, to, new_indexes)
	{
		for_each_dependent(lfirst_oid(to), [&](Relation table, const TreeCatalog &catalog, Oid object) {
			exchange_in_object(table, catalog, object, {lfirst_oid(from), lfirst_oid(to)});
		});
	}
}

bool belongs_to_vecext(Oid catalog, Oid object)
{
	const Oid extension = getExtensionOfObject(catalog, object);
	return OidIsValid(extension) &&
		   (extension == get_extension_oid("vecext", true) || extension == get_extension_oid("vector", true));
}

/* The index that had this one's name before the transaction. InvalidOid unless it is one of the extension's. */
Oid replaced_index(Oid index)
{
	ScanKeyData keys[] = {{}, oid_equals(Anum_pg_class_relnamespace, get_rel_namespace(index))};
	ScanKeyInit(keys, Anum_pg_class_relname, BTEqualStrategyNumber, F_NAMEEQ, CStringGetDatum(get_rel_name(index)));
	Snapshot before = RegisterSnapshot(GetLatestSnapshot()); /* a private copy */
	before->curcid = FirstCommandId;
	Relation table = table_open(RelationRelationId, AccessShareLock);
	SysScanDesc scan = systable_beginscan(table, ClassNameNspIndexId, true, before, lengthof(keys), keys);
	Oid replaced = InvalidOid;
	if (HeapTuple row = systable_getnext(scan)) {
		const auto *old = reinterpret_cast<Form_pg_class>(GETSTRUCT(row));
		if (belongs_to_vecext(AccessMethodRelationId, old->relam) ||
			belongs_to_vecext(OperatorClassRelationId, get_index_column_opclass(index, 1)))
			replaced = old->oid;
	}
	systable_endscan(scan);
	table_close(table, AccessShareLock);
	UnregisterSnapshot(before);
	return replaced;
}

void follow_exchanges(XactEvent event, void *)
{
	if (event == XACT_EVENT_ABORT) {
		list_free(replacement_indexes);
		replacement_indexes = NIL;
	}
	if (event != XACT_EVENT_PRE_COMMIT)
		return;
	List *old_indexes = NIL, *new_indexes = NIL;
	ListCell *cell;
	foreach (cell, replacement_indexes) {
		const Oid index = lfirst_oid(cell);
		const bool is_index = get_rel_relkind(index) == RELKIND_INDEX;
		if (is_index && !get_index_isvalid(index))
			continue;
		replacement_indexes = foreach_delete_current(replacement_indexes, cell);
		PushActiveSnapshot(GetTransactionSnapshot());
		if (const Oid replaced = is_index ? replaced_index(index) : InvalidOid; OidIsValid(replaced)) {
			old_indexes = lappend_oid(old_indexes, replaced);
			new_indexes = lappend_oid(new_indexes, index);
		}
		PopActiveSnapshot();
	}
	if (new_indexes == NIL)
		return;
	PushActiveSnapshot(GetTransactionSnapshot()); /* long trees lie in TOAST */
	exchange_in_dependents(old_indexes, new_indexes);
	PopActiveSnapshot();
}

} /* namespace */

void define_index_references()
{
	RegisterXactCallback(follow_exchanges, nullptr);
}

void note_replacement(Oid id)
{
	if (ActivePortal == nullptr || ActivePortal->commandTag != CMDTAG_REINDEX)
		return;
	MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);
	replacement_indexes = lappend_oid(replacement_indexes, id);
	MemoryContextSwitchTo(caller);
}

} /* namespace vecext::pages */
