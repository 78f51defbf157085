/*
 * event_trigger.cpp: the function of the extension's event triggers.
 */
#include "pg/compat.h"

extern "C" {
#include "catalog/dependency.h"
#include "catalog/pg_proc.h"
#include "commands/event_trigger.h"
#include "commands/extension.h"
#include "utils/lsyscache.h"
}

#include "guards/function_lists.h"
#include "guards/name_clashes.h"
#include "guards/storage_guard.h"
#include "hnsw/retired_handler.h"

namespace vecext::guards {

namespace {

/* The script of an extension cannot follow advice, so it is left alone. */
void guard_command(Oid function, const EventTriggerData &event)
{
	const Oid extension = getExtensionOfObject(ProcedureRelationId, function);
	if (creating_extension || !OidIsValid(extension))
		return;
	if (strcmp(event.event, "ddl_command_start") == 0) {
		refuse_loss_of_collections(extension, get_func_namespace(function), event.parsetree);
		complete_function_lists(extension, event.parsetree);
	} else {
		refuse_name_clashes(extension, event.parsetree);
	}
}

} /* namespace */

/* The triggers share this symbol with an index handler, so that older libraries ignore them (README.md). */
VECEXT_FUNCTION(vecext_retired_handler)
{
	if (!CALLED_AS_EVENT_TRIGGER(fcinfo))
		PG_RETURN_POINTER(hnsw::retired_routine());
	guard_command(fcinfo->flinfo->fn_oid, *reinterpret_cast<const EventTriggerData *>(fcinfo->context));
	PG_RETURN_VOID();
}

} /* namespace vecext::guards */
