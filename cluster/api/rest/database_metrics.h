/*
 * database_metrics.h: the families of /metrics that Qdrant has no use for: PostgreSQL and the export of traces.
 */
#pragma once

#include "model/cache_figures.h"
#include "model/database_figures.h"
#include "model/embedding_figures.h"
#include "telemetry/otlp_exporter.h"
#include "telemetry/prometheus.h"

namespace vecext::api::rest {

telemetry::Families database_families(const model::DatabaseFigures &figures,
									  const std::vector<std::string> &collections);
telemetry::Families subscription_families(const model::SubscriptionFigures &figures);
telemetry::Families cache_families(const model::CacheFigures &figures);
telemetry::Families embedding_families(const model::EmbeddingFigures &figures);
telemetry::Families tracing_families(const telemetry::ExportFigures &figures);

} /* namespace vecext::api::rest */
