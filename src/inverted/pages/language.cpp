/*
 * language.cpp: see language.h.
 */
#include "inverted/pages/language.h"

extern "C" {
#include "access/genam.h"
#include "access/reloptions.h"
#include "access/table.h"
#include "access/xact.h"
#include "catalog/indexing.h"
#include "catalog/pg_class.h"
#include "commands/defrem.h"
#include "nodes/makefuncs.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"
}

#include "inverted/pages/options.h"
#include "vecext/languages.h"

namespace vecext::inverted {

namespace {

constexpr AttrNumber kIndexedColumn = 1;

/* In the database's encoding. */
char *server_string(std::string_view utf8)
{
	return pstrdup(types::escaped_for_server(pnstrdup(utf8.data(), utf8.size())));
}

std::string_view known_name(const char *spelling)
{
	const std::string_view utf8 = types::utf8_of(spelling);
	const auto name =
		types::made_by_core<std::string_view>([utf8](Arena arena) { return bm25::name_of_language(utf8, arena); });
	if (name.empty()) {
		const char *known = server_string(types::made_by_core<std::string_view>(bm25::known_languages));
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("unknown language \"%.200s\"", spelling),
						errdetail("The known languages are %s.", known),
						errhint("For any other language use \"none\", which has no stemmer and no stopwords.")));
	}
	return name;
}

/* Sets one option in a catalog row's array of options. A null value removes it. The row is a copy. */
void store_option(Oid catalog, HeapTuple row, int column, const char *name, char *value)
{
	if (row == nullptr)
		elog(ERROR, "the catalog has no row for the option %s of a new index", name);
	Relation table = table_open(catalog, RowExclusiveLock);
	bool is_null = false;
	const Datum before = pg::column_of_row(row, static_cast<AttrNumber>(column), RelationGetDescr(table), &is_null);
	Node *argument = value != nullptr ? reinterpret_cast<Node *>(makeString(value)) : nullptr;
	Datum after = transformRelOptions(is_null ? 0 : before, list_make1(makeDefElem(pstrdup(name), argument, -1)),
									  nullptr, nullptr, false, value == nullptr);
	is_null = after == 0;
	CatalogTupleUpdate(table, &row->t_self,
					   heap_modify_tuple_by_cols(row, RelationGetDescr(table), 1, &column, &after, &is_null));
	table_close(table, RowExclusiveLock);
}

void check_takes_language(Relation index)
{
	if (!is_text(opclass_traits(index).kind) || !OidIsValid(index_getprocid(index, kIndexedColumn, kOptionsProc)))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("option language needs an index of texts, but \"%s\" has type %s",
							   RelationGetRelationName(index),
							   format_type_be(TupleDescAttr(RelationGetDescr(index), 0)->atttypid))));
}

/* The caches do not yet show what the current command has changed. */
List *newest_options(Oid relation)
{
	ScanKeyData key;
	ScanKeyInit(&key, Anum_pg_class_oid, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(relation));
	Relation classes = table_open(RelationRelationId, AccessShareLock);
	SysScanDesc scan = systable_beginscan(classes, ClassOidIndexId, true, SnapshotSelf, 1, &key);
	HeapTuple row = systable_getnext(scan);
	bool is_null = true;
	const Datum options =
		row != nullptr ? pg::column_of_row(row, Anum_pg_class_reloptions, RelationGetDescr(classes), &is_null) : 0;
	List *list = is_null ? NIL : untransformRelOptions(options);
	systable_endscan(scan);
	table_close(classes, AccessShareLock);
	return list;
}

bool is_inverted(Oid id)
{
	Relation index = index_open(id, NoLock);
	const bool has_our_options = index->rd_indam->amoptions == inverted_parse_options;
	index_close(index, NoLock);
	return has_our_options;
}

} /* namespace */

void check_language(const char *spelling)
{
	if (spelling != nullptr)
		known_name(spelling);
}

void expand_language(Relation index)
{
	CommandCounterIncrement();
	const char *spelling = option_language(index);
	if (spelling == nullptr)
		return;
	check_takes_language(index);
	const std::string_view name = known_name(spelling), given = text_parameters(index);
	types::described_token_options(given); /* PostgreSQL checks them only later */
	const auto parameters = types::made_by_core<std::string_view>(
		[&](Arena arena) { return bm25::parameters_for_language(name, given, arena); });
	types::token_options(parameters); /* this build may lack the stemmer */

	const Oid id = RelationGetRelid(index);
	store_option(AttributeRelationId, SearchSysCacheCopyAttNum(id, kIndexedColumn), Anum_pg_attribute_attoptions,
				 kParametersOption, server_string(parameters));
	store_option(RelationRelationId, SearchSysCacheCopy1(RELOID, ObjectIdGetDatum(id)), Anum_pg_class_reloptions,
				 kLanguageOption, nullptr);
	CommandCounterIncrement();
	/* An invalidation does not renew these in an open index. No other session has seen this one. */
	index->rd_opcoptions = nullptr;
}

void refuse_later_language(Oid id)
{
	if (get_rel_relkind(id) != RELKIND_INDEX)
		return;
	ListCell *cell = nullptr;
	foreach (cell, newest_options(id))
		if (strcmp(lfirst_node(DefElem, cell)->defname, kLanguageOption) == 0 && is_inverted(id))
			ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
							errmsg("cannot change the language of index \"%s\"", get_rel_name(id)),
							errhint("Create another index with that language, and drop this one.")));
}

} /* namespace vecext::inverted */
