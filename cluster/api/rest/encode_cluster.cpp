/*
 * encode_cluster.cpp: see encode_cluster.h.
 */
#include "api/rest/encode_cluster.h"

#include "api/common/cluster_answers.h"
#include "model/iso_time.h"

namespace vecext::api::rest {

namespace {

constexpr std::string_view kRaftRoles[] = {"Follower", "Candidate", "Leader"};
constexpr std::string_view kConsensusStates[] = {"working", "stopped", "stopped_with_err"};

void write_raft_info(JsonWriter &out, const model::ClusterStatus &status)
{
	out.name("raft_info");
	out.begin_object();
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
	out.name("message_send_failures");
	out.begin_object();
	for (const auto &[uri, failures] : status.send_failures) {
		out.name(uri);
		out.begin_object();
		out.unsigned_integer("count", failures.count);
		out.text("latest_error", failures.latest_error);
		out.text("latest_error_timestamp", model::iso_time(failures.latest_time));
		out.end_object();
	}
	out.end_object();
}

void write_replica(JsonWriter &out, const model::CollectionClusterInfo &info, model::ShardId shard, model::PeerId peer)
{
	out.begin_object();
	out.unsigned_integer("shard_id", shard);
	if (peer == info.peer_id)
		out.unsigned_integer("points_count", local_points_of(info, shard));
	else
		out.unsigned_integer("peer_id", peer);
	out.text("state", model::name_of(info.shards.at(shard).replicas.at(peer)));
	out.end_object();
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
	for (const bool is_local : {true, false}) {
		out.name(is_local ? "local_shards" : "remote_shards");
		out.begin_array();
		for (const auto &[shard, placement] : info.shards)
			for (const auto &[peer, state] : placement.replicas)
				if ((peer == info.peer_id) == is_local)
					write_replica(out, info, shard, peer);
		out.end_array();
	}
	out.name("shard_transfers");
	write_transfers(out, info.shards);
	out.end_object();
}

void write_transfers(JsonWriter &out, const model::Placement &shards)
{
	out.begin_array();
	for (const Transfer &transfer : transfers_of(shards)) {
		out.begin_object();
		out.unsigned_integer("shard_id", transfer.shard);
		out.unsigned_integer("from", transfer.from);
		out.unsigned_integer("to", transfer.to);
		out.boolean("sync", true);
		out.text("method", transfer.method);
		out.end_object();
	}
	out.end_array();
}

void write_peers(JsonWriter &out, const model::ClusterStatus &status)
{
	out.name("peers");
	out.begin_object();
	for (const auto &[peer, uri] : status.peers) {
		out.name(std::to_string(peer));
		out.begin_object();
		out.text("uri", uri);
		out.end_object();
	}
	out.end_object();
}

void write_raft_state(JsonWriter &out, const model::ClusterStatus &status)
{
	out.unsigned_integer("term", status.term);
	out.unsigned_integer("commit", status.commit);
	out.unsigned_integer("pending_operations", status.pending_operations);
	out.text("role", kRaftRoles[static_cast<size_t>(status.role)]);
	out.boolean("is_voter", status.is_voter);
}

void write_consensus_state(JsonWriter &out, const model::ClusterStatus &status)
{
	out.name("consensus_thread_status");
	out.begin_object();
	out.text("consensus_thread_status", kConsensusStates[static_cast<size_t>(status.state)]);
	if (status.state == model::ConsensusState::kWorking)
		out.text("last_update", model::iso_time(status.last_update));
	if (status.state == model::ConsensusState::kStoppedWithError)
		out.text("err", status.error);
	out.end_object();
}

} /* namespace vecext::api::rest */
