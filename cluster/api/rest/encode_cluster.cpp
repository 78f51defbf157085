/*
 * encode_cluster.cpp: see encode_cluster.h.
 */
#include "api/rest/encode_cluster.h"

#include <cstdio>

#include "api/common/cluster_answers.h"
#include "api/rest/encode.h"
#include "model/iso_time.h"

namespace vecext::api::rest {

namespace {

constexpr std::string_view kRaftRoles[] = {"Follower", "Candidate", "Leader"};
constexpr std::string_view kConsensusStates[] = {"working", "stopped", "stopped_with_err"};

enum class Whereabouts : uint8_t { kLocal, kRemote };

void write_raft_info(JsonWriter &out, const model::ClusterStatus &status)
{
	out.begin_object("raft_info");
	write_raft_state(out, status);
	out.name("leader");
	if (status.leader)
		out.unsigned_integer(*status.leader);
	else
		out.null();
	out.end_object();
}

void write_send_failures(JsonWriter &out, const model::ClusterStatus &status)
{
	out.begin_object("message_send_failures");
	for (const auto &[uri, failures] : status.send_failures) {
		out.begin_object(uri);
		out.unsigned_integer("count", failures.count);
		out.text("latest_error", failures.latest_error);
		out.text("latest_error_timestamp", model::iso_time(failures.latest_time));
		out.end_object();
	}
	out.end_object();
}

void write_key_if_any(JsonWriter &out, const std::optional<model::ShardKey> &key)
{
	if (!key)
		return;
	out.name("shard_key");
	write_shard_key(out, *key);
}

void write_replica(JsonWriter &out, const model::CollectionClusterInfo &info, model::ShardId shard, model::PeerId peer)
{
	out.begin_object();
	out.unsigned_integer("shard_id", shard);
	write_key_if_any(out, info.shards.at(shard).key);
	if (peer == info.peer_id)
		out.unsigned_integer("points_count", local_points_of(info, shard));
	else
		out.unsigned_integer("peer_id", peer);
	out.text("state", info.shown_state(shard, peer));
	out.end_object();
}

void write_replicas_at(JsonWriter &out, const model::CollectionClusterInfo &info, Whereabouts where)
{
	out.begin_array();
	for (const auto &[shard, placement] : info.shards)
		for (const auto &[peer, state] : placement.replicas)
			if ((peer == info.peer_id) == (where == Whereabouts::kLocal))
				write_replica(out, info, shard, peer);
	out.end_array();
}

void write_transfer(JsonWriter &out, const model::TransferInfo &transfer)
{
	out.begin_object();
	out.unsigned_integer("shard_id", transfer.shard);
	if (transfer.to_shard)
		out.unsigned_integer("to_shard_id", *transfer.to_shard);
	out.unsigned_integer("from", transfer.from);
	out.unsigned_integer("to", transfer.to);
	out.boolean("sync", transfer.sync);
	out.text("method", model::name_of(transfer.method));
	if (!transfer.comment.empty())
		out.text("comment", transfer.comment);
	out.end_object();
}

std::string_view state_of_move(const model::Rebalance &rebalance, size_t place)
{
	if (place < rebalance.done)
		return "done";
	const bool is_under_way = rebalance.status == model::RebalanceStatus::kRunning && rebalance.has_begun;
	return is_under_way && place == rebalance.done ? "running" : "pending";
}

void write_move(JsonWriter &out, const model::PlannedMove &move, std::string_view state)
{
	out.begin_object();
	out.text("collection", move.collection);
	out.unsigned_integer("shard_id", move.shard);
	out.unsigned_integer("from_peer_id", move.from);
	out.unsigned_integer("to_peer_id", move.to);
	out.boolean("sync", move.keeps_source);
	out.unsigned_integer("points", move.points);
	out.unsigned_integer("bytes", move.bytes);
	out.text("state", state);
	out.end_object();
}

/* The same on all peers, and another for each resharding of a collection. */
std::string resharding_uuid(const model::Migration &resharding)
{
	char text[37];
	snprintf(text, sizeof(text), "%08x-0000-4000-8000-%012llx", static_cast<unsigned>(resharding.peer),
			 static_cast<unsigned long long>(resharding.id & 0xffff'ffff'ffff));
	return text;
}

/* Qdrant has three stages. */
std::string_view resharding_stage(model::MigrationStage stage)
{
	using enum model::MigrationStage;
	if (stage == kCommitted || stage == kFinishing)
		return "write_hash_ring_committed";
	return stage == kSwitched ? "read_hash_ring_committed" : "migrating_points";
}

} /* namespace */

void write_cluster_status(JsonWriter &out, const model::ClusterStatus &status)
{
	out.begin_object();
	out.text("status", "enabled");
	out.unsigned_integer("peer_id", status.peer_id);
	write_peers(out, status);
	write_raft_info(out, status);
	write_consensus_state(out, status);
	write_send_failures(out, status);
	out.end_object();
}

void write_collection_cluster_info(JsonWriter &out, const model::CollectionClusterInfo &info)
{
	out.begin_object();
	out.unsigned_integer("peer_id", info.peer_id);
	out.unsigned_integer("shard_count", info.shards.size());
	out.name("local_shards");
	write_replicas_at(out, info, Whereabouts::kLocal);
	out.name("remote_shards");
	write_replicas_at(out, info, Whereabouts::kRemote);
	out.name("shard_transfers");
	write_transfers(out, info.transfers);
	if (const model::Migration *resharding = resharding_of(info)) {
		out.name("resharding_operations");
		write_reshardings(out, resharding, ReshardingForm::kInfo);
	}
	out.end_object();
}

void write_transfers(JsonWriter &out, const std::vector<model::TransferInfo> &transfers)
{
	out.array(transfers, write_transfer);
}

void write_reshardings(JsonWriter &out, const model::Migration *resharding, ReshardingForm form)
{
	out.begin_array();
	if (resharding) {
		out.begin_object();
		out.text("direction", model::kMigrationKindNames[static_cast<size_t>(resharding->kind)]);
		out.unsigned_integer("shard_id", resharding->shard);
		out.unsigned_integer("peer_id", resharding->peer);
		write_key_if_any(out, resharding->key);
		if (form == ReshardingForm::kTelemetry) {
			out.text("uuid", resharding_uuid(*resharding));
			out.text("stage", resharding_stage(resharding->stage));
		}
		out.end_object();
	}
	out.end_array();
}

void write_shard_keys(JsonWriter &out, const std::optional<std::vector<model::ShardKey>> &keys)
{
	out.begin_object();
	if (keys) {
		out.begin_array("shard_keys");
		for (const model::ShardKey &key : *keys) {
			out.begin_object();
			out.name("key");
			write_shard_key(out, key);
			out.end_object();
		}
		out.end_array();
	}
	out.end_object();
}

void write_rebalance(JsonWriter &out, const model::Rebalance &rebalance)
{
	const model::PlannedMoves &moves = *rebalance.moves;
	uint64_t bytes = 0;
	for (const model::PlannedMove &move : moves)
		bytes += move.bytes;
	out.begin_object();
	out.text("status", model::kRebalanceStatusNames[static_cast<size_t>(rebalance.status)]);
	if (rebalance.cause != model::RebalanceCause::kRequest)
		out.text("cause", model::kRebalanceCauseNames[static_cast<size_t>(rebalance.cause)]);
	out.unsigned_integer("moves_total", moves.size());
	out.unsigned_integer("moves_done", rebalance.done);
	out.unsigned_integer("bytes_total", bytes);
	if (!rebalance.error.empty())
		out.text("error", rebalance.error);
	out.begin_array("moves");
	for (size_t place = 0; place < moves.size(); place++)
		write_move(out, moves[place], state_of_move(rebalance, place));
	out.end_array();
	out.end_object();
}

void write_peers(JsonWriter &out, const model::ClusterStatus &status)
{
	out.begin_object("peers");
	for (const auto &[peer, uri] : status.peers) {
		out.begin_object(std::to_string(peer));
		out.text("uri", uri);
		out.end_object();
	}
	out.end_object();
}

void write_peer_version(JsonWriter &out, const model::PeerVersion &peer)
{
	out.text("version", peer.version);
	out.unsigned_integer("protocol_level", peer.level);
	if (!peer.zone.empty())
		out.text("zone", peer.zone);
}

void write_raft_role(JsonWriter &out, const model::ClusterStatus &status)
{
	out.text("role", kRaftRoles[static_cast<size_t>(status.role)]);
	out.boolean("is_voter", status.is_voter);
}

void write_raft_state(JsonWriter &out, const model::ClusterStatus &status)
{
	out.unsigned_integer("term", status.term);
	out.unsigned_integer("commit", status.commit);
	out.unsigned_integer("pending_operations", status.pending_operations);
	write_raft_role(out, status);
}

void write_consensus_state(JsonWriter &out, const model::ClusterStatus &status)
{
	out.begin_object("consensus_thread_status");
	out.text("consensus_thread_status", kConsensusStates[static_cast<size_t>(status.state)]);
	if (status.state == model::ConsensusState::kWorking)
		out.text("last_update", model::iso_time(status.last_update));
	if (status.state == model::ConsensusState::kStoppedWithError)
		out.text("err", status.error);
	out.end_object();
}

} /* namespace vecext::api::rest */
