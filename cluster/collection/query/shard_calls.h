/*
 * shard_calls.h: the calls that one request makes to several shards.
 *
 * Calls that are under way on other peers take no thread. The others run meanwhile, and then the
 * peers' answers are awaited. If several calls fail, the error is that of the one added first, so
 * it does not depend on timing or on where shards are.
 */
#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <utility>
#include <vector>

#include "base/scheduling/parallel.h"
#include "shard/routing/replica_set.h"
#include "tracing/recorder.h"

namespace vecext::collection {

template <class Result> class ShardCalls {
public:
	/* `span` has begun. It is current during the call, and ends with it. */
	void add_work(std::function<Result()> work, tracing::SpanRef span = {})
	{
		to_run_.push_back(calls_.size());
		add_under_way(std::move(work), span);
	}

	void add_under_way(std::function<Result()> await, tracing::SpanRef span = {})
	{
		calls_.push_back({std::move(await), {}, nullptr, span});
	}

	/* In the order of adding. Runs all work to its end, at most `width` at a time. Then throws the
	 * first error without waiting for later calls. */
	std::vector<Result> results(size_t width = SIZE_MAX)
	{
		scheduling::run_parallel(to_run_.size(), width, [this](size_t i) { calls_[to_run_[i]].finish(); });
		std::vector<Result> all;
		all.reserve(calls_.size());
		for (Call &call : calls_) {
			call.finish();
			if (call.error)
				std::rethrow_exception(call.error);
			all.push_back(std::move(call.result));
		}
		return all;
	}

private:
	struct Call {
		std::function<Result()> pending; /* empty once it has finished */
		Result result;
		std::exception_ptr error;
		tracing::SpanRef span;

		void finish()
		{
			try {
				const tracing::Span scope(std::exchange(span, {}));
				if (pending)
					result = std::exchange(pending, nullptr)();
			} catch (...) {
				error = std::current_exception();
			}
		}
	};

	std::vector<Call> calls_;
	std::vector<size_t> to_run_;
};

/* `begin` returns the PendingRead. It may call a peer, so it belongs to the shard's span too. */
template <class Begin> void add_read(model::ShardId shard, const Begin &begin, ShardCalls<shard::ReadAnswer> *calls)
{
	const tracing::SpanRef span = tracing::begin_shard(shard);
	const tracing::Within within(span ? span : tracing::current());
	shard::PendingRead read = begin();
	if (span && read.is_under_way)
		span.recorder->end_with_children(span.index);
	if (read.is_under_way)
		calls->add_under_way(std::move(read.finish), span);
	else
		calls->add_work(std::move(read.finish), span);
}

} /* namespace vecext::collection */
