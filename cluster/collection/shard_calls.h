/*
 * shard_calls.h: the calls that one request makes to several shards.
 *
 * Remote calls are under way once they are added, and take no thread. The local ones run
 * meanwhile, and then the peers' answers are awaited. If several calls fail, the error is
 * that of the lowest shard id, so it does not depend on timing or on where shards are.
 */
#pragma once

#include <algorithm>
#include <cstdint>
#include <exception>
#include <utility>
#include <vector>

#include "collection/parallel.h"
#include "shard/shard.h"

namespace vecext::collection {

template <class Result> class ShardCalls {
public:
	void add(const shard::Shard &shard, shard::Pending<Result> pending)
	{
		calls_.push_back({shard.id(), shard.is_local(), std::move(pending), {}, nullptr});
	}

	/* At most `width` at a time. Errors are kept for results(). */
	void run_local(size_t width = SIZE_MAX)
	{
		const auto end = std::partition(calls_.begin(), calls_.end(), [](const Call &call) { return call.is_local; });
		run_parallel(static_cast<size_t>(end - calls_.begin()), width, [this](size_t i) { calls_[i].finish(); });
	}

	/* Waits for every call, even if one has failed. Errors are kept for results(). */
	void await_all()
	{
		for (Call &call : calls_)
			call.finish();
	}

	/* By ascending shard id. Throws the first error without waiting for later calls. */
	std::vector<Result> results()
	{
		std::sort(calls_.begin(), calls_.end(), [](const Call &a, const Call &b) { return a.id < b.id; });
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
		model::ShardId id;
		bool is_local;
		shard::Pending<Result> pending; /* empty once it has finished */
		Result result;
		std::exception_ptr error;

		void finish()
		{
			try {
				if (pending)
					result = std::exchange(pending, nullptr)();
			} catch (...) {
				error = std::current_exception();
			}
		}
	};

	std::vector<Call> calls_;
};

} /* namespace vecext::collection */
