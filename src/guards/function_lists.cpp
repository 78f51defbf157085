/*
 * function_lists.cpp: see function_lists.h.
 */
#include "guards/function_lists.h"

extern "C" {
#include "catalog/namespace.h"
#include "catalog/pg_proc.h"
#include "nodes/makefuncs.h"
#include "parser/parse_func.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/regproc.h"
}

#include "guards/namesakes.h"

namespace vecext::guards {

namespace {

bool is_function_kind(ObjectType kind)
{
	return kind == OBJECT_FUNCTION || kind == OBJECT_PROCEDURE || kind == OBJECT_ROUTINE;
}

List *parameter_types(Oid function, bool without_domains)
{
	Oid *types = nullptr;
	int count = 0;
	get_func_signature(function, &types, &count);
	List *list = NIL;
	for (int i = 0; i < count; i++)
		list = lappend_oid(list, without_domains ? getBaseType(types[i]) : types[i]);
	return list;
}

bool has_domains(Oid function)
{
	return !equal(parameter_types(function, false), parameter_types(function, true));
}

ObjectWithArgs *full_name_of(Oid function)
{
	ObjectWithArgs *name = makeNode(ObjectWithArgs);
	name->objname = lappend(name->objname, makeString(get_namespace_name(get_func_namespace(function))));
	name->objname = lappend(name->objname, makeString(get_func_name(function)));
	const List *types = parameter_types(function, false);
	for (int i = 0; i < list_length(types); i++)
		name->objargs = lappend(name->objargs, makeTypeNameFromOid(list_nth_oid(types, i), -1));
	return name;
}

/* Returns false if the name has no arguments, and only the extension has functions of that name. */
bool complete_name(Oid extension, ObjectWithArgs *name)
{
	if (!name->args_unspecified || is_pgvector_name(strVal(llast(name->objname))))
		return true;
	List *ours = NIL, *theirs = NIL;
	for (FuncCandidateList candidate = FuncnameGetCandidates(name->objname, -1, NIL, false, false, false, true);
		 candidate != nullptr; candidate = candidate->next) {
		if (!is_member(extension, ProcedureRelationId, candidate->oid))
			theirs = lappend_oid(theirs, candidate->oid);
		else if (!has_domains(candidate->oid))
			ours = lappend_oid(ours, candidate->oid);
	}
	if (ours == NIL)
		return true;
	if (list_length(theirs) == 1) {
		ereport(NOTICE, (errmsg("\"%s\" is taken to mean %s, and not vecext's function",
								NameListToString(name->objname), format_procedure_qualified(linitial_oid(theirs)))));
		*name = *full_name_of(linitial_oid(theirs));
	} else if (theirs == NIL && list_length(ours) == 1) {
		*name = *full_name_of(linitial_oid(ours));
	}
	return theirs != NIL;
}

List *other_forms(Oid extension, Oid function)
{
	if (!OidIsValid(function) || !is_member(extension, ProcedureRelationId, function))
		return NIL;
	const char *name = get_func_name(function);
	const List *namesakes = list_concat(functions_named(name), functions_named(psprintf("vecext_%s", name)));
	List *forms = NIL;
	for (int i = 0; i < list_length(namesakes); i++) {
		const Oid form = list_nth_oid(namesakes, i);
		if (form != function && is_member(extension, ProcedureRelationId, form) &&
			equal(parameter_types(form, true), parameter_types(function, false)))
			forms = lappend(forms, full_name_of(form));
	}
	return forms;
}

void complete_drop(Oid extension, DropStmt *drop)
{
	List *names = NIL;
	for (int i = 0; i < list_length(drop->objects); i++) {
		auto *name = list_nth_node(ObjectWithArgs, drop->objects, i);
		if (complete_name(extension, name) || !drop->missing_ok)
			names = lappend(names, name);
		else
			ereport(NOTICE, (errmsg("only vecext has a function %s, skipping", NameListToString(name->objname))));
	}
	drop->objects = names;
}

void complete_grant(Oid extension, GrantStmt *grant)
{
	List *forms = NIL;
	for (int i = 0; i < list_length(grant->objects); i++) {
		auto *name = list_nth_node(ObjectWithArgs, grant->objects, i);
		complete_name(extension, name);
		forms = list_concat(forms, other_forms(extension, LookupFuncWithArgs(grant->objtype, name, false)));
	}
	grant->objects = list_concat(grant->objects, forms);
}

} /* namespace */

/* The command outlives an event trigger's memory, so its new parts go into its own. */
void complete_function_lists(Oid extension, Node *command)
{
	MemoryContext caller = MemoryContextSwitchTo(GetMemoryChunkContext(command));
	if (IsA(command, DropStmt)) {
		if (auto *drop = castNode(DropStmt, command); is_function_kind(drop->removeType))
			complete_drop(extension, drop);
	} else if (IsA(command, GrantStmt)) {
		if (auto *grant = castNode(GrantStmt, command);
			grant->targtype == ACL_TARGET_OBJECT && is_function_kind(grant->objtype))
			complete_grant(extension, grant);
	} else if (IsA(command, CommentStmt)) {
		if (const auto *comment = castNode(CommentStmt, command); is_function_kind(comment->objtype))
			complete_name(extension, castNode(ObjectWithArgs, comment->object));
	}
	MemoryContextSwitchTo(caller);
}

} /* namespace vecext::guards */
