/*
 * text_sql.cpp: see text_sql.h.
 */
#include "shard/sql/text_sql.h"

#include "model/error.h"
#include "model/stored_json.h"
#include "postgres/nul_escape.h"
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
	const auto found = schema.payload_indexes.find(search.field);
	if (found == schema.payload_indexes.end() || !found->second.schema.text.scoring)
		throw model::wrong_input("The text index on `" + search.field + "` was changed or deleted during the request");
	const PayloadIndex &index = found->second;
	const std::string texts = texts_of_field("t.payload", search.field, index.schema);
	const std::string words = parameters->add_text(search.query.text), k = parameters->add_number(search.query.k);
	const std::string coefficients = k + ", " + parameters->add_number(search.query.b);
	const std::string plain = "(SELECT plain_textquery(" + words + ", " +
							  postgres::json_literal(token_parameters(index.schema)) + ", " + coefficients + "))";

	std::string query =
		"to_textquery(" + words + ", '" + table + "_" + index.suffix + kScoringIndex + "', " + coefficients + ")";
	/* While a peer still builds the index, the table gives the statistics. The last row does not
	 * count; it shows the query to the aggregate when the corpus is empty. */
	if (search.idf_corpus || index.key_version < kKeyVersion)
		query = "(SELECT textquery_corpus(c.texts, " + plain + ") FROM (SELECT " + texts + " FROM " + table +
				" AS t WHERE " + (search.idf_corpus ? filter_sql(*search.idf_corpus, schema, parameters) : "true") +
				" UNION ALL SELECT NULL) AS c (texts))";
	return ranked_by("(" + texts + " <#> " + query + ")", texts + " @@ " + plain);
}

} /* namespace vecext::shard */
