/*
 * model_calls.h: embeds rows by one model, and finds out whether a failure is a row's fault or the service's.
 *
 * Each call carries a short fixed text, the *probe*. Its vector shows that the service still has the column's model.
 * After a failure, the probe goes alone. If it fails too, the service is down. Otherwise the batches are halved, until
 * they pass or one row is left to blame. A 429 counts as such a failure once it has lasted a minute, because a batch may
 * exceed a whole minute's quota. For one thread.
 */
#pragma once

#include <atomic>

#include "embedding/stale_rows.h"
#include "inference/embedder.h"

namespace vecext::embedding {

class ModelCalls {
public:
	/* All four outlive it. `embedder` makes no retries of its own. `is_stopping` ends its waits. */
	ModelCalls(const config::InferenceModel &settings, inference::Embedder &embedder, const Registry &registry,
			   const std::atomic<bool> &is_stopping);

	/* The rows of the next call. It shrinks after a failure, and grows back slowly. */
	size_t batch_size() const { return batch_size_; }

	/* Gives the first rows their vectors, and returns their number. Returns 0 after a failure that smaller batches
	 * may avoid. Unset means that the first row was refused. Throws model::Error if no row of the column can be
	 * embedded now. */
	std::optional<size_t> embed_some(const EmbeddedColumn &column, std::span<StaleRow> rows);

	/* Throws in the same way, at almost no cost. */
	void probe(const EmbeddedColumn &column);

	/* Whether the service has answered 429, and no rows have passed since. A probe could then use up its quota. */
	bool is_rate_limited() const
	{
		return outages_ > 0 && outage_ && outage_->kind() == model::ErrorKind::kRateLimited;
	}

private:
	using Clock = std::chrono::steady_clock;

	/* Finding the blame takes several calls in a row, so those wait out a 429. */
	enum class Patience : uint8_t { kNone, kWaitForQuota };

	std::vector<model::DenseVector> call(const std::vector<std::string_view> &texts, Patience patience);
	std::optional<model::Error> try_call(const EmbeddedColumn &column, std::span<StaleRow> rows, bool with_probe,
										 Patience patience);
	bool embed_alone(const EmbeddedColumn &column, StaleRow *row);
	void check_probe(const EmbeddedColumn &column, const model::DenseVector &vector) const;
	[[noreturn]] void begin_outage(const model::Error &error);

	const std::string &model_;
	inference::Embedder &embedder_;
	const Registry &registry_;
	const std::atomic<bool> &is_stopping_;
	const size_t most_rows_;
	size_t batch_size_;

	/* The other columns of the model wait too. */
	std::optional<model::Error> outage_;
	Clock::time_point outage_until_;
	unsigned outages_ = 0;
};

/* Half a second after the first failure in a row, and twice as long after each further one, up to a minute. */
std::chrono::milliseconds pause_after(unsigned failures);

} /* namespace vecext::embedding */
