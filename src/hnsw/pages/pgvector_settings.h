/*
 * pgvector_settings.h: sharing hnsw.* and ivfflat.* with pgvector in one process.
 *
 * Both libraries are loaded while vecext-adopt works, and afterwards in sessions that are older.
 * A setting can be defined only once, and pgvector fails if it comes second. So pgvector comes
 * first, and our variables follow its settings. All of this is for _PG_init.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "utils/guc_tables.h"
}

namespace vecext::hnsw {

/* Loads pgvector if this database is being adopted and pgvector still serves its old indexes. */
void load_pgvector_first();

/* Null unless some library has defined the setting. */
config_generic *defined_setting(const char *name);

/* If another library has defined the setting, passes its present and all later values to `assign`.
 * Returns false if the caller has to define it. The first form is for integers and enums. */
bool follow_setting(const char *name, GucIntAssignHook assign);
bool follow_setting(const char *name, GucRealAssignHook assign);

template <auto &Variable> bool follow_pgvector(const char *name)
{
	return follow_setting(name, [](decltype(+Variable) value, void *) { Variable = value; });
}

} /* namespace vecext::hnsw */
