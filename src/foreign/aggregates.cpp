/*
 * aggregates.cpp: see aggregates.h.
 */
#include "foreign/aggregates.h"

extern "C" {
#include "catalog/pg_aggregate.h"
#include "catalog/pg_type.h"
#include "parser/parse_coerce.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
}

#include "foreign/tree.h"

namespace vecext::foreign {

namespace {

/* InvalidOid for a type that shards do not add. */
Oid type_of_sum(Oid type)
{
	if (type == INT2OID || type == INT4OID)
		return INT8OID;
	if (type == INT8OID || type == NUMERICOID)
		return NUMERICOID;
	return type == FLOAT4OID || type == FLOAT8OID ? type : InvalidOid;
}

/* An aggregate has no code of its own, so the extension's two are known by their steps. */
bool is_known_aggregate(Oid aggregate)
{
	if (is_builtin_or_own(aggregate))
		return true;
	const Oid step = GetSysCacheOid1(AGGFNOID, Anum_pg_aggregate_aggtransfn, ObjectIdGetDatum(aggregate));
	return is_builtin_or_own(step) &&
		   strcmp(get_func_name(step), psprintf("point_id_%s", get_func_name(aggregate))) == 0;
}

std::span<PartialAggregate> kept_parts(std::initializer_list<PartialAggregate> parts)
{
	auto *kept = static_cast<PartialAggregate *>(palloc(sizeof(PartialAggregate) * parts.size()));
	return {kept, std::ranges::copy(parts, kept).out};
}

} /* namespace */

Expr *widened_number(Expr *number, Oid type)
{
	auto *node = reinterpret_cast<Node *>(number);
	return reinterpret_cast<Expr *>(
		coerce_to_target_type(nullptr, node, exprType(node), type, -1, COERCION_IMPLICIT, COERCE_IMPLICIT_CAST, -1));
}

std::span<PartialAggregate> parts_of_aggregate(const Aggref *call, AttrNumber id)
{
	using enum PartialAggregate::Kind;
	if (call->aggdistinct || call->aggorder || list_length(call->args) > 1 || !is_known_aggregate(call->aggfnoid))
		return {};
	const std::string_view name = get_func_name(call->aggfnoid);
	Expr *argument = call->args ? linitial_node(TargetEntry, call->args)->expr : nullptr, *filter = call->aggfilter;
	if (name == "count") {
		const bool is_never_null = !argument || id_column_in(argument, id) ||
								   (IsA(argument, Const) && !castNode(Const, argument)->constisnull);
		return kept_parts({{kCount, is_never_null ? nullptr : argument, filter, INT8OID, InvalidOid}});
	}
	if ((name == "min" || name == "max") && !type_is_array(call->aggtype))
		return kept_parts({{name == "min" ? kMin : kMax, argument, filter, call->aggtype, call->inputcollid}});
	const Oid type = type_of_sum(exprType(reinterpret_cast<Node *>(argument)));
	if (!OidIsValid(type) || (name != "sum" && name != "avg"))
		return {};
	if (name == "sum")
		return kept_parts({{kSum, argument, filter, type, InvalidOid}});
	const bool is_float = call->aggtype == FLOAT8OID;
	return kept_parts({{kSum, is_float ? widened_number(argument, FLOAT8OID) : argument, filter,
						is_float ? FLOAT8OID : type, InvalidOid},
					   {kCount, argument, filter, INT8OID, InvalidOid}});
}

} /* namespace vecext::foreign */
