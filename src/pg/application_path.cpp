/*
 * application_path.cpp: see application_path.h.
 */
#include "pg/application_path.h"

#include <algorithm>
#include <cstring>

extern "C" {
#include "access/htup_details.h"
#include "access/transam.h"
#include "catalog/namespace.h"
#include "catalog/pg_language.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "utils/guc.h"
#include "utils/syscache.h"
}

#include "pg/function_path.h"
#include "pg/settings.h"

namespace vecext::pg {

namespace {

constexpr char kPathForFunctions[] = "pg_catalog, pg_vecext_functions, pg_temp";
constexpr char kPathForPlans[] = "pg_catalog, pg_vecext_plans, pg_temp";

char *application_path = nullptr;
bool refuses_overloads = false;

/* Of the outermost call that has switched the path: its scope, and the hooked calls that are running. */
PathScope scope_of_call = {};
int running_calls = 0;

bool has_session_path(const char *path)
{
	return strcmp(namespace_search_path, path) == 0;
}

void set_search_path(const char *path, GucAction action)
{
	set_config_option("search_path", path, PGC_USERSET, PGC_S_SESSION, action, true, 0, false);
}

PathScope enter_application_path(const char *marker, const char *path)
{
	const int level = NewGUCNestLevel();
	set_search_path(path, GUC_ACTION_SAVE);
	return {level, marker};
}

/* A function in C does not look names up, unless it is a trigger. A body in standard SQL is resolved already. */
bool may_resolve_names(Oid function)
{
	HeapTuple tuple = SearchSysCache1(PROCOID, ObjectIdGetDatum(function));
	if (!HeapTupleIsValid(tuple))
		return false;
	const auto *row = reinterpret_cast<Form_pg_proc>(GETSTRUCT(tuple));
	const bool is_compiled = row->prolang == ClanguageId || row->prolang == INTERNALlanguageId;
	const bool is_trigger = row->prorettype == TRIGGEROID || row->prorettype == EVENT_TRIGGEROID;
	const bool resolves = is_trigger || (!is_compiled && heap_attisnull(tuple, Anum_pg_proc_prosqlbody, nullptr));
	ReleaseSysCache(tuple);
	return resolves;
}

} /* namespace */

void define_application_path()
{
	define_setting(DefineCustomStringVariable, "vecext.application_search_path",
				   "The search_path of an application's code in the sessions of vecextd.", nullptr, &application_path,
				   "pg_catalog", PGC_USERSET, 0, nullptr, nullptr, nullptr);
	define_setting(DefineCustomBoolVariable, "vecext.refuse_untrusted_overloads", "Has no effect.", nullptr,
				   &refuses_overloads, false, PGC_USERSET, 0, nullptr, nullptr, nullptr);
}

bool needs_application_path(Oid function)
{
	return function >= FirstNormalObjectId &&
		   (has_session_path(kPathForFunctions) || has_session_path(kPathForPlans)) && may_resolve_names(function);
}

/* PostgreSQL has applied the function's own settings before the start. */
void switch_path_for_call(FmgrHookEventType event, Oid function)
{
	if (event == FHET_START) {
		if (running_calls > 0) {
			running_calls++;
		} else if (needs_application_path(function)) {
			scope_of_call =
				has_session_path(kPathForPlans)
					? enter_path_for_plan()
					: enter_application_path(kPathForFunctions, path_for_function(application_path, function));
			running_calls = 1;
		}
	} else if (running_calls > 0 && --running_calls == 0 && event == FHET_END) {
		leave_application_path(scope_of_call);
	}
}

PathScope enter_path_for_plan()
{
	return has_session_path(kPathForPlans) ? enter_application_path(kPathForPlans, application_path) : PathScope{};
}

/* A function with settings of its own has already left their level, and ours with it. A plain SET outlasts all levels. */
void leave_application_path(PathScope scope)
{
	if (scope.marker == nullptr)
		return;
	AtEOXact_GUC(true, std::min(scope.level, NewGUCNestLevel()));
	if (!has_session_path(scope.marker))
		set_search_path(scope.marker, GUC_ACTION_SET);
}

} /* namespace vecext::pg */
