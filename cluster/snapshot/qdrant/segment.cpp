/*
 * segment.cpp: see segment.h.
 */
#include "snapshot/qdrant/segment.h"

#include <fmt/core.h>

#include "model/config_fields.h"
#include "snapshot/json_entry.h"

namespace vecext::snapshot::qdrant {

namespace {

constexpr char kSegmentFormat[] = "0.6.0";

template <class Enum> Enum enum_of(const std::string &word, const Folder &files)
{
	const auto &words = model::Names<Enum>::list;
	const auto *found = std::find(std::begin(words), std::end(words), word);
	if (found == std::end(words))
		throw unknown_form(files.path(), "vectors of the kind `" + printable(word) + "`");
	return static_cast<Enum>(found - std::begin(words));
}

void read_dense_vector(const std::string &name, Json vector, Segment *segment)
{
	const std::string storage = text_member(vector, "storage_type", "Memory");
	if (storage == "Memory")
		throw kept_in_rocksdb(segment->files.path(), "vectors");
	if (storage == "Empty")
		return;
	model::VectorParams &params = segment->dense[name];
	params.size = vector["size"];
	if (params.size == 0 || params.size > model::kVectorSizeField.bounds(model::FieldSource::kRest).most_integer<int>())
		throw damaged(segment->files.path(),
					  fmt::format("vector `{}` has {} dimensions", printable(name), params.size));
	params.distance = enum_of<model::Distance>(text_member(vector, "distance", ""), segment->files);
	params.datatype = enum_of<model::Datatype>(text_member(vector, "datatype", "float32"), segment->files);
	if (has_member(vector, "multivector_config"))
		params.multivector = model::MultiVectorComparator::kMaxSim;
}

void read_sparse_vector(const std::string &name, Json vector, Segment *segment)
{
	const std::string storage = text_member(vector, "storage_type", "on_disk");
	if (storage == "on_disk")
		throw kept_in_rocksdb(segment->files.path(), "sparse vectors");
	if (storage != "empty")
		segment->sparse.push_back(name);
}

void read_description(Json root, Segment *segment)
{
	if (has_member(root, "version"))
		segment->version = uint64_t(root["version"]);
	else if (!has_id_tracker(segment->files))
		return; /* it is empty, so RocksDB does not matter */
	const Json config = root["config"];
	const std::string payloads = text_member(config["payload_storage_type"], "type", "");
	if (payloads == "in_memory" || payloads == "on_disk")
		throw kept_in_rocksdb(segment->files.path(), "payloads");
	if (payloads != "mmap" && payloads != "in_ram_mmap")
		throw unknown_form(segment->files.path(), "payloads of the kind `" + printable(payloads) + "`");
	const auto for_each_in = [&](const char *member, const auto &read) {
		if (has_member(config, member))
			for (const simdjson::dom::key_value_pair vector : simdjson::dom::object(config[member]))
				read(std::string(vector.key), vector.value, segment);
	};
	for_each_in("vector_data", read_dense_vector);
	for_each_in("sparse_vector_data", read_sparse_vector);
}

bool has_dense_values(const Folder &storage, const model::VectorParams &params)
{
	if (params.datatype && model::is_turbo(*params.datatype))
		return false;
	return params.multivector ? !MultiVectors(storage, shape_of(params)).is_empty()
							  : !DenseVectors(storage, shape_of(params)).is_empty();
}

/* Without this, a segment whose ids are elsewhere would pass for an empty one. */
bool has_values(const Segment &segment)
{
	const auto storage = [&](const std::string &name) { return segment.files.folder(vector_folder(name)); };
	for (const auto &vector : segment.dense)
		if (has_dense_values(storage(vector.first), vector.second))
			return true;
	for (const std::string &name : segment.sparse)
		if (!SparseVectors(storage(name)).is_empty())
			return true;
	return segment.version && !PageStore(segment.files.folder(kPayloadFolder)).is_empty();
}

std::string dense_description(const model::VectorParams &params)
{
	const bool on_disk = params.memory ? params.memory == model::Memory::kCold : params.on_disk.value_or(false);
	return fmt::format(R"({{"size":{},"distance":"{}","storage_type":"{}","index":{{"type":"plain","options":{{}}}},)"
					   R"("quantization_config":null{}{}}})",
					   params.size, model::word_of(params.distance), on_disk ? "ChunkedMmap" : "InRamChunkedMmap",
					   params.datatype ? fmt::format(R"(,"datatype":"{}")", model::word_of(*params.datatype)) : "",
					   params.multivector ? R"(,"multivector_config":{"comparator":"max_sim"})" : "");
}

std::string sparse_description(const model::SparseVectorParams &params)
{
	const std::optional<model::Datatype> datatype = params.index ? params.index->datatype : std::nullopt;
	return fmt::format(
		R"({{"index":{{"full_scan_threshold":null,"index_type":"MutableRam"{}}},"storage_type":"mmap"{}}})",
		datatype ? fmt::format(R"(,"datatype":"{}")", model::word_of(*datatype)) : "",
		params.modifier ? fmt::format(R"(,"modifier":"{}")", model::word_of(*params.modifier)) : "");
}

template <class Vectors, class Describe> std::string described(const Vectors &vectors, const Describe &describe_one)
{
	std::string members;
	for (const auto &vector : vectors)
		members += (members.empty() ? "" : ",") + json_string(vector.first) + ":" + describe_one(vector.second);
	return "{" + members + "}";
}

} /* namespace */

std::string vector_folder(const std::string &name)
{
	return name.empty() ? "vector_storage" : "vector_storage-" + name;
}

DenseShape shape_of(const model::VectorParams &params)
{
	const model::Datatype type = params.datatype.value_or(model::Datatype::kFloat32);
	return {params.size, type == model::Datatype::kFloat32 ? 4u : type == model::Datatype::kFloat16 ? 2u : 1u};
}

Segment open_segment(const Folder &segments, const std::string &name)
{
	const std::optional<Entry> archive = segments.find(name);
	const Folder top = archive ? Folder::of_archive(*archive) : segments.folder(name);
	const Folder outer = top.has_folder("snapshot") ? top.folder("snapshot") : top;
	Segment segment{outer.has_folder("files") ? outer.folder("files") : outer, {}, {}, {}};
	read_json(segment.files.file("segment.json"), [&](Json root) { read_description(root, &segment); });
	if (segment.version > kMaxVersion)
		throw damaged(segment.files.path(), "its version is too large");
	if (!has_id_tracker(segment.files) && has_values(segment))
		throw outer.has_folder("db_backup") ? kept_in_rocksdb(segment.files.path(), "ids")
											: damaged(segment.files.path(), "the ids of its points are missing");
	return segment;
}

void write_segment_description(Output *output, const std::string &folder, uint64_t version,
							   const model::CollectionConfig &config)
{
	output->add_text(folder + "/segment.json",
					 fmt::format(R"({{"version":{},"config":{{"vector_data":{},"sparse_vector_data":{},)"
								 R"("payload_storage_type":{{"type":"mmap"}}}}}})",
								 version, described(config.vectors, dense_description),
								 described(config.sparse_vectors, sparse_description)));
	output->add_text(folder + "/payload_index/config.json", R"({"indexed_fields":{}})");
	output->add_text(folder + "/version.info", kSegmentFormat);
}

} /* namespace vecext::snapshot::qdrant */
