/*
 * application_path.h: the search_path of an application's code in the sessions of vecextd.
 *
 * Those sessions search only pg_catalog. But triggers, event triggers, policies and index expressions may name other
 * objects without their schemas. They get the path in vecext.application_search_path while they run.
 *
 * A session asks for this by a marker in its own search_path. The marker begins with pg_, so it is never a schema.
 * Whoever can set that path could also set the other one. So no privilege is gained: a function with its own path, an
 * extension's script and a restricted operation all replace the marker, and nothing below them is affected.
 *
 *   pg_catalog, pg_vecext_functions, pg_temp    the application's functions get the path, as function_path.h allows
 *   pg_catalog, pg_vecext_plans, pg_temp        so does all planning and running of a statement whose names are resolved
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

void define_application_path();

/* These two serve needs_fmgr_hook and fmgr_hook. */
bool needs_application_path(Oid function);
void switch_path_for_call(FmgrHookEventType event, Oid function);

struct PathScope {
	int level;          /* of settings */
	const char *marker; /* the session's own path; null if nothing was changed */
};

/* These surround the planner and the executor. After an error, the transaction's abort restores the path. */
PathScope enter_path_for_plan();
void leave_application_path(PathScope scope);

} /* namespace vecext::pg */
