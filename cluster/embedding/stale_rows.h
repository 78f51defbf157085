/*
 * stale_rows.h: reads and writes the rows of users' tables whose vectors are stale. For many threads.
 *
 * It uses the role qdrant_embedder, and never waits for a row. A column that is no longer embedded has no rows.
 * All functions throw model::Error.
 */
#pragma once

#include "embedding/registry.h"
#include "model/embedding_figures.h"

namespace vecext::embedding {

/* A longer text is not read. No model takes it. */
inline constexpr size_t kMostInputBytes = 1 << 20;

struct StaleRow : RowText {
	std::optional<std::string> input; /* unset if it is too long */
	model::DenseVector vector{};      /* empty for NULL */
};

class StaleRows {
public:
	/* `main` has vecextd's own connection string. `url` is postgres.embedder_url. */
	StaleRows(postgres::PoolSettings main, const std::string &url);

	/* The first rows behind that key, or of all for "". Locked and refused rows are left out. */
	std::vector<StaleRow> read(const EmbeddedColumn &column, const std::string &after, size_t limit) const;

	/* Writes vector and stamp, in one transaction, where the text is unchanged and the row is not locked. Returns
	 * the rows that are stale even so, because a trigger has changed them. */
	std::vector<RowText> write(const EmbeddedColumn &column, std::span<const StaleRow> rows) const;

	model::RowsToEmbed count(const EmbeddedColumn &column, model::Deadline deadline) const;

	/* For good: cancels what runs. */
	void end_calls() const { pool_->end_calls(); }

private:
	std::shared_ptr<postgres::Pool> pool_;
};

} /* namespace vecext::embedding */
