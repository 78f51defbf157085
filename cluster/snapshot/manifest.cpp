/*
 * manifest.cpp: see manifest.h.
 */
#include "snapshot/manifest.h"

#include <fmt/format.h>

#include "config/version.h"
#include "model/config_fields.h"
#include "snapshot/json_entry.h"

namespace vecext::snapshot {

namespace {

constexpr uint64_t kManifestFormat = 1;
constexpr model::Datatype kTurboTypes[] = {model::Datatype::kTurbo4, model::Datatype::kTurbo8,
										   model::Datatype::kTurbo16};

std::string turbo_members(const Manifest &manifest)
{
	std::string members;
	for (const model::Datatype datatype : kTurboTypes) {
		std::vector<std::string> names;
		for (const auto &vector : manifest.turbo)
			if (vector.second == datatype)
				names.push_back(json_string(vector.first));
		members += fmt::format(R"("{}":[{}],)", model::word_of(datatype), fmt::join(names, ","));
	}
	return members;
}

void read_turbo_members(Json root, Manifest *manifest)
{
	for (const model::Datatype datatype : kTurboTypes)
		if (const std::string_view word = model::word_of(datatype); has_member(root, word))
			for (const std::string_view name : simdjson::dom::array(root[word]))
				manifest->turbo.emplace(name, datatype);
}

Manifest::OriginalRing read_original_ring(Json ring, const std::string &path)
{
	const uint64_t shards = ring["shard_number"];
	if (shards == 0 || shards > model::kMaxShards)
		throw damaged(path, fmt::format("a collection cannot have {} shards", shards));
	Manifest::OriginalRing original{static_cast<uint32_t>(shards), {}};
	for (const simdjson::dom::key_value_pair segment : simdjson::dom::object(ring["segments"])) {
		const uint64_t shard = segment.value;
		if (shard >= shards)
			throw damaged(path, fmt::format("it names shard {} of {}", shard, shards));
		original.segments.emplace(segment.key, shard);
	}
	return original;
}

} /* namespace */

std::string manifest_json(const Manifest &manifest)
{
	std::vector<std::string> segments;
	std::string ring = "null";
	if (manifest.original_ring) {
		for (const auto &segment : manifest.original_ring->segments)
			segments.push_back(fmt::format("{}:{}", json_string(segment.first), segment.second));
		ring = fmt::format(R"({{"shard_number":{},"segments":{{{}}}}})", manifest.original_ring->shard_number,
						   fmt::join(segments, ","));
	}
	return fmt::format(
		R"({{"format":{},"written_by":"vecextd {}",{}"ef_construct_follows_effort":{},"original_ring":{}}})",
		kManifestFormat, config::kVersion, turbo_members(manifest), manifest.ef_construct_follows_effort, ring);
}

Manifest read_manifest(const Entry &file)
{
	return read_json(file, [&](Json root) {
		if (const uint64_t format = root["format"]; format != kManifestFormat)
			throw unknown_form(file.path,
							   fmt::format("format {} of {}", format, printable(text_member(root, "written_by", "?"))));
		Manifest manifest;
		read_turbo_members(root, &manifest);
		if (has_member(root, "ef_construct_follows_effort"))
			manifest.ef_construct_follows_effort = root["ef_construct_follows_effort"];
		if (has_member(root, "original_ring"))
			manifest.original_ring = read_original_ring(root["original_ring"], file.path);
		return manifest;
	});
}

} /* namespace vecext::snapshot */
