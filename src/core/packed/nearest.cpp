/* nearest.cpp: see vecext/packed/nearest.h. */
#include "vecext/packed/nearest.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>

namespace vecext::packed {

namespace {

constexpr float kNoNearest = std::numeric_limits<float>::infinity();
constexpr uint32_t kRecordsAtOnce = 16;

/* Of up to kRecordsAtOnce records. */
float bound_by_vectors(const Graph &graph, const Query &query, uint32_t first, uint32_t count)
{
	RowBound bounds[kRecordsAtOnce];
	if (!bound_records(graph, query, first, {bounds, count}))
		return -kNoNearest;
	float least = kNoNearest;
	for (const RowBound &bound : std::span(bounds, count))
		if (bound.node != hnsw::kNoNode)
			least = std::min(least, bound.least);
	return least;
}

[[gnu::always_inline]] inline void prefetch_codes(const Graph &graph, const Query &query, uint32_t first, uint32_t last)
{
	for (uint32_t record = first; record <= last; record++)
		for (size_t at = 0; at < query.weights.bytes; at += kCacheLine)
			__builtin_prefetch(reinterpret_cast<const char *>(&graph.code(record)) + at, 0, kIntoSecondCache);
}

uint32_t last_record(const Graph &graph)
{
	return std::min(graph.state->highest.load(std::memory_order_acquire), graph.shape.records - 1);
}

/* Calls use(record, estimated score) for the records after `begin`, up to `end`. */
template <class Use>
void for_each_estimate(const Graph &graph, const Query &query, uint32_t begin, uint32_t end, Use use)
{
	uint32_t records[kRecordsAtOnce + kCodesAhead];
	float scores[kRecordsAtOnce];
	for (uint32_t done = begin; done < end; done += kRecordsAtOnce) {
		const uint32_t known = std::min(kRecordsAtOnce + kCodesAhead, end - done);
		const uint32_t count = std::min(kRecordsAtOnce, known);
		prefetch_codes(graph, query, done + 1 + (done == begin ? 0 : kRecordsAtOnce),
					   std::min(done + 2 * kRecordsAtOnce, end));
		std::iota(records, records + known, done + 1);
		walk_kernels().estimate(query.weights, {graph.codes, graph.stride, records, count, known}, scores);
		for (uint32_t i = 0; i < count; i++)
			use(records[i], scores[i]);
	}
}

/* Fills a likely bound for each record from 1 on. */
void bound_by_codes(const Graph &graph, const Query &query, std::span<float> bounds)
{
	/* Levels lie 2 apart, and an element errs by about the same with 1, 2 or 4 bits. */
	constexpr float kLevelError = 0.65F, kDeviations = 4;
	const float margin = kDeviations * kLevelError * std::sqrt(query.norm_squared);
	for_each_estimate(graph, query, 0, static_cast<uint32_t>(bounds.size()), [&](uint32_t record, float score) {
		bounds[record - 1] = (score - margin * std::fabs(graph.code(record).scale) + query.shift) * query.to_distance;
	});
}

} /* namespace */

float bound_nearest(Arena arena, const Graph &graph, const Query &query, Certainty certainty)
{
	const uint32_t total = last_record(graph);
	float least = kNoNearest;
	if (certainty == Certainty::kCertain || total == 0) {
		for (uint32_t done = 0; done < total; done += kRecordsAtOnce)
			least = std::min(least, bound_by_vectors(graph, query, done + 1, std::min(kRecordsAtOnce, total - done)));
		return least;
	}
	const std::span<float> likely(arena.allocate<float>(total), total);
	bound_by_codes(graph, query, likely);
	least = bound_by_vectors(graph, query, std::ranges::min_element(likely) - likely.begin() + 1, 1);
	for (uint32_t i = 0; i < total; i++)
		if (!(likely[i] > least))
			least = std::min(least, bound_by_vectors(graph, query, i + 1, 1));
	arena.release(likely.data());
	return least;
}

CodeScan::CodeScan(Arena arena, uint32_t wanted) : wanted_(wanted), cutoff_(kNoNearest)
{
	best_.init(arena, 0);
}

/* A record that changes meanwhile may be misjudged. A walk checks it again. */
bool CodeScan::advance(const Graph &graph, const Query &query)
{
	constexpr uint32_t kRecordsPerPart = 16384;
	const uint32_t left = std::max(last_record(graph), scanned_) - scanned_;
	const uint32_t end = scanned_ + std::min(left, kRecordsPerPart);
	for_each_estimate(graph, query, scanned_, end, [&](uint32_t record, float score) {
		if (!(score < cutoff_) || graph.head(record).level != 0 || graph.head(record).state != NodeState::kLive)
			return;
		best_.push_back({score, record});
		if (best_.size() / 2 >= wanted_)
			keep_best();
	});
	scanned_ = end;
	if (left > kRecordsPerPart)
		return true;
	keep_best();
	return false;
}

void CodeScan::keep_best()
{
	if (best_.size() <= wanted_)
		return;
	std::ranges::nth_element(best_, best_.begin() + wanted_, {}, &Estimate::score);
	cutoff_ = best_[wanted_].score;
	best_.resize(wanted_);
}

} /* namespace vecext::packed */
