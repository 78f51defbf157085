/*
 * service.h: what the routes about the server itself look at.
 */
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "api/rest/route.h"
#include "config/settings.h"
#include "dispatch/dispatcher.h"
#include "model/cache_figures.h"
#include "model/database_figures.h"
#include "model/embedding_figures.h"
#include "snapshot/activity.h"
#include "telemetry/request_statistics.h"

namespace vecext::maintenance {
class ReplicaAudit;
}

namespace vecext::telemetry {
class Traces;
}

namespace vecext::api::rest {

struct Service {
	const config::Settings &settings;
	std::shared_ptr<dispatch::Dispatcher> dispatcher;
	std::shared_ptr<telemetry::RequestStatistics> requests; /* of all APIs */
	std::string id;                                         /* of this run, a UUID */
	unsigned cores = 1, connections = 1;                    /* that searches may use */
	std::function<snapshot::Activity()> snapshot_activity = [] { return snapshot::Activity(); };
	std::function<model::DatabaseFigures()> database_figures = [] { return model::DatabaseFigures(); };
	const telemetry::Traces *traces = nullptr; /* outlives the routes, which need it */
	std::shared_ptr<maintenance::ReplicaAudit> audit{};
	std::function<std::optional<model::CacheFigures>()> cache_figures = [] { return std::nullopt; };
	std::function<model::EmbeddingFigures()> embedding_figures = [] { return model::EmbeddingFigures(); };
	std::chrono::system_clock::time_point started = std::chrono::system_clock::now();
};

/* The names of the collections that the access shows. */
std::vector<std::string> visible_collections(const Service &service, const auth::Access &access);

/* The body of /metrics. `per_collection`: requests are counted for each collection. */
std::string metrics_text(const Service &service, bool per_collection);

/* The result of /telemetry: requests and quota at level 0, 1 (short), 2 (collections whole),
 * 3 and more (shards). `anonymize` replaces names by hashes. */
struct TelemetryOptions {
	uint64_t details_level = 0;
	bool anonymize = false;
	bool per_collection = false;     /* successful requests are also counted for each collection */
	bool is_for_client_1_16 = false; /* it needs fields that we do not measure, and gRPC's calls without statuses */
};

std::string telemetry_json(const Service &service, const auth::Access &access, const TelemetryOptions &options);

} /* namespace vecext::api::rest */
