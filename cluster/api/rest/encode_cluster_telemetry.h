/*
 * encode_cluster_telemetry.h: the result of GET /cluster/telemetry.
 */
#pragma once

#include "model/cluster_telemetry.h"
#include "model/json_writer.h"

namespace vecext::api::rest {

using model::JsonWriter;

/* Besides the collections with their transfers and reshardings. */
struct ClusterTelemetryParts {
	bool shards = false, peers = false;
};

void write_cluster_telemetry(JsonWriter &out, const model::ClusterTelemetry &all, ClusterTelemetryParts parts);

} /* namespace vecext::api::rest */
