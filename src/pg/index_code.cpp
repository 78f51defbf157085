/*
 * index_code.cpp: see index_code.h.
 */
#include <initializer_list>

#include "pg/index_code.h"

extern "C" {
#include "catalog/pg_language.h"
#include "catalog/pg_proc.h"
#include "nodes/nodeFuncs.h"
#include "utils/builtins.h"
#include "utils/syscache.h"
}

namespace vecext::pg {

namespace {

bool is_plain_function(Oid id)
{
	HeapTuple tuple = SearchSysCache1(PROCOID, ObjectIdGetDatum(id));
	if (!HeapTupleIsValid(tuple))
		elog(ERROR, "cache lookup failed for function %u", id);
	const auto *function = reinterpret_cast<Form_pg_proc>(GETSTRUCT(tuple));
	const bool is_compiled = function->prolang == INTERNALlanguageId || function->prolang == ClanguageId;
	const bool is_plain = is_compiled && function->proparallel == PROPARALLEL_SAFE;
	ReleaseSysCache(tuple);
	return is_plain;
}

bool note_user_function(Oid id, void *found)
{
	auto *code = static_cast<IndexCode *>(found);
	if (!is_plain_function(id))
		code->functions = list_append_unique_oid(code->functions, id);
	return false;
}

bool note_user_code(Node *node, void *found)
{
	if (node == nullptr)
		return false;
	static_cast<IndexCode *>(found)->checks_domain |= IsA(node, CoerceToDomain);
	check_functions_in_node(node, note_user_function, found);
	return walk_expression(node, note_user_code, found);
}

} /* namespace */

/* The stored trees are read, because simplifying them already runs functions. */
IndexCode user_code_of(Relation index)
{
	IndexCode code = {};
	for (const AttrNumber column : {Anum_pg_index_indexprs, Anum_pg_index_indpred}) {
		bool is_null = false;
		const Datum tree = SysCacheGetAttr(INDEXRELID, index->rd_indextuple, column, &is_null);
		if (!is_null)
			note_user_code(static_cast<Node *>(stringToNode(TextDatumGetCString(tree))), &code);
	}
	return code;
}

} /* namespace vecext::pg */
