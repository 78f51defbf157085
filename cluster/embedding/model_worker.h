/*
 * model_worker.h: the thread that keeps the embedded columns of one model current.
 *
 * The columns take turns, one batch at a time. Each goes through its stale rows in the order of its key, and begins
 * again at the end. No transaction is open while the model works. A failure pauses only its column.
 */
#pragma once

#include <functional>
#include <map>

#include "base/scheduling/periodic_task.h"
#include "embedding/model_calls.h"

namespace vecext::embedding {

/* What all workers share. It outlives them. */
struct Workshop {
	Registry registry;
	StaleRows rows;
	inference::Embedder embedder;
	std::function<void()> require_room; /* throws model::Error if the disk or a quota is full */
};

class ModelWorker {
public:
	/* Starts the thread. `settings` outlives it. */
	ModelWorker(const config::InferenceModel &settings, Workshop &workshop);

	/* For any thread, before it ends the workshop's calls. Their failures are then no problems of the columns. */
	void expect_stop() { is_stopping_ = true; }

private:
	using Clock = std::chrono::steady_clock;

	struct Progress {
		EmbeddedColumn column;
		std::string after{};               /* the last key of this lap; "" at its start */
		std::vector<StaleRow> unwritten{}; /* they have their vectors, which were paid for */
		unsigned failures = 0;             /* in a row */
		Clock::time_point not_before{};
	};

	void step();
	void list_columns();
	void take_turn(Progress *progress);
	void work_on(Progress *progress);
	void embed_and_write(Progress *progress, std::vector<StaleRow> rows);
	void write(Progress *progress);
	void write_or_refuse(const EmbeddedColumn &column, std::span<const StaleRow> rows) const;
	void report(Progress *progress, const std::string &problem) const;

	const config::InferenceModel &settings_;
	Workshop &workshop_;
	std::atomic<bool> is_stopping_ = false;
	ModelCalls calls_;
	std::map<int64_t, Progress> columns_; /* by number */
	Clock::time_point listed_until_, tidy_until_;
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::embedding */
