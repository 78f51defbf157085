/*
 * collection_template.h: bodies of Collection's templates, for its own sources.
 */
#pragma once

#include <shared_mutex>

#include "collection/collection.h"
#include "collection/parallel.h"
#include "model/error.h"
#include "postgres/sql_error.h"
#include "shard/local_replicas.h"

namespace vecext::collection {

template <class Work> void Collection::on_local_shards(const Work &work)
{
	const StatePtr now = state();
	const auto &all = now->shards.local();
	run_parallel(all.size(), all.size(), [&](size_t i) { work(*all[i]); });
}

template <class Work> auto Collection::with_tables(const Work &work)
{
	for (;;) {
		require_alive();
		settle_doubts();
		const StatePtr before = state();
		try {
			return work(*before);
		} catch (const postgres::SqlError &error) {
			require_alive();
			if (error.sqlstate() != postgres::kUndefinedTable && error.sqlstate() != postgres::kUndefinedColumn)
				throw;
			/* A change is committed a moment before its state is set. */
			const std::shared_lock settled(columns_, deadline({}).time);
			if (state() == before)
				throw;
		}
	}
}

template <class Work> auto Collection::with_state(const Work &work)
{
	constexpr std::chrono::seconds kWaitForRoute{10};
	for (std::optional<postgres::Deadline> until;;) {
		const StatePtr before = context_.network ? state() : nullptr;
		try {
			return with_tables(work);
		} catch (const shard::Rerouted &) {
			const postgres::Deadline end = until.value_or(std::chrono::steady_clock::now() + kWaitForRoute);
			until = end;
			if (!await_newer_state(before, end))
				throw;
		}
	}
}

/* Strict mode and rate limits see the read once, however often it runs. */
template <class Work> auto Collection::admitted(ClientRead read, const model::ReadParams &params, const Work &work)
{
	require_alive();
	settle_doubts();
	const StatePtr now = state();
	admit_read(read, params, StrictMode(now->stored.config, now->schema), &reads_);
	return with_state(work);
}

} /* namespace vecext::collection */
