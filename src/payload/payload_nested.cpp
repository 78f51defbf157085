/*
 * payload_nested.cpp: see payload_nested.h.
 */
#include "payload/payload_nested.h"

extern "C" {
#include "access/detoast.h"
#include "access/table.h"
#include "catalog/pg_am_d.h"
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "nodes/supportnodes.h"
#include "optimizer/clauses.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "storage/bufmgr.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
}

#include "payload/payload_catalog.h"
#include "payload/payload_index.h"
#include "payload/payload_selectivity.h"
#include "pg/error.h"

namespace vecext::payload {

namespace {

constexpr Oid kRecheckArguments[] = {JSONBOID, JSONBOID};
constexpr Oid kLookupArguments[] = {JSONBOID, JSONBOID, TEXTOID, INT4OID};

/* The slot of a lookup among all elements. */
constexpr int32 kAllSlots = -1;

/* Calls with a payload in one level of a statement, and fields of either kind of index in one condition. */
constexpr int kMostPayloadCalls = 16, kMostSpreadFields = 4;
constexpr Size kMostSpreadBytes = 8192;

/* Ends the walk when it has counted too many calls whose first argument is a jsonb column. */
bool has_many_payload_calls(Node *node, void *count)
{
	if (node == nullptr || IsA(node, Query))
		return false;
	const List *arguments = NIL;
	if (IsA(node, FuncExpr) || IsA(node, OpExpr))
		arguments = IsA(node, FuncExpr) ? castNode(FuncExpr, node)->args : castNode(OpExpr, node)->args;
	const bool takes_payload =
		arguments != NIL && IsA(linitial(arguments), Var) && linitial_node(Var, arguments)->vartype == JSONBOID;
	if (takes_payload && ++*static_cast<int *>(count) > kMostPayloadCalls)
		return true;
	return pg::walk_expression(node, has_many_payload_calls, count);
}

bool has_large_constant(Node *node, void *context)
{
	if (node == nullptr || !IsA(node, Const))
		return pg::walk_expression(node, has_large_constant, context);
	const Const *constant = castNode(Const, node);
	return !constant->constisnull && constant->constlen == -1 &&
		   toast_raw_datum_size(constant->constvalue) > kMostSpreadBytes;
}

bool is_cheap_to_spread(const PlannerInfo *root, Node *query)
{
	int calls = 0;
	return !has_many_payload_calls(reinterpret_cast<Node *>(root->parse->jointree), &calls) &&
		   !has_many_payload_calls(reinterpret_cast<Node *>(root->parse->targetList), &calls) &&
		   !has_large_constant(query, nullptr);
}

filter::PayloadPath steps_of(std::string_view path)
{
	filter::PayloadPath steps;
	pg::raise_if_error(pg::guarded([&] {
		const auto parsed = filter::parse_path(path, pg::throwing_arena(CurrentMemoryContext));
		steps = parsed.is_ok() ? parsed.value() : steps;
		return parsed.is_ok() ? Status::ok() : parsed.status();
	}));
	return steps;
}

/* The elements that a nested condition asks about; no steps for any other query. */
filter::PayloadPath elements_of(const KnownQuery &query)
{
	if (query.condition) {
		const bool whole = query.condition->kind == filter::ConditionKind::kNested && !query.condition->source.empty();
		return whole ? query.condition->path : filter::PayloadPath();
	}
	if (query.test.test != "nested")
		return {};
	filter::PayloadPath path = steps_of(query.test.path);
	pg::raise_if_error(pg::guarded([&] {
		path = filter::each_element(path, pg::throwing_arena(CurrentMemoryContext));
		return Status::ok();
	}));
	return path;
}

/* The paths of the fields whose indexes narrow a nested condition down. */
struct IndexedFields {
	List *ordinary = NIL;
	List *nested = NIL; /* their indexes have slots for the condition's array */

	void add_index(Relation index, AttrNumber payload, const KnownQuery &query, const filter::PayloadPath &elements)
	{
		if (index->rd_rel->relam != GIN_AM_OID || !index->rd_index->indisvalid)
			return;
		bytea **options = RelationGetIndexAttOptions(index, true);
		for (int i = 0; options && i < index->rd_index->indnkeyatts; i++) {
			const char *family = opfamily_name(index->rd_opfamily[i]);
			filter::FieldIndex field = {};
			if (index->rd_index->indkey.values[i] != payload || !field_of_index(family, options[i], &field) ||
				!serves_query(family, options[i], query))
				continue;
			List **paths = field.nested == elements ? &nested : &ordinary;
			*paths = list_append_unique(*paths, makeString(pstrdup(path_of_index(options[i]))));
		}
	}
};

/* Slots multiply the lookups. In a small table they cost more than the rows that they rule out, and the planner would
 * rather scan it. The size of a parent says nothing about its children. */
bool is_worth_slots(Relation table, int fields)
{
	constexpr double kPagesPerLookup = 8;
	if (!enable_seqscan || table->rd_rel->relhassubclass || !RELKIND_HAS_STORAGE(table->rd_rel->relkind))
		return true;
	return RelationGetNumberOfBlocks(table) * seq_page_cost >
		   kPagesPerLookup * random_page_cost * filter::kElementSlots * fields;
}

IndexedFields indexed_fields(PlannerInfo *root, const Var *payload, const KnownQuery &query,
							 const filter::PayloadPath &elements)
{
	const RangeTblEntry *entry = rt_fetch(payload->varno, root->parse->rtable);
	Relation table = table_open(entry->relid, NoLock);
	IndexedFields fields;
	ListCell *cell;
	foreach (cell, RelationGetIndexList(table)) {
		Relation index = index_open(lfirst_oid(cell), entry->rellockmode);
		fields.add_index(index, payload->varattno, query, elements);
		index_close(index, NoLock);
	}
	fields.ordinary = list_truncate(list_difference(fields.ordinary, fields.nested), kMostSpreadFields);
	fields.nested = list_truncate(fields.nested, kMostSpreadFields);
	if (!is_worth_slots(table, list_length(fields.nested)))
		fields = {list_concat(fields.ordinary, fields.nested), NIL};
	table_close(table, NoLock);
	return fields;
}

Expr *boolean_call(Oid function, List *arguments)
{
	return reinterpret_cast<Expr *>(makeFuncExpr(function, BOOLOID, static_cast<List *>(copyObjectImpl(arguments)),
												 InvalidOid, InvalidOid, COERCE_EXPLICIT_CALL));
}

/* Writes calls of payload_lookup(). */
struct Lookups {
	Oid function;
	Node *payload, *query;

	List *in_slot(List *paths, int32 slot) const
	{
		List *calls = NIL;
		ListCell *cell;
		foreach (cell, paths) {
			const Datum text = CStringGetTextDatum(strVal(lfirst(cell)));
			Const *path = makeConst(TEXTOID, -1, InvalidOid, -1, text, false, false);
			Const *number = makeConst(INT4OID, -1, InvalidOid, sizeof(int32), Int32GetDatum(slot), false, true);
			calls = lappend(calls, boolean_call(function, list_make4(payload, query, path, number)));
		}
		return calls;
	}

	List *in_one_slot(List *paths) const
	{
		if (list_length(paths) < 2)
			return in_slot(paths, kAllSlots);
		List *slots = NIL;
		for (uint32_t slot = 0; slot < filter::kElementSlots; slot++)
			slots = lappend(slots, make_andclause(in_slot(paths, static_cast<int32>(slot))));
		return list_make1(make_orclause(slots));
	}
};

const Const *known_constant(const void *node)
{
	const auto *constant = static_cast<const Const *>(node);
	return IsA(node, Const) && !constant->constisnull ? constant : nullptr;
}

/* The operand of @~@ for the arguments of payload_lookup(). It is computed once for a scan. */
Expr *operand_of(List *arguments, std::string_view path, int32 slot)
{
	if (const Const *query = known_constant(lsecond(arguments))) {
		const Jsonb *part = query_of_part(DatumGetJsonbP(query->constvalue), path, slot);
		return reinterpret_cast<Expr *>(makeConst(JSONBOID, -1, InvalidOid, -1, JsonbPGetDatum(part), false, false));
	}
	return reinterpret_cast<Expr *>(makeFuncExpr(F_JSONB_BUILD_ARRAY_ANY, JSONBOID, list_copy_tail(arguments, 1),
												 InvalidOid, InvalidOid, COERCE_EXPLICIT_CALL));
}

/* For the indexes of the lookup's field. */
List *lookup_condition(const SupportRequestIndexCondition *request)
{
	List *arguments = reinterpret_cast<FuncExpr *>(request->node)->args;
	const Oid op = operator_named(kIndexed, request->funcid);
	if (request->indexarg != 0 || list_length(arguments) != 4 || !op_in_opfamily(op, request->opfamily))
		return NIL;
	auto *operand = static_cast<Node *>(lsecond(arguments));
	const Const *path = known_constant(lthird(arguments)), *slot = known_constant(lfourth(arguments));
	KnownQuery query;
	if (!path || !slot || !request->index->opclassoptions ||
		!is_pseudo_constant_for_index(request->root, operand, request->index))
		return NIL;
	const std::string_view field_path = view_of(DatumGetTextPP(path->constvalue));
	const int32 slot_number = DatumGetInt32(slot->constvalue);
	filter::FieldIndex field = {};
	if (!field_of_index(opfamily_name(request->opfamily), request->index->opclassoptions[request->indexcol], &field) ||
		!(field.path == steps_of(field_path)) || (slot_number != kAllSlots && field.nested.size == 0) ||
		!read_query(operand, &query) || !serves_query(request->index, request->indexcol, query))
		return NIL;
	return list_make1(make_opclause(op, BOOLOID, false, static_cast<Expr *>(linitial(arguments)),
									operand_of(arguments, field_path, slot_number), InvalidOid, InvalidOid));
}

/* A lookup removes no row; the recheck has the estimate of the whole condition. */
Selectivity share_of(const SupportRequestSelectivity *request)
{
	if (list_length(request->args) != 2)
		return 1;
	return estimate_query(request->root, static_cast<Node *>(linitial(request->args)),
						  static_cast<Node *>(lsecond(request->args)), request->funcid, request->varRelid);
}

} /* namespace */

Node *spread_over_indexes(PlannerInfo *root, Node *payload, Node *query, Oid function)
{
	/* A database that is not yet updated lacks both. */
	const Oid recheck = function_named("payload_recheck", kRecheckArguments, 2, function);
	const Oid lookup = function_named("payload_lookup", kLookupArguments, 4, function);
	KnownQuery known;
	if (!OidIsValid(recheck) || !OidIsValid(lookup) || contain_volatile_functions(query) || contain_subplans(query) ||
		!is_cheap_to_spread(root, query) || !read_query(query, &known))
		return nullptr;
	const filter::PayloadPath elements = elements_of(known);
	if (elements.size == 0)
		return nullptr;
	const IndexedFields fields = indexed_fields(root, reinterpret_cast<Var *>(payload), known, elements);
	if (list_length(fields.ordinary) + list_length(fields.nested) < 2)
		return nullptr;
	const Lookups lookups = {lookup, payload, query};
	List *all = list_make1(boolean_call(recheck, list_make2(payload, query)));
	all = list_concat(all, lookups.in_slot(fields.ordinary, kAllSlots));
	return reinterpret_cast<Node *>(make_andclause(list_concat(all, lookups.in_one_slot(fields.nested))));
}

} /* namespace vecext::payload */

/* payload_lookup(payload, query, field, slot) */
VECEXT_FUNCTION(vecext_payload_lookup)
{
	PG_RETURN_BOOL(true);
}

/* Of payload_lookup() and payload_recheck(). */
VECEXT_FUNCTION(vecext_payload_nested_support)
{
	auto *request = reinterpret_cast<Node *>(PG_GETARG_POINTER(0));
	if (IsA(request, SupportRequestIndexCondition))
		PG_RETURN_POINTER(vecext::payload::lookup_condition(reinterpret_cast<SupportRequestIndexCondition *>(request)));
	if (!IsA(request, SupportRequestSelectivity))
		PG_RETURN_POINTER(nullptr);
	auto *estimate = reinterpret_cast<SupportRequestSelectivity *>(request);
	estimate->selectivity = vecext::payload::share_of(estimate);
	PG_RETURN_POINTER(estimate);
}
