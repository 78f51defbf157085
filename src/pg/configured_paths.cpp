/*
 * configured_paths.cpp: see configured_paths.h.
 */
#include <string_view>

#include "pg/configured_paths.h"

extern "C" {
#include "access/genam.h"
#include "access/table.h"
#include "catalog/pg_db_role_setting.h"
#include "miscadmin.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/rel.h"
}

namespace vecext::pg {

namespace {

const char *path_among(Datum settings)
{
	constexpr std::string_view kPrefix = "search_path=";
	ArrayIterator entries = array_create_iterator(DatumGetArrayTypeP(settings), 0, nullptr);
	for (NullableDatum entry = {}; array_iterate(entries, &entry.value, &entry.isnull);)
		if (const char *setting = entry.isnull ? "" : TextDatumGetCString(entry.value);
			std::string_view(setting).starts_with(kPrefix))
			return setting + kPrefix.size();
	return nullptr;
}

} /* namespace */

List *configured_paths()
{
	List *paths = NIL;
	Relation catalog = table_open(DbRoleSettingRelationId, AccessShareLock);
	SysScanDesc rows = systable_beginscan(catalog, InvalidOid, false, nullptr, 0, nullptr);
	while (HeapTuple row = systable_getnext(rows)) {
		const auto *target = reinterpret_cast<Form_pg_db_role_setting>(GETSTRUCT(row));
		const bool names_role = OidIsValid(target->setrole), names_database = OidIsValid(target->setdatabase);
		bool is_null = false;
		const Datum settings =
			heap_getattr(row, Anum_pg_db_role_setting_setconfig, RelationGetDescr(catalog), &is_null);
		const char *setting = is_null ? nullptr : path_among(settings);
		if (setting == nullptr || (names_database && target->setdatabase != MyDatabaseId))
			continue;
		auto *path = static_cast<ConfiguredPath *>(palloc(sizeof(ConfiguredPath)));
		*path = {setting, target->setrole, (names_role ? 2 : 0) + (names_database ? 1 : 0)};
		paths = lappend(paths, path);
	}
	systable_endscan(rows);
	table_close(catalog, AccessShareLock);
	return paths;
}

} /* namespace vecext::pg */
