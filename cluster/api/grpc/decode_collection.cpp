/*
 * decode_collection.cpp: configurations of collections.
 */
#include "api/grpc/decode.h"
#include "api/grpc/field_reader.h"
#include "model/names.h"
#include "model/error.h"

namespace vecext::api::grpc {

namespace {

/* Of vectors and payloads. */
template <class Message> std::optional<model::Memory> storage_memory(const Message &message, const Place &place)
{
	std::optional<model::Memory> memory;
	FieldReader(message, place)("memory", memory);
	if (memory == model::Memory::kPinned)
		place.in("memory").violation("pinned placement is not allowed for this storage");
	return memory;
}

/* Default (0) is a choice, too: none is named. */
std::optional<model::Datatype> decode_datatype(pb::Datatype datatype, size_t count, const Place &place)
{
	constexpr model::Datatype datatypes[] = {model::Datatype::kFloat32, model::Datatype::kUint8,
											 model::Datatype::kFloat16, model::Datatype::kTurbo4,
											 model::Datatype::kTurbo8,  model::Datatype::kTurbo16};
	if (datatype == pb::Default)
		return std::nullopt;
	return datatypes[word_place(datatype, 1, count, place)];
}

constexpr size_t kDenseDatatypes = std::size(model::Names<model::Datatype>::list);
constexpr size_t kSparseDatatypes = model::kSparseDatatypeWords.size();

/* Also of QuantizationConfigDiff. */
template <class Message> model::QuantizationConfig decode_quantization(const Message &message, const Place &place)
{
	const Place here = place.in("quantization");
	if (message.has_scalar())
		return decode_fields<model::ScalarQuantization>(message.scalar(), here);
	if (message.has_product())
		return decode_fields<model::ProductQuantization>(message.product(), here);
	if (message.has_binary())
		return decode_fields<model::BinaryQuantization>(message.binary(), here);
	if (message.has_turboquant())
		return decode_fields<model::TurboQuantization>(message.turboquant(), here);
	unconvertible("Unable to convert quantization config");
}

model::QuantizationDiff decode_quantization_diff(const pb::QuantizationConfigDiff &message, const Place &place)
{
	if (message.has_disabled())
		return model::QuantizationDisabled();
	return decode_quantization(message, place);
}

model::Distance decode_distance(int distance)
{
	demand(distance != pb::UnknownDistance, "Malformed distance parameter: UnknownDistance");
	if (!pb::Distance_IsValid(distance))
		unconvertible("Malformed distance parameter, unexpected value: " + std::to_string(distance));
	return static_cast<model::Distance>(distance - 1);
}

/* Also of DenseVectorCreationConfig. */
template <class Message> model::VectorParams decode_dense_params(const Message &message, const Place &place)
{
	model::VectorParams params;
	FieldReader(message, place)(model::kVectorSizeField, params.size);
	params.distance = decode_distance(message.distance());
	if (message.has_datatype())
		params.datatype = decode_datatype(message.datatype(), kDenseDatatypes, place.in("datatype"));
	if (message.has_multivector_config())
		params.multivector = decode_word<model::MultiVectorComparator>(message.multivector_config().comparator(),
																	   place.in("multivector_config"));
	return params;
}

model::VectorParams decode_vector_params(const pb::VectorParams &message, const Place &place)
{
	const FieldReader read(message, place);
	model::VectorParams params = decode_dense_params(message, place);
	read("hnsw_config", params.hnsw);
	if (message.has_quantization_config())
		params.quantization = decode_quantization(message.quantization_config(), place.in("quantization_config"));
	read("on_disk", params.on_disk);
	params.memory = storage_memory(message, place);
	return params;
}

/* Of the name of what is created; what exists may be asked for by any. */
void refuse(const std::optional<std::string> &problem, const Place &place)
{
	if (problem)
		place.violation(*problem);
}

model::VectorsConfig decode_vectors(const pb::VectorsConfig &message, const Place &place)
{
	model::VectorsConfig vectors;
	if (message.has_params())
		vectors.emplace("", decode_vector_params(message.params(), place.in("config")));
	for (const auto &[name, params] : message.params_map().map()) {
		refuse(model::name_problem(name, model::kMaxVectorName), place);
		vectors.emplace(name, decode_vector_params(params, place.in(name)));
	}
	return vectors;
}

model::VectorParamsDiff decode_vector_diff(const pb::VectorParamsDiff &message, const Place &place)
{
	const FieldReader read(message, place);
	model::VectorParamsDiff diff;
	read("hnsw_config", diff.hnsw);
	if (message.has_quantization_config())
		diff.quantization = decode_quantization_diff(message.quantization_config(), place.in("quantization_config"));
	read("on_disk", diff.on_disk);
	diff.memory = storage_memory(message, place);
	return diff;
}

model::SparseVectorParams decode_sparse_params(const pb::SparseVectorParams &message, const Place &place)
{
	model::SparseVectorParams params;
	if (message.has_index()) {
		auto &index = params.index.emplace();
		const FieldReader read(message.index(), place.in("index"));
		read("full_scan_threshold", index.full_scan_threshold);
		read("on_disk", index.on_disk);
		read("memory", index.memory);
		if (message.index().has_datatype())
			index.datatype =
				decode_datatype(message.index().datatype(), kSparseDatatypes, place.in("index").in("datatype"));
	}
	if (message.has_modifier())
		params.modifier = decode_word<model::Modifier>(message.modifier(), place.in("modifier"));
	return params;
}

model::SparseVectorsConfig decode_sparse_vectors(const pb::SparseVectorConfig &message, const Place &place)
{
	model::SparseVectorsConfig vectors;
	for (const auto &[name, params] : message.map())
		vectors.emplace(name, decode_sparse_params(params, place.in(name)));
	return vectors;
}

std::optional<model::Metadata> decode_metadata(const PayloadMap &map, const Place &place)
{
	if (map.empty())
		return std::nullopt;
	model::Metadata metadata;
	for (const auto &[key, value] : map)
		metadata[key] = decode_json(value, place.in(key));
	return metadata;
}

template <class Message>
std::optional<model::PayloadStorageParams> payload_storage(const Message &message, const Place &place)
{
	if (!message.has_payload())
		return std::nullopt;
	return model::PayloadStorageParams{storage_memory(message.payload(), place.in("payload"))};
}

/* Fields of the same names in two messages. */
template <class Message, class Request>
void decode_factors(const Message &message, const Place &place, Request &request)
{
	const FieldReader read(message, place);
	read(model::kReplicationFactorField, request.replication_factor);
	read(model::kWriteConsistencyField, request.write_consistency_factor);
	read("on_disk_payload", request.on_disk_payload);
	request.payload = payload_storage(message, place);
	read("id_tracker", request.id_tracker);
}

model::CollectionParamsDiff decode_params_diff(const pb::CollectionParamsDiff &message, const Place &place)
{
	const FieldReader read(message, place);
	model::CollectionParamsDiff params;
	decode_factors(message, place, params);
	read("read_fan_out_factor", params.read_fan_out_factor);
	read("read_fan_out_delay_ms", params.read_fan_out_delay_ms);
	return params;
}

/* What creation and update have in common beside quantization. */
template <class Message, class Request>
void decode_configs(const Message &message, const Place &place, Request &request)
{
	const FieldReader read(message, place);
	read("hnsw_config", request.hnsw);
	read("optimizers_config", request.optimizers);
	if (message.has_sparse_vectors_config())
		request.sparse_vectors =
			decode_sparse_vectors(message.sparse_vectors_config(), place.in("sparse_vectors_config"));
	read("strict_mode_config", request.strict_mode);
	read("rescoring_strategy", request.rescoring_strategy);
	request.metadata = decode_metadata(message.metadata(), place.in("metadata"));
}

model::AliasAction decode_alias_action(const pb::AliasOperations &operation, const Place &place)
{
	switch (operation.action_case()) {
	case pb::AliasOperations::kCreateAlias:
		refuse(model::alias_problem(operation.create_alias().alias_name()), place.in("create_alias").in("alias_name"));
		return model::CreateAlias{operation.create_alias().collection_name(), operation.create_alias().alias_name()};
	case pb::AliasOperations::kDeleteAlias:
		return model::DeleteAlias{operation.delete_alias().alias_name()};
	case pb::AliasOperations::kRenameAlias:
		refuse(model::alias_problem(operation.rename_alias().new_alias_name()),
			   place.in("rename_alias").in("new_alias_name"));
		return model::RenameAlias{operation.rename_alias().old_alias_name(), operation.rename_alias().new_alias_name()};
	case pb::AliasOperations::ACTION_NOT_SET:
		break;
	}
	unconvertible("Malformed AliasOperation type");
}

} /* namespace */

model::CreateCollection decode_create_collection(const pb::CreateCollection &message, const Place &place)
{
	const FieldReader read(message, place);
	model::CreateCollection request;
	refuse(model::name_problem(message.collection_name(), model::kMaxCollectionName), place.in("collection_name"));
	if (message.has_vectors_config())
		request.vectors = decode_vectors(message.vectors_config(), place.in("vectors_config"));
	request.has_sparse_vectors = message.has_sparse_vectors_config();
	read(model::kShardNumberField, request.shard_number);
	read("sharding_method", request.sharding_method);
	decode_factors(message, place, request);
	decode_configs(message, place, request);
	read("wal_config", request.wal);
	if (message.has_quantization_config())
		request.quantization = decode_quantization(message.quantization_config(), place.in("quantization_config"));
	return request;
}

model::UpdateCollection decode_update_collection(const pb::UpdateCollection &message, const Place &place)
{
	model::UpdateCollection request;
	const pb::VectorsConfigDiff &vectors = message.vectors_config();
	const Place config = place.in("vectors_config");
	if (vectors.has_params())
		request.vectors[""] = decode_vector_diff(vectors.params(), config.in("config"));
	for (const auto &[name, diff] : vectors.params_map().map())
		request.vectors[name] = decode_vector_diff(diff, config.in(name));
	decode_configs(message, place, request);
	if (message.has_params())
		request.params = decode_params_diff(message.params(), place.in("params"));
	if (message.has_quantization_config())
		request.quantization = decode_quantization_diff(message.quantization_config(), place.in("quantization_config"));
	return request;
}

model::VectorNameConfig decode_vector_name_config(const pb::CreateVectorNameRequest &message, const Place &place)
{
	refuse(model::name_problem(message.vector_name(), model::kMaxVectorName), place.in("vector_name"));
	if (message.has_dense_config())
		return decode_dense_params(message.dense_config(), place.in("dense_config"));
	if (!message.has_sparse_config())
		unconvertible("vector_config is required (dense_config or sparse_config)");
	const pb::SparseVectorCreationConfig &sparse = message.sparse_config();
	model::SparseVectorParams params;
	if (sparse.has_modifier())
		params.modifier = decode_word<model::Modifier>(sparse.modifier(), place.in("sparse_config").in("modifier"));
	if (sparse.has_datatype())
		params.index.emplace().datatype =
			decode_datatype(sparse.datatype(), kSparseDatatypes, place.in("sparse_config").in("datatype"));
	return params;
}

std::vector<model::AliasAction> decode_alias_actions(const pb::ChangeAliases &message, const Place &place)
{
	std::vector<model::AliasAction> actions;
	for (const pb::AliasOperations &operation : message.actions())
		actions.push_back(decode_alias_action(operation, place.in("actions").at(actions.size())));
	return actions;
}

} /* namespace vecext::api::grpc */
