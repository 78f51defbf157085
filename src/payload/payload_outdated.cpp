/*
 * payload_outdated.cpp: see payload_outdated.h.
 */
#include "payload/payload_outdated.h"

#include <algorithm>
#include <string_view>

#include "pg/compat.h"

extern "C" {
#include "access/stratnum.h"
#include "access/transam.h"
#include "catalog/pg_am_d.h"
#include "catalog/pg_opfamily.h"
#include "catalog/pg_type.h"
#include "nodes/nodeFuncs.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
}

namespace vecext::payload {

namespace {

/* The same as in sql/upgrade/0.1.0--0.2.0/80_payload.sql. */
constexpr std::string_view kCorrected[] = {"payload_match", "payload_satisfies", "payload_test"};

/* The alias `vector` has one version for all releases, so an object has to tell: only in
 * 0.1.0 does this family have an operator for "equal". */
bool awaits_update(Oid schema)
{
	const Oid family = GetSysCacheOid3(OPFAMILYAMNAMENSP, Anum_pg_opfamily_oid, ObjectIdGetDatum(BTREE_AM_OID),
									   CStringGetDatum("payload_implication"), ObjectIdGetDatum(schema));
	return OidIsValid(get_opfamily_member(family, JSONBOID, JSONBOID, BTEqualStrategyNumber));
}

bool is_corrected(Oid function, void *)
{
	const char *name = function >= FirstNormalObjectId ? get_func_name(function) : nullptr;
	return name && std::find(std::begin(kCorrected), std::end(kCorrected), name) != std::end(kCorrected) &&
		   awaits_update(get_func_namespace(function));
}

bool calls_corrected(Node *node, void *context)
{
	return node && (check_functions_in_node(node, is_corrected, context) ||
					pg::walk_expression(node, calls_corrected, context));
}

} /* namespace */

bool has_outdated_results(Node *expression)
{
	return calls_corrected(expression, nullptr);
}

void hide_outdated_indexes(RelOptInfo *rel)
{
	ListCell *cell;
	foreach (cell, rel->indexlist) {
		const auto *index = static_cast<const IndexOptInfo *>(lfirst(cell));
		if (calls_corrected(reinterpret_cast<Node *>(index->indpred), nullptr) ||
			calls_corrected(reinterpret_cast<Node *>(index->indexprs), nullptr))
			rel->indexlist = foreach_delete_current(rel->indexlist, cell);
	}
}

} /* namespace vecext::payload */
