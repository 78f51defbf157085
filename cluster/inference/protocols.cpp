/*
 * protocols.cpp: see protocols.h.
 */
#include "inference/protocols.h"

#include <fmt/core.h>
#include <simdjson.h>

#include <cmath>

#include "model/error.h"
#include "model/json_writer.h"

namespace vecext::inference {

namespace {

using Json = simdjson::dom::element;
using JsonArray = simdjson::dom::array;

void require_of_answer(bool holds, const char *problem)
{
	if (!holds)
		throw std::invalid_argument(problem);
}

std::vector<float> numbers_of(JsonArray array)
{
	std::vector<float> numbers;
	numbers.reserve(array.size());
	for (const Json item : array) {
		const double number = item.get_double();
		require_of_answer(std::abs(number) <= std::numeric_limits<float>::max(), "a number is too large");
		numbers.push_back(static_cast<float>(number));
	}
	return numbers;
}

model::DenseVector dense_of(JsonArray array)
{
	require_of_answer(array.size() > 0, "a vector is empty");
	return numbers_of(array);
}

model::SparseVector sparse_of(Json object)
{
	const JsonArray indices = object["indices"];
	const std::vector<float> values = numbers_of(object["values"]);
	require_of_answer(indices.size() == values.size(), "indices and values differ in length");
	std::map<uint64_t, float> sorted;
	for (const Json index : indices)
		require_of_answer(sorted.emplace(index.get_uint64().value(), values.at(sorted.size())).second,
						  "an index is repeated");
	model::SparseVector vector;
	for (const auto &entry : sorted) {
		require_of_answer(entry.first <= UINT32_MAX, "an index is too large");
		vector.indices.push_back(static_cast<uint32_t>(entry.first));
		vector.values.push_back(entry.second);
	}
	return vector;
}

model::MultiVector multi_of(JsonArray rows)
{
	model::MultiVector vector;
	for (const Json item : rows) {
		const model::DenseVector row = dense_of(item);
		require_of_answer(vector.values.empty() || row.size() == vector.dimension, "rows differ in length");
		vector.dimension = static_cast<uint32_t>(row.size());
		vector.values.insert(vector.values.end(), row.begin(), row.end());
	}
	require_of_answer(vector.values.size() < model::kMultiVectorLimit, "a multivector is too large");
	return vector;
}

model::Vector any_vector_of(Json value)
{
	if (value.is_object())
		return sparse_of(value);
	if (value.at(0).is_array())
		return multi_of(value);
	return dense_of(value);
}

uint64_t number_or(simdjson::simdjson_result<Json> value, uint64_t otherwise)
{
	return value.is_uint64() ? value.get_uint64().value() : otherwise;
}

/* Calls read(root, items) if the member `list` has an item for each input. */
template <class Read> Embeddings read_answer(const std::string &body, const char *list, Batch batch, const Read &read)
{
	try {
		simdjson::dom::parser parser;
		Json root;
		require_of_answer(parser.parse(body).get(root) == simdjson::SUCCESS, "it is not JSON");
		JsonArray items;
		if (root[list].get(items) != simdjson::SUCCESS)
			throw std::invalid_argument(fmt::format("it has no array `{}`", list));
		if (items.size() != batch.size())
			throw std::invalid_argument(fmt::format("it has {} vectors for {} inputs", items.size(), batch.size()));
		return read(root, items);
	} catch (const std::exception &error) {
		throw model::internal(fmt::format("The inference service of model `{}` sent an unusable answer: {}",
										  batch.front()->model, error.what()));
	}
}

} /* namespace */

std::string qdrant_request(Batch batch, Purpose purpose, const std::string &token)
{
	model::JsonWriter out = model::json_object();
	out.begin_array("inputs");
	for (const model::InferenceInput *input : batch) {
		out.begin_object();
		if (input->kind == model::InferenceInput::kDocument)
			out.text("data", input->text).text("data_type", "text");
		else
			out.raw("data", input->content)
				.text("data_type", input->kind == model::InferenceInput::kImage ? "image" : "object");
		out.text("model", input->model).raw("options", input->options.empty() ? "null" : input->options).end_object();
	}
	out.end_array();
	out.text("inference", purpose == Purpose::kUpdate ? "update" : "search");
	return out.raw("token", token.empty() ? "null" : model::json_string(token)).take_object();
}

std::string openai_request(Batch batch, Purpose purpose, const config::InferenceModel &settings)
{
	const std::string &prefix = purpose == Purpose::kUpdate ? settings.document_prefix : settings.query_prefix;
	model::JsonWriter out = model::json_object();
	out.text("model", settings.remote_name).begin_array("input");
	for (const model::InferenceInput *input : batch)
		out.text(prefix + input->text);
	out.end_array();
	if (settings.dimensions)
		out.unsigned_integer("dimensions", *settings.dimensions);
	return out.take_object();
}

Embeddings read_qdrant_answer(const std::string &body, Batch batch)
{
	return read_answer(body, "embeddings", batch, [&](Json root, JsonArray items) {
		Embeddings embeddings{{}, number_or(root["usage"]["models"][batch.front()->model]["tokens"], 0)};
		for (const Json item : items)
			embeddings.vectors.push_back(any_vector_of(item));
		return embeddings;
	});
}

Embeddings read_openai_answer(const std::string &body, Batch batch)
{
	return read_answer(body, "data", batch, [](Json root, JsonArray items) {
		Embeddings embeddings{std::vector<model::Vector>(items.size()), number_or(root["usage"]["total_tokens"], 0)};
		uint64_t position = 0;
		for (const Json item : items) {
			const uint64_t index = number_or(item["index"], position++);
			require_of_answer(index < items.size(), "an index is too large");
			auto &vector = std::get<model::DenseVector>(embeddings.vectors[index]);
			require_of_answer(vector.empty(), "an index is repeated");
			vector = dense_of(item["embedding"]);
		}
		return embeddings;
	});
}

std::string complaint_in(const std::string &body, const std::string &secret)
{
	constexpr size_t kShownBytes = 300;
	simdjson::dom::parser parser;
	const simdjson::simdjson_result<Json> root = parser.parse(body);
	std::string_view rest;
	for (const char *place : {"/error/message", "/error", "/message", "/detail"})
		if (root.at_pointer(place).get(rest) == simdjson::SUCCESS)
			break;
	std::string shown;
	while (!rest.empty() && (shown.size() < kShownBytes || (rest[0] & 0xC0) == 0x80)) {
		const bool is_secret = !secret.empty() && rest.starts_with(secret);
		if (is_secret)
			shown += "***";
		else
			shown += std::iscntrl(static_cast<unsigned char>(rest[0])) ? ' ' : rest[0];
		rest.remove_prefix(is_secret ? secret.size() : 1);
	}
	return shown;
}

} /* namespace vecext::inference */
