/*
 * state_encode.cpp: difference() of state_codec.h.
 */
#include <simdjson.h>

#include <algorithm>

#include "consensus/state_codec.h"
#include "consensus/state_keys.h"
#include "model/error.h"
#include "model/json_writer.h"
#include "model/stored_json.h"
#include "model/stored_sharding.h"

namespace vecext::consensus {

namespace {

using model::ClusterState;
using model::CollectionMetadata;
using model::json_array;
using model::json_bytes;
using model::json_object;
using model::JsonWriter;

std::string cluster_json(const ClusterState &state)
{
	JsonWriter ancestors = json_object(), out = json_object();
	for (const auto &ancestor : state.ancestors)
		ancestors.unsigned_integer(ancestor.first, ancestor.second);
	out.text("id", state.id).unsigned_integer("format", kStateFormat);
	if (state.level != kUnstatedLevel)
		out.unsigned_integer("level", state.level);
	return out.unless_empty("ancestors", ancestors.take_object()).take_object();
}

std::string write_lock_json(const model::WriteLock &lock)
{
	JsonWriter out = json_object();
	if (lock.message)
		out.raw("message", json_bytes(*lock.message));
	return out.take_object();
}

std::string peer_json(const model::PeerMetadata &peer)
{
	JsonWriter out = json_object();
	out.text("uri", peer.uri)
		.unsigned_integer("boot", peer.boot)
		.text("member", peer.member)
		.text("version", peer.version);
	out.unsigned_integer("level", peer.level).boolean("joined", peer.joined).boolean("leaving", peer.leaving);
	out.unless_empty("mark", std::to_string(peer.mark));
	if (!peer.zone.empty())
		out.text("zone", peer.zone);
	if (peer.seat != model::Seat::kVoter)
		out.text("seat", model::kSeatNames[static_cast<size_t>(peer.seat)]);
	out.unless_empty("drained", peer.is_drained ? "true" : "false");
	return out.unless_empty("listener", peer.is_listener ? "true" : "false").take_object();
}

std::string shard_json(const model::ShardPlacement &shard)
{
	return to_stored_json(shard);
}

std::string vector_json(const model::VectorMetadata &vector)
{
	return json_object().text("name", vector.name).text("column", vector.column).take_object();
}

std::string collection_json(const CollectionMetadata &collection)
{
	JsonWriter fields = json_object(), metadata = json_object(), out = json_object();
	for (const auto &[path, field] : collection.fields)
		fields.raw(
			path, json_object().raw("schema", to_stored_json(field.schema)).text("suffix", field.suffix).take_object());
	/* The user's JSON goes into strings, where no parser rounds its numbers or limits its depth. */
	model::CollectionConfig config = collection.config;
	for (const auto &[key, text] : config.metadata)
		metadata.text(key, text);
	config.metadata.clear();

	out.raw("name", json_bytes(collection.name))
		.raw("config", to_stored_json(config))
		.raw("metadata", metadata.take_object());
	out.raw("vectors", json_array(collection.vectors, vector_json)).raw("fields", fields.take_object());
	out.unsigned_integer("last_column", collection.last_column).unsigned_integer("last_index", collection.last_index);
	out.unless_empty("sharding", to_stored_json(collection.sharding));
	std::string json = out.unsigned_integer("ring", static_cast<uint64_t>(collection.ring)).take_object();
	if (!simdjson::validate_utf8(json))
		throw model::wrong_input("Collection `" + collection.name +
								 "` has a vector, field or setting that is not UTF-8");
	return json;
}

/* Calls visit(key, before, after) for each key whose value differs. An absent value is null. */
template <class Map, class Visit> void each_difference(const Map &from, const Map &to, Visit visit)
{
	const typename Map::mapped_type *const absent = nullptr;
	for (const auto &[key, value] : from)
		if (!to.contains(key))
			visit(key, &value, absent);
	for (const auto &[key, value] : to) {
		const auto before = from.find(key);
		if (before == from.end())
			visit(key, absent, &value);
		else if (before->second != value)
			visit(key, &before->second, &value);
	}
}

template <class T, class Print> Entry entry_for(const T *value, Print print)
{
	return value ? Entry{print(*value)} : Entry{.deleted = true};
}

std::map<uint64_t, const CollectionMetadata *> numbered_collections(const ClusterState &state)
{
	std::map<uint64_t, const CollectionMetadata *> all;
	for (const auto &[name, collection] : state.collections)
		if (collection->name != name || !all.emplace(collection->number, collection.get()).second)
			throw model::internal("collection `" + name + "` has the name or the number of another");
	return all;
}

using NameTarget = std::pair<std::string_view, uint64_t>; /* "collection" or "alias", and the number */

std::map<std::string_view, NameTarget> name_targets(const ClusterState &state)
{
	std::map<std::string_view, NameTarget> all;
	for (const auto &[name, collection] : state.collections)
		all[name] = {"collection", collection->number};
	for (const auto &[alias, name] : state.aliases) {
		const auto target = state.collections.find(name);
		if (target == state.collections.end() || all.contains(alias))
			throw model::internal("alias `" + alias + "` has no collection, or the name of one");
		all[alias] = {"alias", target->second->number};
	}
	return all;
}

std::string name_json(const NameTarget &target)
{
	return json_object().unsigned_integer(target.first, target.second).take_object();
}

void write_collection(uint64_t number, const CollectionMetadata *from, const CollectionMetadata *to, Entries *out)
{
	const model::Placement none;
	const std::string prefix = kShardsPrefix + std::to_string(number) + "/";
	bool lost_shard = false;
	each_difference(from ? from->shards : none, to ? to->shards : none, [&](model::ShardId id, auto *, auto *shard) {
		(*out)[prefix + std::to_string(id)] = entry_for(shard, shard_json);
		lost_shard = lost_shard || !shard;
	});
	/* A deleted key keeps no revision, so the collection's own key must show that change. */
	Entry entry = entry_for(to, collection_json);
	if (lost_shard || entry != entry_for(from, collection_json))
		(*out)[kCollectionsPrefix + std::to_string(number)] = std::move(entry);
}

/* A rebalance is replaced, but never deleted. */
void write_rebalance(const std::optional<model::Rebalance> &from, const model::Rebalance &to, Entries *out)
{
	if (!from || (from->moves != to.moves && *from->moves != *to.moves))
		(*out)[kRebalanceMovesKey] = {to_stored_json(*to.moves)};
	if (const std::string progress = to_stored_json(to); !from || progress != to_stored_json(*from))
		(*out)[kRebalanceKey] = {progress};
}

} /* namespace */

Entries difference(const ClusterState &from, const ClusterState &to)
{
	Entries out;
	if (from.id != to.id || from.level != to.level || from.ancestors != to.ancestors)
		out[kClusterKey] = {cluster_json(to)};
	if (from.next_collection != to.next_collection || from.next_member != to.next_member)
		out[kNextKey] = {json_object()
							 .unsigned_integer("collection", to.next_collection)
							 .unsigned_integer("member", to.next_member)
							 .take_object()};
	if (from.quota != to.quota)
		out[kQuotaKey] = to.quota ? Entry{to_stored_json(*to.quota)} : Entry{.deleted = true};
	if (from.write_lock != to.write_lock)
		out[kWriteLockKey] = entry_for(to.write_lock ? &*to.write_lock : nullptr, write_lock_json);
	if (to.rebalance)
		write_rebalance(from.rebalance, *to.rebalance, &out);
	each_difference(from.peers, to.peers, [&](model::PeerId id, auto *, auto *peer) {
		out[kPeersPrefix + std::to_string(id)] = entry_for(peer, peer_json);
	});
	each_difference(from.metadata, to.metadata, [&](const std::string &key, auto *before, auto *after) {
		if (!before || !after || **before != **after)
			out[kMetadataPrefix + key] = entry_for(after, [](const auto &text) { return *text; });
	});
	each_difference(name_targets(from), name_targets(to), [&](std::string_view name, auto *, auto *target) {
		out[kNamesPrefix + std::string(name)] = entry_for(target, name_json);
	});
	each_difference(numbered_collections(from), numbered_collections(to),
					[&](uint64_t number, auto *before, auto *after) {
						write_collection(number, before ? *before : nullptr, after ? *after : nullptr, &out);
					});
	return out;
}

} /* namespace vecext::consensus */
