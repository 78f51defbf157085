/*
 * decode_payload_index.cpp: schemas of payload fields.
 */
#include "api/common/languages.h"
#include "api/common/nested_index.h"
#include "api/rest/decode.h"
#include "api/rest/field_reader.h"
#include "model/error.h"

namespace vecext::api::rest {

namespace {

std::string decode_language(const Node &node)
{
	const std::string_view given = node.text();
	if (const auto name = language_name(given))
		return std::string(*name);
	node.malformed("unknown variant `" + std::string(given) + "`, expected the name of a language");
}

model::Stopwords decode_stopwords(const Node &node)
{
	model::Stopwords stopwords;
	if (node.is_string()) {
		stopwords.languages.push_back(decode_language(node));
		stopwords.single_language = true;
		return stopwords;
	}
	if (const auto languages = node.field("languages"))
		for (const auto value : languages->array())
			stopwords.languages.push_back(decode_language(languages->element(value, 0)));
	if (const auto custom = node.field("custom"))
		for (const auto value : custom->array())
			stopwords.custom.emplace_back(custom->element(value, 0).text());
	return stopwords;
}

model::Stemmer decode_stemmer(const Node &node)
{
	model::Stemmer stemmer;
	stemmer.none = node.required("type").word({"snowball", "none"}) == 1;
	if (!stemmer.none)
		stemmer.language = decode_language(node.required("language"));
	return stemmer;
}

struct SchemaReader : FieldReader {
	using FieldReader::FieldReader;

	void stopwords(std::string_view name, std::optional<model::Stopwords> &member) const
	{
		if (const auto node = object_.field(name))
			member = decode_stopwords(*node);
	}

	void stemmer(std::string_view name, std::optional<model::Stemmer> &member) const
	{
		if (const auto node = object_.field(name))
			member = decode_stemmer(*node);
	}

	void scoring(std::string_view name, bool &member) const
	{
		const auto node = object_.field(name);
		if (node && !node->is_bool())
			node->required("type").word({"bm25"});
		member = node && (!node->is_bool() || node->boolean());
	}
};

std::string decode_nested_array(const Node &node, std::string_view field)
{
	check_payload_path(node, node.text());
	std::string array = nested_array_path(node.text());
	if (const auto problem = nested_index_problem(field, array))
		node.violation(*problem);
	return array;
}

} /* namespace */

model::PayloadFieldSchema decode_field_schema(const Node &node, std::string_view field)
{
	model::PayloadFieldSchema schema;
	if (node.is_string()) {
		schema.type = decode_word<model::PayloadFieldType>(node);
		return schema;
	}
	schema.type = decode_word<model::PayloadFieldType>(node.required("type"));
	schema.has_params = true;
	const SchemaReader reader(node);
	describe(reader, schema);
	if (const auto nested = node.field("nested"))
		schema.nested = decode_nested_array(*nested, field);
	if (schema.type == model::PayloadFieldType::kInteger && schema.lookup == false && schema.range == false)
		node.within("lookup").violation(
			"Validation error: the 'lookup' and 'range' capabilities can't be both disabled [{}]");
	return schema;
}

CreateFieldIndex decode_create_field_index(const Node &node)
{
	CreateFieldIndex create;
	const Node field = node.required("field_name");
	check_payload_path(field, field.text());
	create.field = field.text();
	const auto schema = node.field("field_schema", "field_type");
	if (!schema)
		node.malformed("missing field `field_schema`");
	create.schema = decode_field_schema(*schema, create.field);
	return create;
}

} /* namespace vecext::api::rest */
