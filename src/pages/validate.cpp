/*
 * validate.cpp: see validate.h.
 */
#include "pages/validate.h"

extern "C" {
#include "access/amvalidate.h"
#include "access/htup_details.h"
#include "catalog/pg_amop.h"
#include "catalog/pg_amproc.h"
#include "catalog/pg_opclass.h"
#include "catalog/pg_type_d.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/regproc.h"
#include "utils/syscache.h"
}

namespace vecext::pages {

namespace {

constexpr int kDistanceStrategy = 1, kTraitsProc = 1;

struct CheckedClass {
	const char *name;
	const char *method;
	int last_strategy, options_proc, search_strategy;
};

bool report(const CheckedClass &opclass, const char *what, const char *object)
{
	ereport(INFO, (errcode(ERRCODE_INVALID_OBJECT_DEFINITION),
				   errmsg("operator family of class \"%s\" of access method %s contains %s %s", opclass.name,
						  opclass.method, object, what)));
	return false;
}

bool check_operator(const Form_pg_amop entry, const CheckedClass &opclass)
{
	const char *name = format_operator(entry->amopopr);
	const Oid result = get_op_rettype(entry->amopopr);
	if (entry->amopstrategy == opclass.search_strategy && entry->amoppurpose == AMOP_SEARCH)
		return check_amop_signature(entry->amopopr, BOOLOID, entry->amoplefttype, entry->amoprighttype) ||
			   report(opclass, "with wrong signature", name);
	if (entry->amopstrategy < kDistanceStrategy || entry->amopstrategy > opclass.last_strategy)
		return report(opclass, "with invalid strategy number", name);
	if (entry->amoppurpose != AMOP_ORDER)
		return report(opclass, "that is not an ordering operator", name);
	if (!opfamily_can_sort_type(entry->amopsortfamily, result))
		return report(opclass, "with incorrect ORDER BY opfamily specification", name);
	if (!check_amop_signature(entry->amopopr, FLOAT8OID, entry->amoplefttype, entry->amoprighttype))
		return report(opclass, "with wrong signature", name);
	return true;
}

bool check_support(const Form_pg_amproc entry, const CheckedClass &opclass)
{
	const char *name = format_procedure(entry->amproc);
	if (entry->amprocnum == opclass.options_proc)
		return check_amoptsproc_signature(entry->amproc) ||
			   report(opclass, "with wrong signature for its support number", name);
	if (entry->amprocnum != kTraitsProc)
		return report(opclass, "with invalid support number", name);
	if (!check_amproc_signature(entry->amproc, INTERNALOID, true, 1, 1, INTERNALOID))
		return report(opclass, "with wrong signature for its support number", name);
	return true;
}

bool check_completeness(CatCList *operators, CatCList *functions, Oid type, const CheckedClass &opclass)
{
	bool has_operator = false, has_function = false;
	ListCell *cell;
	foreach (cell, identify_opfamily_groups(operators, functions)) {
		const auto *group = static_cast<const OpFamilyOpFuncGroup *>(lfirst(cell));
		if (group->lefttype != type && !(type == ANYARRAYOID && type_is_array(group->lefttype)))
			continue;
		has_operator |= (group->operatorset & uint64{1} << kDistanceStrategy) != 0;
		has_function |=
			group->lefttype == type && group->righttype == type && (group->functionset & uint64{1} << kTraitsProc) != 0;
	}
	if (has_operator && has_function)
		return true;
	ereport(INFO, (errcode(ERRCODE_INVALID_OBJECT_DEFINITION),
				   errmsg("operator class \"%s\" of access method %s is missing its operator or its support function",
						  opclass.name, opclass.method)));
	return false;
}

bool check_family(Oid family, Oid type, const CheckedClass &opclass)
{
	CatCList *operators = SearchSysCacheList1(AMOPSTRATEGY, ObjectIdGetDatum(family));
	CatCList *functions = SearchSysCacheList1(AMPROCNUM, ObjectIdGetDatum(family));
	bool valid = true;

	for (int i = 0; i < operators->n_members; i++)
		valid &= check_operator(reinterpret_cast<Form_pg_amop>(GETSTRUCT(&operators->members[i]->tuple)), opclass);
	for (int i = 0; i < functions->n_members; i++)
		valid &= check_support(reinterpret_cast<Form_pg_amproc>(GETSTRUCT(&functions->members[i]->tuple)), opclass);
	valid &= check_completeness(operators, functions, type, opclass);

	ReleaseCatCacheList(functions);
	ReleaseCatCacheList(operators);
	return valid;
}

} /* namespace */

bool validate_opclass(Oid opclass, const IndexMethod &method, int last_strategy, int options_proc, int search_strategy)
{
	HeapTuple tuple = SearchSysCache1(CLAOID, ObjectIdGetDatum(opclass));
	if (!HeapTupleIsValid(tuple))
		elog(ERROR, "cache lookup failed for operator class %u", opclass);
	const auto *form = reinterpret_cast<Form_pg_opclass>(GETSTRUCT(tuple));
	const bool valid =
		check_family(form->opcfamily, form->opcintype,
					 {NameStr(form->opcname), method.name, last_strategy, options_proc, search_strategy});
	ReleaseSysCache(tuple);
	return valid;
}

} /* namespace vecext::pages */
