/*
 * database_metrics.cpp: see database_metrics.h.
 */
#include "api/rest/database_metrics.h"

#include <limits>

namespace vecext::api::rest {

namespace {

prometheus::MetricFamily statement_family(const model::StatementTimes &times)
{
	const auto &bounds = model::StatementTimes::kBounds;
	auto family = telemetry::histograms("postgres_statement_duration_seconds", "durations of reads and updates in SQL");
	prometheus::ClientMetric::Histogram &histogram = family.metric.emplace_back().histogram;
	histogram.sample_sum = times.seconds;
	for (size_t i = 0; i < times.buckets.size(); i++) {
		histogram.sample_count += times.buckets[i];
		histogram.bucket.push_back(
			{histogram.sample_count, i < bounds.size() ? bounds[i] : std::numeric_limits<double>::infinity()});
	}
	return family;
}

} /* namespace */

telemetry::Families database_families(const model::DatabaseFigures &figures,
									  const std::vector<std::string> &collections)
{
	auto connections = telemetry::gauges("postgres_connections", "connections of the pools");
	telemetry::add(connections, static_cast<double>(figures.connections.idle), {{"state", "idle"}});
	telemetry::add(connections, static_cast<double>(figures.connections.used), {{"state", "used"}});
	auto pending = telemetry::gauges("collection_pending_points", "points that wait to be merged into an index");
	if (figures.pending) {
		model::PendingPointCounts counts = *figures.pending;
		for (const std::string &name : collections)
			telemetry::add(pending, static_cast<double>(counts[name]), {{"id", name}});
	}
	auto recall = telemetry::gauges("collection_expected_recall", "mean recall of a search without parameters");
	auto target = telemetry::gauges("collection_target_recall", "recall that such a search should reach");
	for (const model::VectorRecall &found : figures.recalls.value_or(model::VectorRecalls())) {
		telemetry::add(recall, found.worst.recall, {{"id", found.collection}, {"vector", found.vector}});
		telemetry::add(target, found.worst.target, {{"id", found.collection}, {"vector", found.vector}});
	}
	return {
		pending,
		recall,
		target,
		connections,
		telemetry::gauge("postgres_connections_max", "connections that the pools may have", figures.connections.most),
		statement_family(figures.statements)};
}

telemetry::Families subscription_families(const model::SubscriptionFigures &figures)
{
	auto up = telemetry::gauges("postgres_subscription_up", "whether a subscription receives changes");
	auto errors = telemetry::counters("postgres_subscription_errors_total", "failures of a subscription's workers");
	for (const auto &one : figures.subscriptions) {
		telemetry::add(up, one.is_up ? 1 : 0, {{"subscription", one.name}});
		telemetry::add(errors, static_cast<double>(one.errors), {{"subscription", one.name}});
	}
	if (!figures.source)
		return {up, errors};
	return {up, errors,
			telemetry::gauge("source_lag_seconds", "how far the tables are behind their source",
							 figures.source->lag_seconds),
			telemetry::gauge("source_stalled", "whether a table is too far behind its source",
							 figures.source->is_stalled ? 1 : 0),
			telemetry::gauge("source_retained_wal_bytes", "WAL that the source keeps for this node",
							 figures.source->retained_bytes)};
}

telemetry::Families cache_families(const model::CacheFigures &figures)
{
	auto resident = telemetry::gauges("postgres_memory_resident_bytes", "memory of the embedded PostgreSQL in RAM");
	if (figures.resident_bytes)
		telemetry::add(resident, static_cast<double>(*figures.resident_bytes));
	return {resident,
			telemetry::gauge("postgres_packed_copy_bytes", "memory of the graphs' packed copies",
							 figures.packed_copy_bytes),
			telemetry::counter("postgres_block_hits_total", "pages found in the shared buffers", figures.block_hits),
			telemetry::counter("postgres_block_reads_total", "pages read from files", figures.block_reads)};
}

telemetry::Families embedding_families(const model::EmbeddingFigures &figures)
{
	auto waiting =
		telemetry::gauges("embedding_waiting_rows", "rows of an embedded column that wait for their vectors");
	auto refused = telemetry::gauges("embedding_refused_rows", "rows of an embedded column that cannot get a vector");
	auto problem = telemetry::gauges("embedding_problem", "whether an embedded column is not being kept current");
	for (const model::EmbeddedColumnFigures &one : figures.columns) {
		const telemetry::MetricLabels labels = {{"table", one.table}, {"column", one.column}};
		telemetry::add(problem, one.has_problem ? 1 : 0, labels);
		if (one.rows) {
			telemetry::add(waiting, static_cast<double>(one.rows->waiting), labels);
			telemetry::add(refused, static_cast<double>(one.rows->refused), labels);
		}
	}
	auto tokens = telemetry::counters("embedding_tokens_total", "tokens that a model's service has reported");
	for (const auto &[name, count] : figures.tokens)
		telemetry::add(tokens, static_cast<double>(count), {{"model", name}});
	return {waiting, refused, problem, tokens};
}

telemetry::Families tracing_families(const telemetry::ExportFigures &figures)
{
	return {
		telemetry::counter("tracing_exported_spans_total", "spans that the collector took", figures.exported_spans),
		telemetry::counter("tracing_dropped_spans_total", "spans that were lost on the way", figures.dropped_spans),
		telemetry::counter("tracing_failed_exports_total", "failed requests to the collector", figures.failed_exports),
		telemetry::gauge("tracing_queued_spans", "spans that wait for their export", figures.queued_spans)};
}

} /* namespace vecext::api::rest */
