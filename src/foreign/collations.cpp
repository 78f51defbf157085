/*
 * collations.cpp: see collations.h.
 */
#include "foreign/collations.h"

#include "foreign/values.h"

extern "C" {
#include "catalog/pg_collation.h"
#include "catalog/pg_database.h"
#include "mb/pg_wchar.h"
#include "utils/syscache.h"
}

namespace vecext::foreign {

namespace {

constexpr char kBuiltinProvider = 'b'; /* from PostgreSQL 17 on */

struct NamedLocale {
	char provider;
	std::string_view order, letters; /* LC_COLLATE and LC_CTYPE */
};

NamedLocale locale_in(int catalog, Oid id, AttrNumber provider, AttrNumber order, AttrNumber letters)
{
	HeapTuple row = SearchSysCacheCopy1(catalog, ObjectIdGetDatum(id));
	if (!HeapTupleIsValid(row) || GetDatabaseEncoding() != PG_UTF8)
		return {};
	bool is_null = false;
	const auto name_at = [&](AttrNumber column) {
		const Datum name = SysCacheGetAttr(catalog, row, column, &is_null);
		return is_null ? std::string_view() : bytes_of(name);
	};
	return {DatumGetChar(SysCacheGetAttr(catalog, row, provider, &is_null)), name_at(order), name_at(letters)};
}

NamedLocale locale_of(Oid collation)
{
	if (collation == DEFAULT_COLLATION_OID)
		return locale_in(DATABASEOID, MyDatabaseId, Anum_pg_database_datlocprovider, Anum_pg_database_datcollate,
						 Anum_pg_database_datctype);
	return locale_in(COLLOID, collation, Anum_pg_collation_collprovider, Anum_pg_collation_collcollate,
					 Anum_pg_collation_collctype);
}

bool is_plain_c(std::string_view name)
{
	return name == "C" || name == "POSIX";
}

bool names_utf8(std::string_view name)
{
	return name.ends_with(".UTF-8") || name.ends_with(".utf8") || name.ends_with(".utf-8") || name.ends_with(".UTF8");
}

} /* namespace */

bool orders_by_code_point(Oid collation)
{
	const NamedLocale locale = locale_of(collation);
	return locale.provider == kBuiltinProvider ||
		   (locale.provider == COLLPROVIDER_LIBC &&
			(is_plain_c(locale.order) || (locale.order.starts_with("C.") && names_utf8(locale.order))));
}

/* The C library has one table for all languages, except those with a dotless i. */
const char *collation_for_case(Oid collation)
{
	constexpr std::string_view kTurkic[] = {"tr", "az", "crh", "ku", "tt"};
	const NamedLocale locale = locale_of(collation);
	if (locale.provider != COLLPROVIDER_LIBC)
		return nullptr;
	if (is_plain_c(locale.letters))
		return rows::kAsciiCollation.data();
	const bool is_turkic = rows::is_among(locale.letters.substr(0, locale.letters.find('_')), kTurkic);
	return names_utf8(locale.letters) && !is_turkic ? rows::kUnicodeCollation.data() : nullptr;
}

} /* namespace vecext::foreign */
