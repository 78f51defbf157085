/*
 * text_step.cpp: see text_step.h.
 */
#include "collection/query/text_step.h"

#include <algorithm>
#include <cmath>

#include "collection/query/formula/number_text.h"
#include "model/config_fields.h"
#include "model/error.h"
#include "shard/attached/table.h"

namespace vecext::collection::queries {

namespace {

void check_bm25_parameters(const model::TextQuery &query)
{
	if (!std::isfinite(query.k) || query.k < 0)
		throw model::wrong_input("BM25 k1 must be finite and non-negative, got " + float_text(query.k));
	if (std::isnan(query.b) || query.b < 0 || query.b > 1)
		throw model::wrong_input("BM25 b must be finite and within [0, 1], got " + float_text(query.b));
}

void check_scoring_index(const std::string &field, const model::PayloadFieldSchema *index)
{
	const std::string needed = "BM25 requires a text index on field " + field;
	if (!index)
		throw model::wrong_input(needed + ", which has none");
	if (index->type != model::PayloadFieldType::kText) {
		std::string type(model::word_of(index->type));
		type[0] = static_cast<char>(type[0] - 'a' + 'A');
		throw model::wrong_input(needed + ", which is indexed as " + type);
	}
	if (!index->text.scoring)
		throw model::wrong_input("The text index on `" + field +
								 "` does not score: create it again with `\"scoring\": true`");
}

void check_attached_index(const std::string &field, const shard::AttachedTable &table)
{
	if (table.text_indexes.contains(field))
		return;
	std::string known;
	for (const auto &index : table.text_indexes)
		known += (known.empty() ? ". It has one for `" : ", `") + index.first + "`";
	throw model::wrong_input(
		"The table " + table.relation + " has no inverted index of texts for `" + field + "`" +
		(known.empty() ? ". Create one with CREATE INDEX ON " + table.relation + " USING inverted (column)" : known));
}

} /* namespace */

TextStep text_step(const model::TextQuery &query, const std::string &field, const shard::ShardSchema &schema)
{
	if (field.empty())
		throw model::wrong_input("A text query needs `using`, the name of a payload field with a text index");
	if (schema.shape.attached) {
		check_attached_index(field, *schema.shape.attached);
		check_bm25_parameters(query);
		return {field, query};
	}
	const model::PayloadFieldSchema *index = schema.payload_index(field);
	check_scoring_index(field, index);
	check_bm25_parameters(query);
	const auto is_it = [index](const auto &entry) { return &entry.second.schema == index; };
	return {std::ranges::find_if(schema.payload_indexes, is_it)->first, query};
}

} /* namespace vecext::collection::queries */
