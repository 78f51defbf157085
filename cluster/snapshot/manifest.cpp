/*
 * manifest.cpp: see manifest.h.
 */
#include "snapshot/manifest.h"

#include <fmt/format.h>

#include "config/version.h"
#include "snapshot/json_entry.h"

namespace vecext::snapshot {

namespace {

constexpr uint64_t kManifestFormat = 1;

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
	std::vector<std::string> names, segments;
	std::transform(manifest.turbo4.begin(), manifest.turbo4.end(), std::back_inserter(names), json_string);
	std::string ring = "null";
	if (manifest.original_ring) {
		for (const auto &segment : manifest.original_ring->segments)
			segments.push_back(fmt::format("{}:{}", json_string(segment.first), segment.second));
		ring = fmt::format(R"({{"shard_number":{},"segments":{{{}}}}})", manifest.original_ring->shard_number,
						   fmt::join(segments, ","));
	}
	return fmt::format(R"({{"format":{},"written_by":"vecextd {}","turbo4":[{}],"original_ring":{}}})", kManifestFormat,
					   config::kVersion, fmt::join(names, ","), ring);
}

Manifest read_manifest(const Entry &file)
{
	return read_json(file, [&](Json root) {
		if (const uint64_t format = root["format"]; format != kManifestFormat)
			throw unknown_form(file.path,
							   fmt::format("format {} of {}", format, printable(text_member(root, "written_by", "?"))));
		Manifest manifest;
		for (const std::string_view name : simdjson::dom::array(root["turbo4"]))
			manifest.turbo4.emplace_back(name);
		if (has_member(root, "original_ring"))
			manifest.original_ring = read_original_ring(root["original_ring"], file.path);
		return manifest;
	});
}

} /* namespace vecext::snapshot */
