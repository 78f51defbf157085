/*
 * embedded_columns.h: keeps the vectors of a single node's embedded columns current, with one thread for each model.
 */
#pragma once

#include <list>

#include "embedding/model_worker.h"
#include "postgres/cached_figure.h"

namespace vecext::embedding {

class EmbeddedColumns {
public:
	/* Starts the threads. `settings` outlives it. Throws model::Error. */
	EmbeddedColumns(const config::Settings &settings, const std::shared_ptr<postgres::Pool> &pool,
					std::function<void()> require_room);
	~EmbeddedColumns() { stop(); }

	EmbeddedColumns(const EmbeddedColumns &) = delete;
	EmbeddedColumns &operator=(const EmbeddedColumns &) = delete;

	/* Ends the running calls, and waits for the threads. */
	void stop();

	/* For any thread. The counts of rows can be 15 seconds old. */
	model::EmbeddingFigures figures(bool with_rows);

private:
	std::vector<model::EmbeddedColumnFigures> count_rows(model::Deadline deadline) const;

	Workshop workshop_;
	postgres::CachedFigure<std::vector<model::EmbeddedColumnFigures>> counts_;
	std::list<ModelWorker> workers_;
};

} /* namespace vecext::embedding */
