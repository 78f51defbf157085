/*
 * overloads.h: the setting vecext.refuse_untrusted_overloads.
 *
 * A session needs the extension's schema in its search_path for the operators. Any role that can create objects there
 * can define a function that fits a call better than the intended one (CVE-2018-1058). So a statement is checked after
 * its names are resolved, and before it is planned.
 *
 * An overload is a function, an operator or a type in that schema that shares its name with a trusted function or
 * operator. Types count because name(value) can be a cast. An object is trusted if its owner has the privileges of the
 * current user, or owns the extension's types. Both checks raise SQLSTATE 42501, and only if the setting is on.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

void define_overload_check();

/* Triggers and event triggers belong to the application, and may call its overloads. These two tell when one runs. They
 * serve needs_fmgr_hook and fmgr_hook. */
bool must_note_calls(Oid function);
void note_call(FmgrHookEventType event, Oid function);

/* For a query that was just analyzed. */
void refuse_overloads(Query *query);

/* CREATE INDEX resolves its names only when it runs. Returns the statement to run, in which they are resolved and
 * checked. It takes the lock that CREATE INDEX needs. Other utility statements are returned as they are. */
PlannedStmt *refuse_overloads_in_index(PlannedStmt *statement, const char *text);

} /* namespace vecext::pg */
