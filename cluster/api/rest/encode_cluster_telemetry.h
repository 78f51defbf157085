/*
 * encode_cluster_telemetry.h: the result of GET /cluster/telemetry.
 */
#pragma once

#include "api/rest/json_writer.h"
#include "model/cluster_telemetry.h"

namespace vecext::api::rest {

/* Besides the collections with their transfers and reshardings. */
struct ClusterTelemetryParts {
	bool shards = false, peers = false;
};

void write_cluster_telemetry(JsonWriter &out, const model::ClusterTelemetry &all, ClusterTelemetryParts parts);

} /* namespace vecext::api::rest */
