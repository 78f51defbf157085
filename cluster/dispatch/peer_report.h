/*
 * peer_report.h: writes and reads what a peer reports about itself (progress.proto).
 */
#pragma once

#include "model/cluster_telemetry.h"
#include "progress.pb.h"

namespace vecext::dispatch {

progress::Report::Consensus consensus_report(const model::ClusterStatus &status);
progress::Report::Collection collection_report(model::CollectionStatus status,
											   const std::vector<model::LocalShardInfo> &shards);

/* Skips the collections that `all` lacks. Throws kInternal for a word that this version does not know. */
void add_report(model::PeerId peer, const progress::Report &report, model::ClusterTelemetry *all);

void add_comments(const progress::Transfers &known, std::vector<model::TransferInfo> *transfers);

} /* namespace vecext::dispatch */
