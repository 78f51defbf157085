/*
 * pgvector_settings.cpp: see pgvector_settings.h.
 */
#include <type_traits>

#include "hnsw/pages/pgvector_settings.h"

extern "C" {
#include "access/xact.h"
#include "catalog/pg_am.h"
#include "catalog/pg_proc.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/guc_tables.h"
#include "utils/syscache.h"
}

namespace vecext::hnsw {

namespace {

/* PostgreSQL 16 added the argument. */
config_generic **all_settings(auto list)
{
	if constexpr (std::is_invocable_v<decltype(list)>) {
		return list();
	} else {
		int count = 0;
		return list(&count);
	}
}

/* pgvector has no assign hooks. A setting with one is a stranger's, and defining it again fails. */
template <typename Setting>
bool attach_to_setting(config_generic *generic, config_type type, decltype(Setting::assign_hook) assign)
{
	auto *setting = reinterpret_cast<Setting *>(generic);
	if (generic == nullptr || generic->vartype != type || setting->assign_hook != nullptr)
		return false;
	setting->assign_hook = assign;
	assign(*setting->variable, nullptr);
	return true;
}

} /* namespace */

config_generic *defined_setting(const char *name)
{
	if (GetConfigOption(name, true, false) == nullptr ||
		(GetConfigOptionFlags(name, false) & GUC_CUSTOM_PLACEHOLDER) != 0)
		return nullptr;
	config_generic **setting = all_settings(get_guc_variables);
	while (pg_strcasecmp((*setting)->name, name) != 0)
		setting++;
	return *setting;
}

void load_pgvector_first()
{
	if (!IsTransactionState() || !OidIsValid(MyDatabaseId))
		return;
	const Oid handler = GetSysCacheOid1(AMNAME, Anum_pg_am_amhandler, CStringGetDatum("pgvector_ivfflat"));
	HeapTuple row = SearchSysCache1(PROCOID, ObjectIdGetDatum(handler));
	if (row == nullptr)
		return;
	bool is_null = false;
	const char *symbol = TextDatumGetCString(SysCacheGetAttr(PROCOID, row, Anum_pg_proc_prosrc, &is_null));
	ReleaseSysCache(row);
	if (strcmp(symbol, "ivfflathandler") != 0)
		return; /* retired: loading that handler would lead back here */
	FmgrInfo loaded;
	fmgr_info(handler, &loaded);
}

bool follow_setting(const char *name, GucIntAssignHook assign)
{
	config_generic *setting = defined_setting(name);
	return attach_to_setting<config_int>(setting, PGC_INT, assign) ||
		   attach_to_setting<config_enum>(setting, PGC_ENUM, assign);
}

bool follow_setting(const char *name, GucRealAssignHook assign)
{
	return attach_to_setting<config_real>(defined_setting(name), PGC_REAL, assign);
}

} /* namespace vecext::hnsw */
