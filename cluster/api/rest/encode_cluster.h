/*
 * encode_cluster.h: the state of a cluster as JSON.
 */
#pragma once

#include "model/cluster_status.h"
#include "model/json_writer.h"

namespace vecext::api::rest {

using model::JsonWriter;

void write_cluster_status(JsonWriter &out, const model::ClusterStatus &status);
void write_collection_cluster_info(JsonWriter &out, const model::CollectionClusterInfo &info);
void write_transfers(JsonWriter &out, const std::vector<model::TransferInfo> &transfers);
enum class ReshardingForm : uint8_t { kInfo, kTelemetry };
/* An array; empty for null. */
void write_reshardings(JsonWriter &out, const model::Migration *resharding, ReshardingForm form);
void write_shard_keys(JsonWriter &out, const std::optional<std::vector<model::ShardKey>> &keys);
void write_rebalance(JsonWriter &out, const model::Rebalance &rebalance);

/* Members of an open object, which /telemetry shows too. */
void write_peers(JsonWriter &out, const model::ClusterStatus &status);
void write_peer_version(JsonWriter &out, const model::PeerVersion &peer);
void write_raft_role(JsonWriter &out, const model::ClusterStatus &status);
void write_raft_state(JsonWriter &out, const model::ClusterStatus &status); /* without the leader */
void write_consensus_state(JsonWriter &out, const model::ClusterStatus &status);

} /* namespace vecext::api::rest */
