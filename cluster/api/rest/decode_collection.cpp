/*
 * decode_collection.cpp: configurations of collections.
 */
#include "api/rest/decode.h"
#include "api/rest/field_reader.h"
#include "model/names.h"
#include "model/error.h"

namespace vecext::api::rest {

namespace {

constexpr model::ConfigField kQuantizationField = model::ConfigField("quantization_config").also("quantization");
constexpr model::ConfigField kOptimizersField = model::ConfigField("optimizers_config").also("optimizer_config");

std::optional<model::QuantizationDiff> optional_quantization_diff(const Node &object)
{
	const auto field = object.field(kQuantizationField.name(), kQuantizationField.alias());
	if (!field)
		return std::nullopt;
	if (!field->is_string())
		return decode_fields<model::QuantizationConfig>(*field);
	field->word({"Disabled"});
	return model::QuantizationDisabled();
}

void refuse_pinned(const Node &node, const std::optional<model::Memory> &memory)
{
	if (memory == model::Memory::kPinned)
		node.within("memory").violation("pinned placement is not allowed for this storage");
}

model::VectorParams decode_vector_params(const Node &node)
{
	model::VectorParams params;
	node.required("size");
	const FieldReader read(node);
	read(model::kVectorSizeField, params.size);
	params.distance = decode_word<model::Distance>(node.required("distance"));
	read("hnsw_config", params.hnsw);
	read(kQuantizationField, params.quantization);
	read("on_disk", params.on_disk);
	read("memory", params.memory);
	refuse_pinned(node, params.memory);
	read("datatype", params.datatype);
	if (const auto multivector = node.field("multivector_config"))
		params.multivector = decode_word<model::MultiVectorComparator>(multivector->required("comparator"));
	return params;
}

/* In a new collection, Qdrant takes the size 0 for a wrong type. Elsewhere it is out of bounds. */
model::VectorParams decode_initial_vector(const Node &node)
{
	if (const Node size = node.required("size"); size.unsigned_integer() == 0)
		size.malformed("invalid value: integer `0`, expected a nonzero u64");
	return decode_vector_params(node);
}

/* One vector's parameters, or a map of names: a map has no `size` that is a number. */
void check_vector_name(const Node &node, std::string_view name)
{
	if (const auto problem = model::name_problem(name, model::kMaxVectorName))
		node.violation(*problem);
}

model::VectorsConfig decode_vectors(const Node &node)
{
	const auto size = node.field("size");
	if (size && !size->is_object())
		return {{"", decode_initial_vector(node)}};
	model::VectorsConfig vectors;
	for (const auto &[name, value] : node.object()) {
		check_vector_name(node, name);
		vectors[std::string(name)] = decode_initial_vector(node.member(value, name));
	}
	return vectors;
}

model::SparseVectorParams decode_sparse_params(const Node &node)
{
	model::SparseVectorParams params;
	if (const auto index = node.field("index")) {
		auto &sparse = params.index.emplace();
		const FieldReader read(*index);
		read("full_scan_threshold", sparse.full_scan_threshold);
		read("on_disk", sparse.on_disk);
		read("memory", sparse.memory);
		if (const auto datatype = index->field("datatype"))
			sparse.datatype = static_cast<model::Datatype>(datatype->word_among(model::kSparseDatatypeWords));
	}
	if (const auto modifier = node.field("modifier"))
		params.modifier = decode_word<model::Modifier>(*modifier);
	return params;
}

model::SparseVectorsConfig optional_sparse_vectors(const Node &object)
{
	model::SparseVectorsConfig vectors;
	if (const auto field = object.field("sparse_vectors"))
		for (const auto &[name, value] : field->object()) {
			check_vector_name(*field, name);
			vectors[std::string(name)] = decode_sparse_params(field->member(value, name));
		}
	return vectors;
}

/* Of a single vector name the storage type stands beside the modifier. */
model::SparseVectorParams decode_sparse_vector_name(const Node &node)
{
	model::SparseVectorParams params = decode_sparse_params(node);
	if (const auto datatype = node.field("datatype"))
		params.index.emplace().datatype =
			static_cast<model::Datatype>(datatype->word_among(model::kSparseDatatypeWords));
	return params;
}

std::optional<model::Metadata> optional_metadata(const Node &object)
{
	const auto field = object.field("metadata");
	if (!field)
		return std::nullopt;
	model::Metadata metadata;
	for (const auto &[key, value] : field->object())
		metadata[std::string(key)] = json_text(field->member(value, key));
	return metadata;
}

std::optional<model::PayloadStorageParams> optional_payload_storage(const Node &object)
{
	const auto field = object.field("payload");
	if (!field)
		return std::nullopt;
	const auto params = decode_fields<model::PayloadStorageParams>(*field);
	refuse_pinned(*field, params.memory);
	return params;
}

model::CollectionParamsDiff decode_params_diff(const Node &node)
{
	const FieldReader read(node);
	model::CollectionParamsDiff params;
	read(model::kReplicationFactorField, params.replication_factor);
	read(model::kWriteConsistencyField, params.write_consistency_factor);
	read("read_fan_out_factor", params.read_fan_out_factor);
	read("read_fan_out_delay_ms", params.read_fan_out_delay_ms);
	read("on_disk_payload", params.on_disk_payload);
	params.payload = optional_payload_storage(node);
	read("id_tracker", params.id_tracker);
	return params;
}

model::VectorParamsDiff decode_vector_diff(const Node &node)
{
	const FieldReader read(node);
	model::VectorParamsDiff diff;
	read("hnsw_config", diff.hnsw);
	diff.quantization = optional_quantization_diff(node);
	read("on_disk", diff.on_disk);
	read("memory", diff.memory);
	refuse_pinned(node, diff.memory);
	return diff;
}

model::AliasAction decode_alias_action(const Node &node)
{
	const auto name = [](const Node &action, std::string_view key) { return std::string(action.required(key).text()); };
	const auto new_name = [&](const Node &action, std::string_view key) {
		const Node field = action.required(key);
		if (const auto problem = model::alias_problem(field.text()))
			field.violation(*problem);
		return std::string(field.text());
	};
	if (const auto create = node.field("create_alias"))
		return model::CreateAlias{name(*create, "collection_name"), new_name(*create, "alias_name")};
	if (const auto drop = node.field("delete_alias"))
		return model::DeleteAlias{name(*drop, "alias_name")};
	if (const auto rename = node.field("rename_alias"))
		return model::RenameAlias{name(*rename, "old_alias_name"), new_name(*rename, "new_alias_name")};
	node.malformed("data did not match any variant of untagged enum AliasOperations");
}

} /* namespace */

model::CreateCollection decode_create_collection(const Node &node)
{
	const FieldReader read(node);
	model::CreateCollection request;
	if (const auto vectors = node.field("vectors"))
		request.vectors = decode_vectors(*vectors);
	request.sparse_vectors = optional_sparse_vectors(node);
	request.has_sparse_vectors = node.field("sparse_vectors").has_value();
	read(model::kShardNumberField, request.shard_number);
	read(model::kReplicationFactorField, request.replication_factor);
	read(model::kWriteConsistencyField, request.write_consistency_factor);
	read("sharding_method", request.sharding_method);
	read("on_disk_payload", request.on_disk_payload);
	request.payload = optional_payload_storage(node);
	read("hnsw_config", request.hnsw);
	read("wal_config", request.wal);
	read(kOptimizersField, request.optimizers);
	read(kQuantizationField, request.quantization);
	read("strict_mode_config", request.strict_mode);
	read("id_tracker", request.id_tracker);
	read("rescoring_strategy", request.rescoring_strategy);
	request.metadata = optional_metadata(node);
	return request;
}

model::UpdateCollection decode_update_collection(const Node &node)
{
	const FieldReader read(node);
	model::UpdateCollection request;
	if (const auto vectors = node.field("vectors"))
		for (const auto &[name, value] : vectors->object())
			request.vectors[std::string(name)] = decode_vector_diff(vectors->member(value, name));
	request.sparse_vectors = optional_sparse_vectors(node);
	read(kOptimizersField, request.optimizers);
	if (const auto params = node.field("params"))
		request.params = decode_params_diff(*params);
	read("hnsw_config", request.hnsw);
	request.quantization = optional_quantization_diff(node);
	read("strict_mode_config", request.strict_mode);
	read("rescoring_strategy", request.rescoring_strategy);
	request.metadata = optional_metadata(node);
	return request;
}

model::VectorNameConfig decode_vector_name_config(const Node &node)
{
	if (const auto dense = node.field("dense"))
		return decode_vector_params(*dense);
	if (const auto sparse = node.field("sparse"))
		return decode_sparse_vector_name(*sparse);
	node.malformed("data did not match any variant of untagged enum VectorNameConfig");
}

std::vector<model::AliasAction> decode_alias_actions(const Node &node)
{
	std::vector<model::AliasAction> actions;
	const Node list = node.required("actions");
	for (const auto value : list.array())
		actions.push_back(decode_alias_action(list.element(value, static_cast<int64_t>(actions.size()))));
	return actions;
}

} /* namespace vecext::api::rest */
