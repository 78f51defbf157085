/*
 * opclass_guard.cpp: see opclass_guard.h.
 */
#include <string_view>

#include "pages/opclass_guard.h"

extern "C" {
#include "access/amapi.h"
#include "access/table.h"
#include "catalog/dependency.h"
#include "catalog/pg_amop.h"
#include "catalog/pg_amproc.h"
#include "catalog/pg_language.h"
#include "catalog/pg_opclass.h"
#include "catalog/pg_operator.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type_d.h"
#include "commands/extension.h"
#include "parser/parse_coerce.h"
#include "utils/builtins.h"
#include "utils/catcache.h"
#include "utils/lsyscache.h"
#include "utils/regproc.h"
#include "utils/syscache.h"
}

namespace vecext::pages {

namespace {

constexpr int16 kTraitsNumber = 1, kOptionsNumber = 2;

struct ModelClass {
	Oid traits, extension;
	Oid family, type; /* InvalidOid if there is no model */
};

ModelClass model_of(Oid traits)
{
	ModelClass model = {traits, getExtensionOfObject(ProcedureRelationId, traits), InvalidOid, InvalidOid};
	if (!OidIsValid(model.extension))
		return model;
	Relation table = table_open(OperatorClassRelationId, AccessShareLock);
	SysScanDesc scan = systable_beginscan(table, InvalidOid, false, nullptr, 0, nullptr);
	while (HeapTuple row = systable_getnext(scan)) {
		const auto *other = reinterpret_cast<Form_pg_opclass>(GETSTRUCT(row));
		if (other->oid < FirstNormalObjectId ||
			get_opfamily_proc(other->opcfamily, other->opcintype, other->opcintype, kTraitsNumber) != traits ||
			getExtensionOfObject(OperatorClassRelationId, other->oid) != model.extension)
			continue;
		model.family = other->opcfamily;
		model.type = other->opcintype;
		break;
	}
	systable_endscan(scan);
	table_close(table, AccessShareLock);
	return model;
}

[[noreturn]] void refuse_member(const ModelClass &model, const char *kind, const char *name)
{
	ereport(ERROR, (errcode(ERRCODE_INVALID_OBJECT_DEFINITION),
					errmsg("%s %s does not fit an operator class with support function %s", kind, name,
						   format_procedure_qualified(model.traits)),
					errhint("Use one of the extension's operator classes, or define yours like one of them.")));
}

/* A user's own operator is trusted to give the same order. The extension's other operators do not. */
bool stands_for(const ModelClass &model, Oid given, const FormData_pg_amop &original)
{
	Oid left = InvalidOid, right = InvalidOid;
	op_input_types(given, &left, &right);
	return given == original.amopopr ||
		   (IsBinaryCoercible(right, original.amoprighttype) && get_op_rettype(given) == FLOAT8OID &&
			getExtensionOfObject(OperatorRelationId, given) != model.extension);
}

void require_operator(const ModelClass &model, Oid given, int strategy, Oid sort_family)
{
	CatCList *originals = SearchSysCacheList1(AMOPSTRATEGY, ObjectIdGetDatum(model.family));
	bool fits = false;
	for (int i = 0; i < originals->n_members && !fits; i++) {
		const auto *original = reinterpret_cast<Form_pg_amop>(GETSTRUCT(&originals->members[i]->tuple));
		fits = original->amopstrategy == strategy && original->amopsortfamily == sort_family &&
			   stands_for(model, given, *original);
	}
	ReleaseCatCacheList(originals);
	if (!fits)
		refuse_member(model, "operator", format_operator_qualified(given));
}

void require_options_function(const ModelClass &model, Oid given)
{
	if (OidIsValid(given) && given != get_opfamily_proc(model.family, model.type, model.type, kOptionsNumber))
		refuse_member(model, "function", format_procedure_qualified(given));
}

} /* namespace */

Oid checked_traits_function(Oid function, const char *method)
{
	bool fits = false;
	if (HeapTuple row = SearchSysCache1(PROCOID, ObjectIdGetDatum(function))) {
		const auto *form = reinterpret_cast<Form_pg_proc>(GETSTRUCT(row));
		const std::string_view name = NameStr(form->proname);
		fits = form->prolang == ClanguageId && name.starts_with(method) && name.ends_with("_traits");
		ReleaseSysCache(row);
	}
	if (!fits)
		ereport(ERROR, (errcode(ERRCODE_INVALID_OBJECT_DEFINITION),
						OidIsValid(function) ? errmsg("function %s cannot support this operator class",
													  format_procedure_qualified(function))
											 : errmsg("operator class lacks support function 1"),
						errhint("Use one of the functions %s_*_traits as support function 1.", method)));
	return function;
}

void require_sound_opclass(Relation index, const char *method)
{
	const Oid family = index->rd_opfamily[0], type = index->rd_opcintype[0];
	const ModelClass model = model_of(checked_traits_function(index_getprocid(index, 1, kTraitsNumber), method));
	if (!OidIsValid(model.type) || !IsBinaryCoercible(type, model.type))
		refuse_member(model, "type", format_type_be_qualified(type));
	require_options_function(model, get_opfamily_proc(family, type, type, kOptionsNumber));
	CatCList *operators = SearchSysCacheList1(AMOPSTRATEGY, ObjectIdGetDatum(family));
	for (int i = 0; i < operators->n_members; i++) {
		const auto *member = reinterpret_cast<Form_pg_amop>(GETSTRUCT(&operators->members[i]->tuple));
		if (type == ANYARRAYOID || IsBinaryCoercible(type, member->amoplefttype))
			require_operator(model, member->amopopr, member->amopstrategy, member->amopsortfamily);
	}
	ReleaseCatCacheList(operators);
}

void require_sound_members(Oid family, Oid, List *operators, List *functions)
{
	if (creating_extension || IsBinaryUpgrade) /* the models themselves are being made */
		return;
	ListCell *cell;
	foreach (cell, list_concat_copy(operators, functions)) {
		const auto *member = static_cast<const OpFamilyMember *>(lfirst(cell));
		Oid traits = get_opfamily_proc(family, member->lefttype, member->lefttype, kTraitsNumber);
		if (!OidIsValid(traits) && type_is_array(member->lefttype))
			traits = get_opfamily_proc(family, ANYARRAYOID, ANYARRAYOID, kTraitsNumber);
		const ModelClass model = model_of(traits);
		if (!OidIsValid(model.family))
			continue; /* then no index was built */
		if (!member->is_func)
			require_operator(model, member->object, member->number, member->sortfamily);
		else if (member->number == kOptionsNumber)
			require_options_function(model, member->object);
	}
}

} /* namespace vecext::pages */
