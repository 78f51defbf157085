/*
 * contents.cpp: see contents.h.
 */
#include "snapshot/contents.h"

#include <spdlog/spdlog.h>

#include "model/config_fields.h"
#include "model/names.h"
#include "shard/sql/vector_sql.h"
#include "snapshot/json_entry.h"
#include "snapshot/manifest.h"

namespace vecext::snapshot {

namespace {

enum class Kind : uint8_t { kShard, kCollection, kStorage };

Kind kind_of(const Folder &archive)
{
	if (archive.has_folder("segments"))
		return Kind::kShard;
	const std::optional<Entry> config = archive.find("config.json");
	if (!config)
		throw model::wrong_input("The archive is not a snapshot: it has neither config.json nor segments/ at its top");
	const bool maps_collections = read_json(*config, [](Json root) { return has_member(root, "collections_mapping"); });
	return maps_collections ? Kind::kStorage : Kind::kCollection;
}

void require_kind(const Folder &archive, Kind wanted)
{
	constexpr const char *kAdvice[] = {
		"of one shard. Upload it to /collections/NAME/shards/SHARD/snapshots/upload",
		"of a collection. Upload it to /collections/NAME/snapshots/upload, or pass it with --snapshot FILE:NAME",
		"of a whole storage. Upload it to /cluster/snapshots/upload, or pass it with --storage-snapshot FILE"};
	if (const Kind kind = kind_of(archive); kind != wanted)
		throw model::wrong_input(std::string("This is a snapshot ") + kAdvice[static_cast<size_t>(kind)]);
}

std::vector<std::string> segment_names(const Folder &segments)
{
	std::vector<std::string> names = segments.names();
	std::erase_if(names, [](const std::string &name) { return name.starts_with('.'); });
	return names;
}

ShardContents open_shard(const Folder &shard)
{
	ShardContents contents{{}, shard.folder("wal")};
	const Folder segments = shard.folder("segments");
	for (const std::string &name : segment_names(segments))
		contents.segments.push_back(qdrant::open_segment(segments, name));
	if (contents.segments.empty())
		throw damaged(shard.path(), "the shard has no segments");
	return contents;
}

/* A key that waits for its points has only Partial replicas. Any other shard has one in another state. */
bool is_filling(const Folder &shard)
{
	const std::optional<Entry> state = shard.find("replica_state.json");
	return state && read_json(*state, [](Json root) {
			   const simdjson::dom::object peers = root["peers"];
			   for (const simdjson::dom::key_value_pair peer : peers)
				   if (std::string_view(peer.value) != "Partial")
					   return false;
			   return peers.size() > 0;
		   });
}

bool is_held_here(const Folder &shard)
{
	const std::optional<Entry> state = shard.find("replica_state.json");
	if (!state)
		return true;
	return read_json(*state, [&](Json root) {
		const bool is_local = root["is_local"];
		const std::string own = text_member(root["peers"], std::to_string(uint64_t(root["this_peer_id"])), "Active");
		if (is_local && own != "Active" && !is_filling(shard))
			spdlog::warn("shard {} was {} when its snapshot was made, so it may lack updates", printable(shard.path()),
						 printable(own));
		return is_local;
	});
}

ShardsContents open_shards(const Folder &archive, uint32_t count)
{
	ShardsContents shards;
	for (model::ShardId id = 0; id < count; id++)
		if (const Folder shard = archive.folder(std::to_string(id)); is_held_here(shard))
			shards.emplace(id, open_shard(shard));
	if (archive.has_folder(std::to_string(count) + "/segments"))
		throw damaged("config.json", fmt::format("it counts {} shards, but the archive has more", count));
	return shards;
}

void open_shard_keys(const Folder &archive, CollectionContents *contents)
{
	if (const std::optional<Entry> mapping = archive.find(kShardKeysFile))
		contents->keys = read_shard_keys(*mapping);
	std::set<std::string> folders;
	for (auto &key : contents->keys)
		for (const model::ShardId id : key.second.ids) {
			const Folder shard = archive.folder(*folders.insert(std::to_string(id)).first);
			key.second.is_filling = key.second.is_filling || is_filling(shard);
			if (is_held_here(shard))
				contents->shards.emplace(id, open_shard(shard));
		}
	for (const std::string &name : archive.names())
		if (archive.has_folder(name + "/segments") && !folders.contains(name))
			throw damaged(kShardKeysFile, "none of its shard keys has shard " + printable(name));
}

ShardsContents open_original_shards(const Folder &archive, const Manifest::OriginalRing &ring)
{
	ShardsContents shards;
	const Folder segments = archive.folder("0/segments");
	if (segment_names(segments).size() != ring.segments.size())
		throw damaged(kManifestFile, "it lists other segments than the archive has");
	for (const auto &segment : ring.segments)
		shards.try_emplace(segment.second, ShardContents{{}, archive.folder("0/wal")})
			.first->second.segments.push_back(qdrant::open_segment(segments, segment.first));
	return shards;
}

template <class Decode> auto decode_file(const Entry &file, const Decode &decode)
{
	const std::string text = file.text();
	try {
		return decode(text);
	} catch (const model::Error &error) {
		throw with_context(error, "in the snapshot's " + printable(file.path));
	}
}

void refuse_missing_features(const model::CreateCollection &request)
{
	for (const auto &vector : request.vectors) {
		shard::check_storable(vector.first, vector.second);
		if (const auto datatype = vector.second.datatype; datatype && model::is_turbo(*datatype))
			throw unknown_form("config.json", fmt::format("the vector `{}` in Qdrant's {} codes", vector.first,
														  model::word_of(*datatype)));
	}
	if (request.shard_number > model::kMaxShards)
		throw model::unsupported(fmt::format("A collection of {} shards", request.shard_number.value_or(0)));
}

void restore_settings(const Manifest &manifest, model::CreateCollection *request)
{
	for (const auto &turbo : manifest.turbo)
		if (const auto vector = request->vectors.find(turbo.first); vector != request->vectors.end())
			vector->second.datatype = turbo.second;
	if (manifest.ef_construct_follows_effort && request->hnsw)
		request->hnsw->ef_construct.reset();
}

} /* namespace */

size_t CollectionContents::shard_count() const
{
	if (!has_custom_sharding())
		return settings.request.shard_number.value_or(1);
	size_t count = 0;
	for (const auto &key : keys)
		count += key.second.ids.size();
	return count;
}

ShardContents shard_contents(const Folder &archive)
{
	require_kind(archive, Kind::kShard);
	return open_shard(archive);
}

CollectionContents collection_contents(const Folder &archive, const Codec &codec)
{
	require_kind(archive, Kind::kCollection);
	const std::optional<Entry> manifest_file = archive.find(kManifestFile), fields = archive.find("payload_index.json");
	const Manifest manifest = manifest_file ? read_manifest(*manifest_file) : Manifest();
	CollectionContents contents;
	contents.settings = decode_file(archive.file("config.json"), codec.decode_config);
	if (fields)
		contents.fields = decode_file(*fields, codec.decode_fields);
	model::CreateCollection &request = contents.settings.request;
	refuse_missing_features(request);
	restore_settings(manifest, &request);
	if (manifest.original_ring) {
		contents.ring = model::RingVersion::kOriginal;
		request.shard_number = manifest.original_ring->shard_number;
	}
	if (contents.has_custom_sharding())
		open_shard_keys(archive, &contents);
	else if (manifest.original_ring)
		contents.shards = open_original_shards(archive, *manifest.original_ring);
	else
		contents.shards = open_shards(archive, request.shard_number.value_or(1));
	for (auto &shard : contents.shards)
		shard.second.fields = contents.fields;
	return contents;
}

StorageContents storage_contents(const Folder &archive)
{
	require_kind(archive, Kind::kStorage);
	const Entry config = archive.file("config.json");
	StorageContents contents;
	read_json(config, [&](Json root) {
		for (const simdjson::dom::key_value_pair one : simdjson::dom::object(root["collections_mapping"]))
			contents.collections.emplace(one.key, archive.file(std::string(std::string_view(one.value))));
		if (has_member(root, "collections_aliases"))
			for (const simdjson::dom::key_value_pair one : simdjson::dom::object(root["collections_aliases"]))
				contents.aliases.emplace(one.key, std::string_view(one.value));
	});
	for (const auto &alias : contents.aliases)
		if (model::alias_problem(alias.first) || !contents.collections.contains(alias.second) ||
			contents.collections.contains(alias.first))
			throw damaged(config.path, "the alias `" + printable(alias.first) + "` is invalid");
	return contents;
}

} /* namespace vecext::snapshot */
