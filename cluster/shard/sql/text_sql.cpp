/*
 * text_sql.cpp: see text_sql.h.
 */
#include "shard/sql/text_sql.h"

#include "model/error.h"
#include "model/stored_json.h"
#include "postgres/nul_escape.h"
#include "postgres/sql_text.h"
#include "shard/attached/table.h"
#include "shard/sql/filter_sql.h"

namespace vecext::shard {

namespace {

/* A text, or with `nested` an array of texts. */
std::string texts_of_field(const std::string &payload, const std::string &path, const model::PayloadFieldSchema &schema)
{
	const std::string arguments = payload + ", " + postgres::path_literal(path);
	if (schema.nested)
		return "payload_texts(" + arguments + ", " + postgres::path_literal(*schema.nested) + ")";
	return "payload_text(" + arguments + ")";
}

std::string strings_of_field(const std::string &path, const model::PayloadFieldSchema &schema)
{
	return "payload_strings(t.payload, " + postgres::path_literal(path) +
		   (schema.nested ? ", " + postgres::path_literal(*schema.nested) : "") + ")";
}

struct TextSource {
	std::string rows, texts, index;
	std::string tokens; /* the parameters as a literal; empty if only the index knows them */
	bool is_built;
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
			strings_of_field(search.field, index.schema)};
}

TextSource attached_source(const ShardSchema &schema, const TextSearch &search)
{
	const auto found = schema.shape.attached->text_indexes.find(search.field);
	if (found == schema.shape.attached->text_indexes.end())
		throw index_has_changed(search);
	return {schema.shape.subquery(), found->second.texts, found->second.relation, "", true};
}

std::string indexed_query(const model::TextQuery &query, const std::string &words_and_index,
						  const std::string &coefficients)
{
	if (!query.websearch)
		return "to_textquery(" + words_and_index + ", " + coefficients + ")";
	return "websearch_to_textquery(" + words_and_index + (query.websearch->all_words ? ", true" : ", false") +
		   (query.websearch->typos ? ", true, " : ", false, ") + coefficients + ")";
}

/* A phrase must not reach from one string into the next. */
std::string match_condition(const TextSource &source, const model::TextQuery &typed, const std::string &query)
{
	if (!typed.websearch || source.strings.empty())
		return source.texts + " @@ " + query;
	return source.texts + " @@ textquery_for_joined(" + query + ") AND textquery_matches_strings(" + source.strings +
		   ", " + query + ")";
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
	return "USING inverted (" + texts_of_field("payload", path, schema) +
		   (schema.nested ? " text_array_bm25_ops" : " text_bm25_ops") +
		   " (parameters = " + postgres::json_literal(token_parameters(tokens)) + "))";
}

SearchSql text_search_sql(const ShardSchema &schema, const std::string &table, const TextSearch &search,
						  postgres::Parameters *parameters)
{
	const TextSource source =
		schema.shape.attached ? attached_source(schema, search) : own_source(schema, table, search);
	const std::string words = parameters->add_text(search.query.text), k = parameters->add_number(search.query.k);
	const std::string coefficients = k + ", " + parameters->add_number(search.query.b);
	std::string query = indexed_query(search.query, words + ", " + postgres::quote_literal(source.index), coefficients);
	const std::string condition =
		search.query.websearch || source.tokens.empty()
			? query
			: "(SELECT plain_textquery(" + words + ", " + source.tokens + ", " + coefficients + "))";
	/* While a peer still builds the index, the table gives the statistics. The last row does not
	 * count; it shows the query to the aggregate when the corpus is empty. */
	if (search.idf_corpus || !source.is_built)
		query = "(SELECT textquery_corpus(c.texts, " + condition + ") FROM (SELECT " + source.texts + " FROM " +
				source.rows + " AS t WHERE " +
				(search.idf_corpus ? filter_sql(*search.idf_corpus, schema, parameters) : "true") +
				" UNION ALL SELECT NULL) AS c (texts))";
	return ranked_by("(" + source.texts + " <#> " + query + ")", match_condition(source, search.query, condition));
}

} /* namespace vecext::shard */
