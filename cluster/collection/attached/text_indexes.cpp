/*
 * text_indexes.cpp: see text_indexes.h.
 */
#include "collection/attached/text_indexes.h"

#include <algorithm>

namespace vecext::collection {

namespace {

/* pg_get_expr() would wait for a migration's lock, so this reads the stored tree. */
constexpr char kTextIndexesFunction[] = R"sql(
CREATE OR REPLACE FUNCTION qdrant_storage.text_indexes_of(relation oid) RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	RETURN (SELECT coalesce(jsonb_agg(jsonb_build_object('name', c.relname, 'relation', c.oid::regclass::text,
			'elements', CASE WHEN i.indkey[0] = 0 THEN (SELECT format_type(typelem, NULL) FROM pg_attribute a
				JOIN pg_type t ON t.oid = a.atttypid WHERE a.attrelid = c.oid AND a.attnum = 1) ELSE '' END,
			'places', CASE WHEN i.indkey[0] = 0
				THEN ARRAY(SELECT m[1]::smallint FROM regexp_matches(i.indexprs::text, ':varattno ([0-9]+)', 'g') m)
				ELSE ARRAY[i.indkey[0]] END) ORDER BY c.oid), '[]')
		FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid JOIN pg_opclass o ON o.oid = i.indclass[0]
		WHERE i.indrelid = relation AND i.indisvalid AND i.indpred IS NULL AND o.opcname IN ('text_bm25_ops', 'text_array_bm25_ops')
			AND (i.indkey[0] <> 0 OR i.indexprs::text ~ '^[(][{]ARRAY(EXPR)? ([^{]|[{]VAR |[{]RELABELTYPE )*$'));
END $$;
)sql";

/* The planner recognizes the index's expression only with the same casts. */
std::string element_sql(const shard::AttachedColumn &column, const std::string &type)
{
	const bool has_type = type.empty() || (type == "text") == (column.type == shard::ColumnType::kText);
	return "t." + column.alias + (has_type ? "" : "::" + type);
}

void add_text_index(model::members::element index, shard::AttachedTable *table)
{
	namespace members = model::members;
	const std::string type = members::text_from(index["elements"]);
	std::string texts, name, array_type;
	for (const members::element place : members::items_of(index["places"])) {
		const std::string alias = "c" + std::to_string(members::number_from(place));
		const auto column = std::ranges::find(table->keys, alias, &shard::AttachedColumn::alias);
		if (column == table->keys.end())
			return;
		texts += (texts.empty() ? "" : ", ") + element_sql(*column, type);
		name = column->name;
		if (column->is_array)
			array_type = column->type == shard::ColumnType::kVarchar ? "varchar[]" : "text[]";
	}
	if (!type.empty())
		name = members::text_from(index["name"]);
	/* An operator for a domain or for varchar could be another role's. Without the CASE, which the planner removes,
	 * the cast would change the elements, and the expression would differ from the index's. */
	texts = type.empty() ? texts + "::" + (array_type.empty() ? "text" : array_type)
						 : "CASE WHEN true THEN ARRAY[" + texts + "] END::" + type + "[]";
	table->text_indexes.try_emplace(name, shard::AttachedTextIndex{members::text_from(index["relation"]), texts,
																   !type.empty() || !array_type.empty()});
}

} /* namespace */

std::string text_indexes_script()
{
	return kTextIndexesFunction;
}

void add_text_indexes(model::members::element indexes, shard::AttachedTable *table)
{
	for (const model::members::element index : model::members::items_of(indexes))
		add_text_index(index, table);
}

} /* namespace vecext::collection */
