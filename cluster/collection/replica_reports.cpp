/*
 * replica_reports.cpp: see replica_reports.h.
 */
#include "collection/replica_reports.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "collection/query/shard_calls.h"
#include "collection/query/shard_reads.h"
#include "peer/network.h"

namespace vecext::collection {

namespace {

using ReportsOfPeer = std::function<ReplicaReports()>;

/* A silent peer is not asked, or each inspection would wait until that call has failed. */
ReportsOfPeer ask_peer(peer::Network &network, model::PeerId peer, const shard::InspectionCall &call,
					   model::Deadline deadline)
{
	if (network.is_silent(peer))
		return
			[peer]() -> ReplicaReports { throw model::internal("Peer " + std::to_string(peer) + " does not answer"); };
	const std::shared_ptr<rpc::Pending> pending =
		network.start_call(peer, shard::kInspectMethod, encode_inspection_call(call), deadline);
	return [pending, &call] { return decode_inspection_reply(pending->await(), call); };
}

ReplicaReports reports_or_errors(const ReportsOfPeer &get, size_t count)
{
	try {
		return get();
	} catch (const model::Error &error) {
		model::ReplicaReport failed;
		const bool is_older = std::string_view(error.what()).find(shard::kUnknownInspection) != std::string_view::npos;
		failed.error =
			is_older ? model::internal("the peer runs an older version, which lacks this inspection") : error;
		return {count, failed};
	}
}

/* The replicas that have answered, by shard. */
std::map<model::ShardId, std::vector<const model::ReplicaReport *>> answers_by_shard(const ReplicaReports &reports)
{
	std::map<model::ShardId, std::vector<const model::ReplicaReport *>> shards;
	for (const model::ReplicaReport &report : reports)
		if (!report.error)
			shards[report.shard].push_back(&report);
	return shards;
}

/* A replica that is being filled has fewer points than its shard. */
uint64_t points_per_shard(const ReplicaReports &reports)
{
	const auto shards = answers_by_shard(reports);
	uint64_t sum = 0;
	for (const auto &shard : shards)
		sum += std::ranges::max(shard.second, {}, &model::ReplicaReport::points)->points;
	return shards.empty() ? 0 : sum / shards.size();
}

bool is_searched(const shard::ShardSchema &schema, const model::IndexHealth &index, uint64_t points)
{
	const shard::VectorColumn *vector = index.is_of_vector() ? schema.find(index.name) : nullptr;
	return vector && index.built && index.built->is_valid && !searches_exactly(schema, *vector, points);
}

void throw_error_of(const model::ReplicaReport &report)
{
	if (report.error)
		throw model::Error(*report.error);
}

} /* namespace */

ReplicaReports gather_reports(const State &state, peer::Network *network, const InspectHere &here,
							  const model::Placement &placement, const model::Inspection &request,
							  model::Deadline deadline)
{
	const shard::InspectionCall call{state.stored.number, state.stored.name, state.schema.revision, {}, request};
	std::map<model::PeerId, shard::InspectionCall> calls;
	for (const auto &shard : placement)
		for (const auto &replica : shard.second.replicas)
			calls.try_emplace(replica.first, call).first->second.shards.push_back(shard.first);

	ShardCalls<ReplicaReports> peers;
	for (const auto &entry : calls) {
		const shard::InspectionCall &own = entry.second;
		const ReportsOfPeer get = entry.first == state.self ? ReportsOfPeer([&] { return here(own, deadline); })
															: ask_peer(*network, entry.first, own, deadline);
		/* A call that needs a new connection is only sent once it is awaited, so each has a thread. */
		peers.add_work([get, &own] { return reports_or_errors(get, own.shards.size()); });
	}

	ReplicaReports all;
	auto asked = calls.begin();
	for (ReplicaReports &reports : peers.results()) {
		for (size_t i = 0; i < reports.size(); i++) {
			model::ReplicaReport &report = all.emplace_back(std::move(reports[i]));
			report.shard = asked->second.shards.at(i);
			report.peer = asked->first;
			report.state = placement.at(report.shard).replicas.at(report.peer);
		}
		++asked;
	}
	std::ranges::sort(all, {}, [](const model::ReplicaReport &report) { return std::pair(report.shard, report.peer); });
	return all;
}

void mark_searched_indexes(const shard::ShardSchema &schema, ReplicaReports *reports)
{
	const uint64_t points = points_per_shard(*reports);
	for (model::ReplicaReport &report : *reports)
		for (model::IndexHealth &index : report.indexes)
			index.is_searched = is_searched(schema, index, points);
}

std::vector<double> mean_recall(const ReplicaReports &reports, size_t efs)
{
	const auto shards = answers_by_shard(reports);
	for (const model::ReplicaReport &report : reports)
		if (!shards.contains(report.shard))
			throw_error_of(report);
	std::vector<double> means;
	for (size_t i = 0; i < efs; i++) {
		double sum = 0, weights = 0;
		for (const auto &shard : shards)
			for (const model::ReplicaReport *replica : shard.second) {
				if (std::isnan(replica->recall.at(i)))
					continue;
				const double weight = static_cast<double>(replica->points) / static_cast<double>(shard.second.size());
				sum += weight * replica->recall[i];
				weights += weight;
			}
		means.push_back(weights > 0 ? sum / weights : std::nan(""));
	}
	return means;
}

} /* namespace vecext::collection */
