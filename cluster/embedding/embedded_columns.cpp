/*
 * embedded_columns.cpp: see embedded_columns.h.
 */
#include "embedding/embedded_columns.h"

namespace vecext::embedding {

namespace {

/* The workers pause by themselves, and a row that always fails should fail quickly. */
config::InferenceSettings without_retries(config::InferenceSettings settings)
{
	settings.retries = 0;
	return settings;
}

/* Its backends keep the normal priority, because they lock rows that users may be waiting for. */
postgres::PoolSettings pool_for_models(const config::Settings &settings, const postgres::Pool &main)
{
	postgres::PoolSettings own;
	own.conninfo = main.conninfo();
	own.size = settings.inference.models.size() + 1; /* one is for the metrics */
	own.patience = settings.postgres.wait_for_server;
	return own;
}

} /* namespace */

EmbeddedColumns::EmbeddedColumns(const config::Settings &settings, const std::shared_ptr<postgres::Pool> &pool,
								 std::function<void()> require_room)
	: workshop_{Registry(pool), StaleRows(pool_for_models(settings, *pool), settings.postgres.embedder_url),
				inference::Embedder(without_retries(settings.inference)), std::move(require_room)},
	  counts_([this](model::Deadline deadline) { return count_rows(deadline); })
{
	workshop_.registry.publish_models(settings.inference.models);
	for (const config::InferenceModel &listed : settings.inference.models)
		workers_.emplace_back(listed, workshop_);
}

void EmbeddedColumns::stop()
{
	for (ModelWorker &worker : workers_)
		worker.expect_stop();
	workshop_.embedder.stop();
	workshop_.rows.end_calls();
	workers_.clear();
}

std::vector<model::EmbeddedColumnFigures> EmbeddedColumns::count_rows(model::Deadline deadline) const
{
	std::vector<model::EmbeddedColumnFigures> all;
	for (const EmbeddedColumn &column : workshop_.registry.columns_of("", deadline)) {
		all.push_back({column.table, column.name, !column.fault.empty() || !column.problem.empty()});
		try {
			if (column.fault.empty() && !deadline.is_over())
				all.back().rows = workshop_.rows.count(column, deadline);
		} catch (const model::Error &error) {
			spdlog::debug("the stale rows of {} cannot be counted: {}", column.table, error.what());
		}
	}
	return all;
}

model::EmbeddingFigures EmbeddedColumns::figures(bool with_rows)
{
	const auto columns = with_rows ? counts_.read() : std::nullopt;
	return {columns.value_or(std::vector<model::EmbeddedColumnFigures>()), workshop_.embedder.tokens()};
}

} /* namespace vecext::embedding */
