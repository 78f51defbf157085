/*
 * stored_sharding.cpp: see stored_sharding.h.
 */
#include "model/stored_sharding.h"

#include "model/json_members.h"
#include "model/json_writer.h"

namespace vecext::model {

using members::bytes_from;
using members::decimal_from;
using members::enum_from;
using members::flag_from;
using members::items_of;
using members::members_of;
using members::number_from;
using members::optional_member;
using members::text_from;
using simdjson::dom::element;

namespace {

template <class Read> auto read_stored(std::string_view json, const Read &read)
{
	simdjson::dom::parser parser;
	return read(parser.parse(json.data(), json.size()));
}

template <class Number> std::string numbers_json(const std::set<Number> &numbers)
{
	return json_array(numbers, [](Number number) { return std::to_string(number); });
}

template <class Number> std::set<Number> numbers_in(element json, std::string_view name)
{
	std::set<Number> numbers;
	if (const std::optional<element> list = optional_member(json, name))
		for (const element number : items_of(*list))
			numbers.insert(number_from<Number>(number));
	return numbers;
}

template <class Value, class Print> std::string by_peer_json(const std::map<PeerId, Value> &values, const Print &print)
{
	JsonWriter out = json_object();
	for (const auto &entry : values)
		out.raw(std::to_string(entry.first), print(entry.second));
	return out.take_object();
}

template <class Read> auto by_peer_from(element json, const Read &read)
{
	std::map<PeerId, decltype(read(json))> values;
	for (const auto member : members_of(json))
		values[decimal_from<PeerId>(member.key)] = read(member.value);
	return values;
}

void add_key(const std::optional<ShardKey> &key, JsonWriter *out)
{
	if (!key)
		return;
	const auto *name = std::get_if<std::string>(&*key);
	out->raw("key", name ? json_bytes(*name) : std::to_string(std::get<uint64_t>(*key)));
}

std::optional<ShardKey> key_in(element json)
{
	const std::optional<element> key = optional_member(json, "key");
	if (!key)
		return std::nullopt;
	return key->is_number() ? ShardKey(number_from(*key)) : ShardKey(bytes_from(*key));
}

/* ---- placements ---- */

std::string transfer_json(const Transfer &transfer)
{
	JsonWriter out = json_object();
	out.unsigned_integer("from", transfer.from).text("method", name_of(transfer.method));
	out.unless_empty("rewrites", transfer.rewrites ? "true" : "false");
	return out.boolean("sync", transfer.keeps_source).boolean("adds", transfer.adds_replica).take_object();
}

Transfer transfer_from(element json)
{
	return {number_from(json["from"]), enum_from<TransferMethod>(json["method"], kTransferMethodNames, "method"),
			flag_from(json["sync"]), flag_from(json["adds"]),
			optional_member(json, "rewrites") && flag_from(json["rewrites"])};
}

ReplicaState state_from(element json)
{
	return enum_from<ReplicaState>(json, kReplicaStateNames, "replica state");
}

ShardPlacement read_placement(element json)
{
	ShardPlacement shard{by_peer_from(json["replicas"], state_from), number_from(json["leader"]),
						 number_from(json["epoch"])};
	shard.full_copies = numbers_in<PeerId>(json, "full_copies");
	shard.leaving = numbers_in<PeerId>(json, "leaving");
	shard.distrusted = numbers_in<PeerId>(json, "distrusted");
	shard.homes = numbers_in<PeerId>(json, "homes");
	shard.key = key_in(json);
	if (const std::optional<element> replicas = optional_member(json, "key_replicas"))
		shard.key_replicas = number_from<uint32_t>(*replicas);
	if (const std::optional<element> transfers = optional_member(json, "transfers"))
		shard.transfers = by_peer_from(*transfers, transfer_from);
	if (const std::optional<element> tables = optional_member(json, "tables"))
		shard.tables = by_peer_from(*tables, number_from<Stamp>);
	if (const std::optional<element> is_filling = optional_member(json, "filling"))
		shard.is_filling = flag_from(*is_filling);
	if (const std::optional<element> routing = optional_member(json, "routing"))
		shard.routing = number_from(*routing);
	if (const std::optional<element> promotion = optional_member(json, "promotion"))
		shard.promotion = number_from(*promotion);
	return shard;
}

/* ---- migrations ---- */

std::string relay_json(const std::pair<const RelayRoute, RelayState> &relay)
{
	JsonWriter out = json_object();
	out.unsigned_integer("from", relay.first.from)
		.unsigned_integer("to", relay.first.to)
		.boolean("drained", relay.second.is_drained);
	const std::optional<RelayCursor> &cursor = relay.second.cursor;
	if (!cursor)
		return out.take_object();
	out.unsigned_integer("operation", cursor->operation).unsigned_integer("copied", cursor->copied);
	if (const std::optional<PointId> &from = cursor->copy_from)
		out.text("copy_from", to_string(*from));
	return out.take_object();
}

RelayState relay_from(element json)
{
	const bool is_drained = flag_from(json["drained"]);
	if (!optional_member(json, "operation"))
		return {std::nullopt, is_drained};
	RelayCursor cursor{number_from(json["operation"]), std::nullopt, number_from(json["copied"])};
	if (const std::optional<element> from = optional_member(json, "copy_from")) {
		cursor.copy_from = parse_point_id(text_from(*from));
		if (!cursor.copy_from)
			throw std::runtime_error("`" + text_from(*from) + "` is not the id of a point");
	}
	return {cursor, is_drained};
}

std::string migration_json(const Migration &migration)
{
	JsonWriter out = json_object();
	out.text("kind", kMigrationKindNames[static_cast<size_t>(migration.kind)]);
	out.text("stage", name_of(migration.stage)).unsigned_integer("id", migration.id);
	add_key(migration.key, &out);
	out.unsigned_integer("shard", migration.shard)
		.unsigned_integer("peer", migration.peer)
		.boolean("driven", migration.is_driven);
	out.raw("filter", json_bytes(migration.filter)).raw("relays", json_array(migration.relays, relay_json));
	out.unless_empty("must_abort", migration.must_abort ? "true" : "false");
	return out.unless_empty("cleaning", numbers_json(migration.cleaning)).take_object();
}

Migration migration_from(element json)
{
	Migration migration{.kind = enum_from<MigrationKind>(json["kind"], kMigrationKindNames, "migration"),
						.stage = enum_from<MigrationStage>(json["stage"], kMigrationStageNames, "stage"),
						.id = number_from(json["id"]),
						.key = key_in(json),
						.shard = number_from<ShardId>(json["shard"]),
						.peer = number_from(json["peer"]),
						.is_driven = flag_from(json["driven"]),
						.filter = bytes_from(json["filter"]),
						.cleaning = numbers_in<ShardId>(json, "cleaning"),
						.must_abort = optional_member(json, "must_abort") && flag_from(json["must_abort"])};
	for (const element relay : items_of(json["relays"]))
		migration.relays[{number_from<ShardId>(relay["to"]), number_from<ShardId>(relay["from"])}] = relay_from(relay);
	return migration;
}

/* ---- rebalances ---- */

std::string move_json(const PlannedMove &move)
{
	JsonWriter out = json_object();
	out.raw("collection", json_bytes(move.collection)).unsigned_integer("shard", move.shard);
	out.unsigned_integer("from", move.from).unsigned_integer("to", move.to).boolean("sync", move.keeps_source);
	return out.unsigned_integer("points", move.points).unsigned_integer("bytes", move.bytes).take_object();
}

PlannedMove move_from(element json)
{
	return {bytes_from(json["collection"]), number_from<ShardId>(json["shard"]),
			number_from(json["from"]),      number_from(json["to"]),
			flag_from(json["sync"]),        number_from(json["points"]),
			number_from(json["bytes"])};
}

} /* namespace */

std::string to_stored_json(const ShardPlacement &shard)
{
	JsonWriter out = json_object();
	out.raw("replicas", by_peer_json(shard.replicas, [](ReplicaState state) { return json_string(name_of(state)); }));
	out.unsigned_integer("leader", shard.leader).unsigned_integer("epoch", shard.epoch);
	out.unless_empty("full_copies", numbers_json(shard.full_copies));
	out.unless_empty("transfers", by_peer_json(shard.transfers, transfer_json));
	out.unless_empty("leaving", numbers_json(shard.leaving));
	out.unless_empty("distrusted", numbers_json(shard.distrusted));
	out.unless_empty("tables", by_peer_json(shard.tables, [](Stamp stamp) { return std::to_string(stamp); }));
	add_key(shard.key, &out);
	out.unless_empty("homes", numbers_json(shard.homes));
	out.unless_empty("key_replicas", std::to_string(shard.key_replicas));
	out.unless_empty("promotion", std::to_string(shard.promotion));
	out.unless_empty("filling", shard.is_filling ? "true" : "false");
	return out.unless_empty("routing", std::to_string(shard.routing)).take_object();
}

ShardPlacement shard_placement_from(std::string_view json)
{
	return read_stored(json, read_placement);
}

std::string to_stored_json(const Sharding &sharding)
{
	JsonWriter out = json_object();
	out.unless_empty("last_shard", std::to_string(sharding.last_shard));
	out.unless_empty("last_stamp", std::to_string(sharding.last_stamp));
	if (sharding.migration)
		out.raw("migration", migration_json(*sharding.migration));
	return out.take_object();
}

Sharding sharding_from(std::string_view json)
{
	return read_stored(json, [](element stored) {
		Sharding sharding;
		if (const std::optional<element> shard = optional_member(stored, "last_shard"))
			sharding.last_shard = number_from<ShardId>(*shard);
		if (const std::optional<element> stamp = optional_member(stored, "last_stamp"))
			sharding.last_stamp = number_from(*stamp);
		if (const std::optional<element> migration = optional_member(stored, "migration"))
			sharding.migration = migration_from(*migration);
		return sharding;
	});
}

std::string to_stored_json(const PlannedMoves &moves)
{
	return json_array(moves, move_json);
}

PlannedMoves planned_moves_from(std::string_view json)
{
	return read_stored(json, [](element stored) {
		PlannedMoves moves;
		for (const element move : items_of(stored))
			moves.push_back(move_from(move));
		return moves;
	});
}

std::string to_stored_json(const Rebalance &progress)
{
	JsonWriter out = json_object();
	out.text("status", kRebalanceStatusNames[static_cast<size_t>(progress.status)])
		.unsigned_integer("done", progress.done);
	if (progress.cause != RebalanceCause::kRequest)
		out.text("cause", kRebalanceCauseNames[static_cast<size_t>(progress.cause)]);
	return out.boolean("begun", progress.has_begun).raw("error", json_bytes(progress.error)).take_object();
}

Rebalance rebalance_from(std::string_view json)
{
	return read_stored(json, [](element stored) {
		return Rebalance{.status = enum_from<RebalanceStatus>(stored["status"], kRebalanceStatusNames, "status"),
						 .done = number_from(stored["done"]),
						 .has_begun = flag_from(stored["begun"]),
						 .error = bytes_from(stored["error"]),
						 .cause = optional_member(stored, "cause")
									  ? enum_from<RebalanceCause>(stored["cause"], kRebalanceCauseNames, "cause")
									  : RebalanceCause::kRequest};
	});
}

} /* namespace vecext::model */
