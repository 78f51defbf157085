/* walk.cpp: see vecext/packed/walk.h. */
#include "vecext/packed/walk.h"

#include <bit>
#include <cmath>

namespace vecext::packed {

namespace {

constexpr float kFar = std::numeric_limits<float>::infinity();

/* Of the first group only: few records use more. */
void prefetch_record(const Graph &graph, uint32_t record)
{
	const auto *bytes = reinterpret_cast<const char *>(&graph.head(record));
	for (size_t at = 0; at < sizeof(Head) + graph.shape.dims + graph.shape.group_bytes(); at += kCacheLine)
		__builtin_prefetch(bytes + at, 0, kIntoSecondCache);
}

bool is_record(const Graph &graph, uint32_t record)
{
	return record != kNoRecord && record < graph.shape.records;
}

} /* namespace */

/* The numbers are fitted. The slack decides on clustered data, the floor on data of few true dimensions, and
 * the ceiling on data without clusters. The suite hnsw_recall checks them. */
EndRule end_rule(uint32_t rank, uint32_t ef) noexcept
{
	constexpr float kSlack = 0.08f, kSlackPerDoubling = 0.05f, kSlackPerHalving = 0.02f, kLeastSlack = 0.04f;
	constexpr uint32_t kLeastMoreNodes = 16, kStepsPerRootOfEf = 55, kStepsPerEf = 5, kStepsPerRank = 12;
	const float doublings = std::log2(static_cast<float>(ef) / static_cast<float>(rank));
	return {
		.rank = rank,
		.slack = std::max(kSlack + doublings * (doublings > 0 ? kSlackPerDoubling : kSlackPerHalving), kLeastSlack),
		.least_nodes = ef + kLeastMoreNodes,
		.most_steps = std::max(
			{static_cast<uint32_t>(kStepsPerRootOfEf * std::sqrt(ef)), kStepsPerEf * ef, kStepsPerRank * rank}),
	};
}

bool Walk::begin(Arena arena, const Graph &graph, const Query *query)
{
	constexpr uint32_t kUsualSteps = 96;
	*this = {};
	query_ = query;
	kernels_ = &walk_kernels();
	candidates_.init(arena, kernels_);
	scans_.init(arena, kUsualSteps);
	measured_.init(arena, kUsualSteps);
	nearest_.init(arena, kGroupSlots);
	best_ = kFar;
	uint32_t record = graph.state->entry.load(std::memory_order_acquire);
	if (!is_record(graph, record))
		return false;
	for (uint32_t level = graph.head(record).level; level > 0 && record != kNoRecord; level--)
		record = descend_level(graph, record, level);
	if (record == kNoRecord)
		return false;
	scans_.clear();
	candidates_.offer(record, 0);
	return true;
}

/* Appends a Scan for each group of the record, and prefetches the record `next`. */
bool Walk::read(const Graph &graph, uint32_t record, uint32_t next, Reading *reading)
{
	constexpr int kTries = 3;
	Head &shared = graph.head(record), &ahead = graph.head(next);
	const uint32_t first = scans_.size();
	if (scans_.capacity() < first + graph.shape.groups)
		scans_.reserve(2 * (first + graph.shape.groups));
	const auto read_all = [&] {
		__builtin_prefetch(&ahead);
		const Head &head = reading->head = shared;
		reading->score = query_->score(
			head, kernels_->product(Graph::vector(shared), query_->integers, query_->dims, Graph::vector(ahead)));
		const uint32_t groups = std::min<uint32_t>(head.groups, graph.shape.groups);
		scans_.resize(first + groups);
		for (uint32_t group = 0; group < groups; group++) {
			Scan &scan = scans_[first + group];
			const Edges &edges = graph.edges(shared, group);
			kernels_->scan(edges, query_->tables, query_->dims, {reading->score, query_->table_unit},
						   &graph.edges(ahead, group), scan.estimates);
			std::copy_n(edges.targets, kGroupSlots, scan.targets);
			scan.offered = 0;
		}
	};
	steps_++;
	for (int attempt = 0; attempt < kTries; attempt++)
		if (read_record(shared, read_all))
			return true;
	return false;
}

/* Goes greedily to the best estimate, and returns the way down from the nearest node. */
uint32_t Walk::descend_level(const Graph &graph, uint32_t record, uint32_t level)
{
	float best = kFar;
	uint32_t down = kNoRecord;
	while (is_record(graph, record)) {
		scans_.clear();
		Reading reading;
		if (!read(graph, record, record, &reading) || reading.head.state == NodeState::kFree ||
			reading.head.level != level || !(reading.score < best))
			break;
		best = reading.score;
		down = reading.head.down;
		record = kNoRecord;
		float least = best;
		for (const Scan &scan : scans_)
			for (uint32_t slots = kernels_->below(scan.estimates, least); slots != 0; slots &= slots - 1)
				if (const int slot = std::countr_zero(slots); scan.estimates[slot] < least) {
					least = scan.estimates[slot];
					record = scan.targets[slot];
				}
		if (is_record(graph, record))
			prefetch_record(graph, record);
	}
	return is_record(graph, down) ? down : kNoRecord;
}

WalkEnd Walk::settle(const Graph &graph, const EndRule &rule)
{
	constexpr uint32_t kStepsPerCall = 4096;
	constexpr float kLeastErrors = 6;
	const uint32_t rank = rule_.rank, pause = steps_ + kStepsPerCall;
	rule_ = rule;
	if (rule.rank != rank)
		raise_rank(graph);
	WalkEnd end = walk_on(graph, pause);
	if (end == WalkEnd::kSettled && measured_.size() < rule.least_nodes) {
		fills_up_ = true;
		offer_again(graph);
		end = walk_on(graph, pause);
	}
	if (end != WalkEnd::kSettled)
		return end;
	if (measured_.empty())
		return WalkEnd::kBroken;
	/* A product errs by the query's length, however near the node is. */
	constexpr float kLeastProductErrors = 2;
	if (query_->by_product && spread() < kLeastProductErrors * recent_error_ * std::sqrt(query_->norm_squared))
		return WalkEnd::kTooCoarse;
	return kLeastErrors * recent_error_ < std::sqrt(std::max(spread(), 0.0f)) ? end : WalkEnd::kTooCoarse;
}

/* The next record is chosen before the current one is read, so that it is already on its way. */
WalkEnd Walk::walk_on(const Graph &graph, uint32_t pause)
{
	uint32_t current = take_and_fetch(graph);
	while (current != kNoRecord) {
		const bool pauses = steps_ >= pause;
		const uint32_t next = pauses || at_ceiling() ? kNoRecord : candidates_.take(limit());
		if (!step(graph, current, next != kNoRecord ? next : current))
			return WalkEnd::kBroken;
		if (pauses)
			return WalkEnd::kPaused;
		current = next != kNoRecord ? next : take_and_fetch(graph);
	}
	return WalkEnd::kSettled;
}

uint32_t Walk::take_and_fetch(const Graph &graph)
{
	const uint32_t record = at_ceiling() ? kNoRecord : candidates_.take(limit());
	if (record != kNoRecord)
		prefetch_record(graph, record);
	return record;
}

bool Walk::step(const Graph &graph, uint32_t record, uint32_t next)
{
	const uint32_t first = scans_.size();
	Reading reading;
	if (!read(graph, record, next, &reading))
		return false;
	if (reading.head.state == NodeState::kFree || reading.head.level != 0 || !std::isfinite(reading.score)) {
		scans_.resize(first); /* it was removed, or reused, after the edge to it was read */
		return true;
	}
	if (reading.head.state == NodeState::kLive)
		note(reading);
	for (uint32_t i = first; i < scans_.size(); i++)
		offer(graph, scans_[i]);
	return true;
}

void Walk::note(const Reading &reading)
{
	const Head &head = reading.head;
	const Bounds bounds = query_->likely_bounds(head, reading.score);
	if (!(bounds.least <= bounds.most))
		return; /* only a damaged record has none */
	measured_.push_back({reading.score, bounds, head.node, head.row, head.row_count});
	if (reading.score < best_) {
		best_ = reading.score;
		last_nearer_ = steps_;
	}
	if (!keep_score(reading.score))
		return;
	constexpr uint32_t kRemembered = 4;
	const float weight = 1.0f / static_cast<float>(std::min(measured_.size(), kRemembered));
	recent_spread_ += (Query::spread(head, reading.score) - recent_spread_) * weight;
	recent_error_ += (head.error - recent_error_) * weight;
}

/* False if the score is not among the `rank` best. */
bool Walk::keep_score(float score)
{
	if (nearest_.size() >= rule_.rank) {
		if (score >= nearest_[0])
			return false;
		std::pop_heap(nearest_.begin(), nearest_.end());
		nearest_.pop_back();
	}
	nearest_.push_back(score);
	std::push_heap(nearest_.begin(), nearest_.end());
	return true;
}

void Walk::offer(const Graph &graph, Scan &scan)
{
	uint32_t slots = kernels_->below(scan.estimates, limit()) & ~scan.offered;
	scan.offered |= slots;
	candidates_.reserve_group();
	for (; slots != 0; slots &= slots - 1) {
		const int slot = std::countr_zero(slots);
		if (is_record(graph, scan.targets[slot]) && scan.estimates[slot] > -kFar)
			candidates_.offer(scan.targets[slot], scan.estimates[slot]);
	}
}

void Walk::raise_rank(const Graph &graph)
{
	nearest_.clear();
	for (const Measured &node : measured_)
		keep_score(node.score);
	offer_again(graph);
}

void Walk::offer_again(const Graph &graph)
{
	for (Scan &scan : scans_)
		offer(graph, scan);
}

float Walk::spread() const
{
	return query_->by_product ? recent_spread_ : nearest_[0];
}

float Walk::limit() const
{
	const bool lacks_nodes = nearest_.size() < rule_.rank || (fills_up_ && measured_.size() < rule_.least_nodes);
	return lacks_nodes ? kFar : nearest_[0] + rule_.slack * spread();
}

bool Walk::at_ceiling() const
{
	/* Among deleted nodes a walk may never measure `rank` live ones. */
	constexpr uint32_t kApproach = 16, kMoreAmongDeleted = 8;
	if (nearest_.size() < rule_.rank)
		return steps_ / kMoreAmongDeleted >= rule_.most_steps;
	return steps_ >= rule_.most_steps && steps_ >= last_nearer_ + kApproach;
}

} /* namespace vecext::packed */
