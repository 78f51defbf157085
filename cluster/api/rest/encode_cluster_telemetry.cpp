/*
 * encode_cluster_telemetry.cpp: see encode_cluster_telemetry.h.
 *
 * Qdrant lacks `protocol_level`, and tells a version only among the details of a peer that answers.
 */
#include "api/rest/encode_cluster_telemetry.h"

#include "api/common/cluster_answers.h"
#include "api/common/vector_names.h"
#include "api/rest/encode.h"
#include "api/rest/encode_cluster.h"

namespace vecext::api::rest {

namespace {

using model::ClusterTelemetry;
using model::CollectionTelemetry;

/* As in /telemetry, each point counts once for every vector of the collection. */
void write_replica_counts(JsonWriter &out, const model::CollectionConfig &config, uint64_t points)
{
	const std::vector<std::string> vectors = vector_names(config);
	out.unsigned_integer("total_optimized_points", points);
	out.unsigned_integer("num_points", points);
	out.unsigned_integer("num_vectors", points * vectors.size());
	out.begin_object("num_vectors_by_name");
	for (const std::string &vector : vectors)
		out.unsigned_integer(vector, points);
	out.end_object();
}

void write_reported_replica(JsonWriter &out, const CollectionTelemetry &collection, model::ShardId shard,
							model::PeerId peer)
{
	out.begin_object();
	out.unsigned_integer("peer_id", peer);
	out.text("state", collection.cluster.shown_state(shard, peer));
	if (const auto held = collection.held.find(peer);
		held != collection.held.end() && held->second.points.contains(shard)) {
		out.text("status", status_name(held->second.status));
		write_replica_counts(out, collection.metadata->config, held->second.points.at(shard));
	}
	out.end_object();
}

void write_reported_shard(JsonWriter &out, const CollectionTelemetry &collection, model::ShardId shard)
{
	const model::ShardPlacement &placement = collection.cluster.shards.at(shard);
	out.begin_object();
	out.unsigned_integer("id", shard);
	if (placement.key) {
		out.name("key");
		write_shard_key(out, *placement.key);
	}
	out.begin_array("replicas");
	for (const auto &replica : placement.replicas)
		write_reported_replica(out, collection, shard, replica.first);
	out.end_array();
	out.end_object();
}

void write_reported_collection(JsonWriter &out, const CollectionTelemetry &collection, ClusterTelemetryParts parts)
{
	out.begin_object();
	out.text("id", collection.metadata->name);
	if (parts.shards) {
		out.begin_array("shards");
		for (const auto &shard : collection.cluster.shards)
			write_reported_shard(out, collection, shard.first);
		out.end_array();
	}
	if (const model::Migration *resharding = resharding_of(collection.cluster)) {
		out.name("reshardings");
		write_reshardings(out, resharding, ReshardingForm::kInfo);
	}
	if (!collection.cluster.transfers.empty()) {
		out.name("shard_transfers");
		write_transfers(out, collection.cluster.transfers);
	}
	out.end_object();
}

void write_peer_details(JsonWriter &out, const model::ClusterStatus &reported, const std::string &version)
{
	out.begin_object();
	out.text("version", version);
	write_raft_role(out, reported);
	out.unsigned_integer("term", reported.term);
	out.unsigned_integer("commit", reported.commit);
	out.unsigned_integer("num_pending_operations", reported.pending_operations);
	write_consensus_state(out, reported);
	out.end_object();
}

void write_reported_peer(JsonWriter &out, const ClusterTelemetry &all, model::PeerId peer)
{
	const model::PeerVersion &version = all.status.versions.at(peer);
	out.begin_object();
	out.text("uri", all.status.peers.at(peer));
	write_peer_version(out, version);
	out.boolean("responsive", all.responsive.contains(peer));
	out.name("details");
	if (const auto reported = all.reported.find(peer); reported != all.reported.end())
		write_peer_details(out, reported->second, version.version);
	else
		out.null();
	out.end_object();
}

void write_reported_peers(JsonWriter &out, const ClusterTelemetry &all)
{
	out.begin_object();
	out.boolean("enabled", true);
	out.unsigned_integer("number_of_peers", all.status.peers.size());
	out.unsigned_integer("protocol_level", all.status.level);
	out.begin_object("peers");
	for (const auto &peer : all.status.peers) {
		out.name(std::to_string(peer.first));
		write_reported_peer(out, all, peer.first);
	}
	out.end_object();
	out.end_object();
}

} /* namespace */

void write_cluster_telemetry(JsonWriter &out, const ClusterTelemetry &all, ClusterTelemetryParts parts)
{
	out.begin_object();
	out.begin_object("collections");
	for (const CollectionTelemetry &collection : all.collections) {
		out.name(collection.metadata->name);
		write_reported_collection(out, collection, parts);
	}
	out.end_object();
	if (parts.peers) {
		out.name("cluster");
		write_reported_peers(out, all);
	}
	out.end_object();
}

} /* namespace vecext::api::rest */
