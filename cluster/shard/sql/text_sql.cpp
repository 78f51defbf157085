/*
 * text_sql.cpp: see text_sql.h.
 */
#include "shard/sql/text_sql.h"

#include "model/error.h"
#include "model/stored_json.h"
#include "postgres/nul_escape.h"
#include "postgres/own_names.h"
#include "postgres/sql_text.h"
#include "shard/attached/table.h"
#include "shard/sql/filter_sql.h"

namespace vecext::shard {

namespace {

/* A text, or with `nested` an array of texts. */
std::string texts_of_field(const std::string &payload, const std::string &path, const model::PayloadFieldSchema &schema)
{
	if (schema.nested)
		return postgres::own_call("payload_texts(pg_catalog.jsonb, pg_catalog.text, pg_catalog.text)",
								  {payload, postgres::path_literal(path), postgres::path_literal(*schema.nested)});
	return postgres::own_call("payload_text(pg_catalog.jsonb, pg_catalog.text)",
							  {payload, postgres::path_literal(path)});
}

std::string strings_of_field(const std::string &path, const model::PayloadFieldSchema &schema)
{
	if (schema.nested)
		return postgres::own_call("payload_strings(jsonb, text, text)",
								  {"t.payload", postgres::path_literal(path), postgres::path_literal(*schema.nested)});
	return postgres::own_call("payload_strings(jsonb, text)", {"t.payload", postgres::path_literal(path)});
}

struct TextSource {
	std::string rows, texts, index;
	std::string tokens; /* the parameters as a literal; empty if only the index knows them */
	bool is_built;
	bool is_array;
	std::string strings = {}; /* those that `texts` joins; empty if it joins none */
};

model::Error index_has_changed(const TextSearch &search)
{
	return model::wrong_input("The text index on `" + search.field + "` was changed or deleted during the request");
}

TextSource own_source(const ShardSchema &schema, const std::string &table, const TextSearch &search)
{
	const auto found = schema.payload_indexes.find(search.field);
	if (found == schema.payload_indexes.end() || !found->second.schema.text.scoring)
		throw index_has_changed(search);
	const PayloadIndex &index = found->second;
	if (search.query.websearch && index.key_version < kKeyVersion)
		throw model::Error(model::ErrorKind::kUnavailable,
						   "`websearch` needs the text index on `" + search.field + "`, which is still being built");
	return {table,
			texts_of_field("t.payload", search.field, index.schema),
			table + "_" + index.suffix + kScoringIndex,
			postgres::json_literal(token_parameters(index.schema)),
			index.key_version >= kKeyVersion,
			index.schema.nested.has_value(),
			strings_of_field(search.field, index.schema)};
}

TextSource attached_source(const ShardSchema &schema, const TextSearch &search)
{
	const auto found = schema.shape.attached->text_indexes.find(search.field);
	if (found == schema.shape.attached->text_indexes.end())
		throw index_has_changed(search);
	return {schema.shape.subquery(), found->second.texts, found->second.relation, "", true, found->second.is_array};
}

std::string indexed_query(const model::TextQuery &query, const std::string &words, const std::string &index,
						  const std::string &k, const std::string &b)
{
	if (!query.websearch)
		return postgres::own_call("to_textquery(text, regclass, double precision, double precision)",
								  {words, index, k, b});
	return postgres::own_call(
		"websearch_to_textquery(text, regclass, boolean, boolean, double precision, double precision)",
		{words, index, query.websearch->all_words ? "true" : "false", query.websearch->typos ? "true" : "false", k, b});
}

/* A phrase must not reach from one string into the next. */
std::string match_condition(const TextSource &source, const model::TextQuery &typed, const std::string &query)
{
	if (!typed.websearch || source.strings.empty())
		return source.texts + postgres::own_operator("@@") + query;
	return source.texts + postgres::own_operator("@@") +
		   postgres::own_call("textquery_for_joined(textquery)", {query}) + " AND " +
		   postgres::own_call("textquery_matches_strings(text[], textquery)", {source.strings, query});
}

} /* namespace */

std::string token_parameters(model::PayloadFieldSchema schema)
{
	schema.nested.reset();
	schema.text.scoring = false;
	return model::to_stored_json(schema);
}

std::string scoring_index_definition(const std::string &path, const model::PayloadFieldSchema &schema)
{
	model::PayloadFieldSchema tokens = schema;
	tokens.text.phrase_matching = false; /* the GIN index answers phrases */
	return "USING inverted (" + texts_of_field("payload", path, schema) + " " + postgres::own_schema() +
		   (schema.nested ? ".text_array_bm25_ops" : ".text_bm25_ops") +
		   " (parameters = " + postgres::json_literal(token_parameters(tokens)) + "))";
}

SearchSql text_search_sql(const ShardSchema &schema, const std::string &table, const TextSearch &search,
						  postgres::Parameters *parameters)
{
	const TextSource source =
		schema.shape.attached ? attached_source(schema, search) : own_source(schema, table, search);
	const std::string words = parameters->add_text(search.query.text), k = parameters->add_number(search.query.k);
	const std::string b = parameters->add_number(search.query.b);
	std::string query = indexed_query(search.query, words, postgres::quote_literal(source.index), k, b);
	const std::string condition =
		search.query.websearch || source.tokens.empty()
			? query
			: "(SELECT " +
				  postgres::own_call("plain_textquery(text, jsonb, double precision, double precision)",
									 {words, source.tokens, k, b}) +
				  ")";
	/* While a peer still builds the index, the table gives the statistics. The last row does not
	 * count; it shows the query to the aggregate when the corpus is empty. */
	if (search.idf_corpus || !source.is_built)
		query = "(SELECT " +
				postgres::own_call(source.is_array ? "textquery_corpus(text[], textquery)"
												   : "textquery_corpus(text, textquery)",
								   {"c.texts", condition}) +
				" FROM (SELECT " + source.texts + " FROM " + source.rows + " AS t WHERE " +
				(search.idf_corpus ? filter_sql(*search.idf_corpus, schema, parameters) : "true") +
				" UNION ALL SELECT NULL) AS c (texts))";
	return ranked_by("(" + source.texts + postgres::own_operator("<#>") + query + ")",
					 match_condition(source, search.query, condition));
}

} /* namespace vecext::shard */
