/*
 * synonyms.cpp: see synonyms.h. The rows are found with @@, so an inverted index on their words serves.
 * That has no signs, so a second statement compares these whole.
 */
#include "inverted/search/synonyms.h"

extern "C" {
#include "catalog/namespace.h"
#include "catalog/pg_type_d.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/varlena.h"
}

#include "inverted/pages/options.h"
#include "inverted/search/text_lookup.h"
#include "pg/arena.h"

namespace vecext::inverted {

namespace {

/* Of all rows that share a token with one query. */
constexpr int kMostSynonymEntries = 100'000;

Oid open_synonyms(Relation index, const char *name)
{
	RangeVar *table = makeRangeVarFromNameList(textToQualifiedNameList(cstring_to_text(name)));
	if (table->schemaname == nullptr)
		table->schemaname = get_namespace_name(RelationGetNamespace(index));
	const Oid found = RangeVarGetRelid(table, AccessShareLock, true);
	if (!OidIsValid(found))
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_TABLE),
						errmsg("table \"%s.%s\" with the synonyms of index \"%s\" does not exist", table->schemaname,
							   table->relname, RelationGetRelationName(index)),
						errhint("Create it, or change the index's option synonyms.")));
	return found;
}

enum class Need : uint8 { kRequired, kOptional };

/* The SQL for its value. */
const char *list_column(Oid table, const char *name, Need need)
{
	const AttrNumber column = get_attnum(table, name);
	if (column == InvalidAttrNumber && need == Need::kOptional)
		return "NULL::pg_catalog.text[]";
	if (column == InvalidAttrNumber || getBaseType(get_atttype(table, column)) != TEXTARRAYOID)
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_TABLE_DEFINITION),
				 errmsg("table \"%s\" of synonyms has no column \"%s\" of type text[]", get_rel_name(table), name)));
	return psprintf("%s::pg_catalog.text[]", name);
}

/* In UTF-8, without the NULLs. */
std::span<const std::string_view> entries_of(HeapTuple row, TupleDesc columns, int column)
{
	bool is_null = false;
	const Datum array = SPI_getbinval(row, columns, column, &is_null);
	ArenaVector<std::string_view> entries;
	entries.init(pg::context_arena(CurrentMemoryContext), 0);
	if (!is_null)
		types::read_documents(
			array, types::TextForm::kArray, {}, [&](std::string_view text, uint32) { entries.push_back(text); }, [] {});
	return {entries.begin(), entries.size()};
}

/* The SQL for an array of them. */
const char *array_of(std::span<const std::string_view> signs)
{
	const char *elements = nullptr;
	for (const std::string_view sign : signs) {
		const char *literal = quote_literal_cstr(types::escaped_for_server(pnstrdup(sign.data(), sign.size())));
		elements = elements != nullptr ? psprintf("%s, %s", elements, literal) : literal;
	}
	return psprintf("ARRAY[%s]::pg_catalog.text[]", elements);
}

} /* namespace */

void read_synonyms(Relation index, const char *name, bm25::WebQuery &query)
{
	const Oid table = open_synonyms(index, name);
	const char *words = list_column(table, "words", Need::kRequired);
	const char *also_finds = list_column(table, "also_finds", Need::kOptional);
	const TextLookup lookup(index);
	bm25::SynonymKeys keys = {};
	types::run_in_core([&] { keys = query.synonym_keys(); });
	const bm25::TextQuery sought = {.terms = {}, .parameters = text_parameters(index), .match = keys.condition};
	size_t entries = 0;
	const auto add_row = [&](HeapTuple row, TupleDesc columns) {
		const bm25::SynonymRow lists = {entries_of(row, columns, 1), entries_of(row, columns, 2)};
		entries += lists.words.size();
		if (entries > kMostSynonymEntries)
			ereport(ERROR, (errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
							errmsg("the rows of \"%s\" that share a word with the query have more than %d entries",
								   get_rel_name(table), kMostSynonymEntries)));
		types::run_in_core([&] { query.add_synonyms(lists, pg::throwing_arena(CurrentMemoryContext)); });
	};
	const auto read_rows = [&](const char *condition) {
		lookup.run(psprintf("SELECT %s, %s FROM %s WHERE %s LIMIT %d", words, also_finds, quoted_name(table), condition,
							kMostSynonymEntries + 1),
				   sought, add_row);
	};
	if (keys.condition != nullptr)
		read_rows(lookup.matches(words, TEXTARRAYOID));
	if (!keys.signs.empty())
		read_rows(psprintf("%s OPERATOR(pg_catalog.&&) %s", words, array_of(keys.signs)));
}

} /* namespace vecext::inverted */
