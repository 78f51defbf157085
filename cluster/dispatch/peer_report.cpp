/*
 * peer_report.cpp: see peer_report.h.
 */
#include "dispatch/peer_report.h"

#include "model/error.h"

namespace vecext::dispatch {

namespace {

using std::chrono::microseconds;

/* Encoders look these values up in tables of names. */
template <class Enum> Enum value_up_to(Enum last, uint32_t number)
{
	if (number > static_cast<uint32_t>(last))
		throw model::internal("a peer's report has the unknown state " + std::to_string(number));
	return static_cast<Enum>(number);
}

model::ClusterStatus consensus_from(const progress::Report::Consensus &message)
{
	model::ClusterStatus status;
	status.role = value_up_to(model::RaftRole::kLeader, message.role());
	status.state = value_up_to(model::ConsensusState::kStoppedWithError, message.state());
	status.is_voter = message.is_voter();
	status.term = message.term();
	status.commit = message.commit();
	status.pending_operations = message.pending_operations();
	status.last_update = std::chrono::system_clock::time_point(microseconds(message.last_update_micros()));
	status.error = message.error();
	return status;
}

} /* namespace */

progress::Report::Consensus consensus_report(const model::ClusterStatus &status)
{
	progress::Report::Consensus message;
	message.set_role(static_cast<uint32_t>(status.role));
	message.set_state(static_cast<uint32_t>(status.state));
	message.set_is_voter(status.is_voter);
	message.set_term(status.term);
	message.set_commit(status.commit);
	message.set_pending_operations(status.pending_operations);
	message.set_last_update_micros(duration_cast<microseconds>(status.last_update.time_since_epoch()).count());
	message.set_error(status.error);
	return message;
}

progress::Report::Collection collection_report(model::CollectionStatus status,
											   const std::vector<model::LocalShardInfo> &shards)
{
	progress::Report::Collection message;
	message.set_status(static_cast<uint32_t>(status));
	for (const model::LocalShardInfo &shard : shards)
		(*message.mutable_points())[shard.shard_id] = shard.points_count;
	return message;
}

void add_report(model::PeerId peer, const progress::Report &report, model::ClusterTelemetry *all)
{
	all->reported[peer] = consensus_from(report.consensus());
	for (model::CollectionTelemetry &collection : all->collections) {
		const auto found = report.collections().find(collection.metadata->number);
		if (found == report.collections().end())
			continue;
		const progress::Report::Collection &message = found->second;
		collection.held[peer] = {value_up_to(model::CollectionStatus::kRed, message.status()),
								 {message.points().begin(), message.points().end()}};
		add_comments(message.transfers(), &collection.cluster.transfers);
	}
}

void add_comments(const progress::Transfers &known, std::vector<model::TransferInfo> *transfers)
{
	for (const progress::Transfers::Transfer &one : known.transfers())
		for (model::TransferInfo &transfer : *transfers)
			if (transfer.shard == one.shard() && transfer.to == one.to_peer() &&
				transfer.to_shard.value_or(transfer.shard) == one.to_shard())
				transfer.comment = one.comment();
}

} /* namespace vecext::dispatch */
