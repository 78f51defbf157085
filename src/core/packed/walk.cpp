/* walk.cpp: see vecext/packed/walk.h. */
#include "vecext/packed/walk.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>

#include "vecext/recall_curve.h"

namespace vecext::packed {

namespace {

constexpr float kFar = std::numeric_limits<float>::infinity();

void prefetch_lines(const Head &from, size_t bytes)
{
	for (size_t at = 0; at < bytes; at += kCacheLine)
		__builtin_prefetch(reinterpret_cast<const char *>(&from) + at, 0, kIntoSecondCache);
}

void prefetch_record(const Graph &graph, uint32_t record)
{
	prefetch_lines(graph.head(record), graph.stride - (graph.heads - graph.codes));
}

uint32_t slots_in(const Graph &graph, const Head &head)
{
	return std::min<uint32_t>(head.slots_used, graph.shape.slots());
}

bool is_record(const Graph &graph, uint32_t record)
{
	return record != kNoRecord && record < graph.shape.records;
}

/* The error of a code with so many bits, as a share of its vector's length. */
float distortion(uint32_t bits)
{
	return bits == 1 ? 0.755f : bits == 2 ? 0.365f : 0.108f;
}

/* A recall curve has the ranks 10 and 100, and assumes a power law between them. So the ceiling follows one there. */
uint32_t most_steps_for(float rank, float ef)
{
	constexpr float kStepsPerRootOfEf = 55, kStepsPerEf = 5, kStepsPerRank = 12;
	constexpr float kLower = kMeasuredRanks[1], kUpper = kMeasuredRanks[2];
	float steps = std::max(kStepsPerRootOfEf * std::sqrt(ef), kStepsPerEf * ef);
	if (rank > kLower && rank < kUpper && steps < kStepsPerRank * kUpper)
		steps *= std::pow(kStepsPerRank * kUpper / steps, std::log10(rank / kLower));
	return static_cast<uint32_t>(std::max(steps, kStepsPerRank * rank));
}

} /* namespace */

/* The numbers are fitted. The slack decides on clustered data, the floor on data of few true dimensions, and
 * the ceiling on data without clusters. The suite hnsw_recall checks them. */
EndRule end_rule(uint32_t rank, uint32_t ef) noexcept
{
	constexpr float kSlack = 0.08f, kSlackPerDoubling = 0.05f, kSlackPerHalving = 0.02f, kLeastSlack = 0.04f;
	constexpr uint32_t kLeastMoreNodes = 16;
	const float doublings = std::log2(static_cast<float>(ef) / static_cast<float>(rank));
	return {
		.rank = rank,
		.slack = std::max(kSlack + doublings * (doublings > 0 ? kSlackPerDoubling : kSlackPerHalving), kLeastSlack),
		.least_nodes = ef + kLeastMoreNodes,
		.most_steps = most_steps_for(static_cast<float>(rank), static_cast<float>(ef)),
	};
}

bool Walk::begin(Arena arena, const Graph &graph, const Query *query, NodeMeasure measure,
				 std::span<const uint32_t> hidden)
{
	constexpr uint32_t kUsualSteps = 96;
	*this = {};
	query_ = query;
	measure_ = measure;
	hidden_ = hidden;
	kernels_ = &walk_kernels();
	candidates_.init(arena, graph, kernels_);
	deferred_.init(arena, kUsualSteps);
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
	candidates_.meet(graph, {&record, 1});
	return true;
}

void Walk::enter(const Graph &graph, uint32_t record)
{
	candidates_.meet(graph, {&record, 1});
	candidates_.estimate(graph, query_->weights, kCodesAhead);
	last_ranked_ = steps_;
}

/* Also prefetches the record `next`. */
bool Walk::read(const Graph &graph, uint32_t record, uint32_t next, Reading *reading)
{
	constexpr int kTries = 3;
	Head &shared = graph.head(record), &ahead = graph.head(next);
	int32_t product = 0;
	const auto read_all = [&] {
		prefetch_lines(ahead, sizeof(Head) + kGroupSlots * sizeof(uint32_t));
		reading->head = shared;
		for (uint32_t slot = 0; slot < slots_in(graph, reading->head); slot += kGroupSlots)
			memcpy(reading->targets + slot, Graph::targets(shared) + slot, kGroupSlots * sizeof(uint32_t));
		if (!graph.shape.lean)
			product = kernels_->product(graph.vector(shared), query_->integers, query_->dims, graph.vector(ahead));
	};
	steps_++;
	for (int attempt = 1; !read_record(shared, read_all); attempt++)
		if (attempt == kTries)
			return false;
	if (std::ranges::find(hidden_, reading->head.node) != hidden_.end())
		reading->head.state = NodeState::kFree;
	if (!graph.shape.lean)
		reading->score = query_->score(reading->head, product);
	else if (reading->head.state != NodeState::kFree)
		reading->score =
			measure_.distance(measure_.state, reading->head.node, ahead.node) / query_->to_distance - query_->shift;
	else
		reading->score = kFar;
	return true;
}

/* Expands each node that is the nearest so far, and returns the way down from the last one. */
uint32_t Walk::descend_level(const Graph &graph, uint32_t record, uint32_t level)
{
	float best = kFar, limit = kFar;
	uint32_t down = kNoRecord;
	candidates_.meet(graph, {&record, 1});
	candidates_.dismiss_all();
	for (; record != kNoRecord; record = candidates_.take(limit)) {
		prefetch_record(graph, record);
		Reading reading;
		const Head &head = reading.head;
		if (!read(graph, record, record, &reading) || head.state == NodeState::kFree || head.level != level ||
			!(reading.score < best))
			continue;
		best = reading.score;
		limit = best + code_error(head.norm_squared, Query::spread(head, best)) / 2;
		down = head.down;
		candidates_.meet(graph, {reading.targets, slots_in(graph, head)});
		candidates_.estimate(graph, query_->weights, 0);
	}
	candidates_.dismiss_all();
	return is_record(graph, down) ? down : kNoRecord;
}

WalkEnd Walk::settle(const Graph &graph, const EndRule &rule)
{
	constexpr uint32_t kStepsPerCall = 4096;
	constexpr float kLeastErrors = 6;
	const uint32_t rank = rule_.rank, pause = steps_ + kStepsPerCall;
	rule_ = rule;
	if (rule.rank != rank)
		raise_rank();
	expand_deferred(graph);
	WalkEnd end = walk_on(graph, pause);
	if (end == WalkEnd::kSettled && std::min(expanded_, measured_.size()) < rule.least_nodes) {
		fills_up_ = true;
		expand_deferred(graph);
		end = walk_on(graph, pause);
	}
	if (end != WalkEnd::kSettled)
		return end;
	if (measured_.empty())
		return WalkEnd::kBroken;
	if (expanded_ >= rule.most_steps && (codes_are_blind(graph) || (graph.shape.lean && measures_are_blind())))
		return WalkEnd::kTooCoarse;
	/* A product errs by the query's length, however near the node is. */
	constexpr float kLeastProductErrors = 2;
	if (query_->by_product && spread() < kLeastProductErrors * recent_error_ * std::sqrt(query_->norm_squared))
		return WalkEnd::kTooCoarse;
	return kLeastErrors * recent_error_ < std::sqrt(std::max(spread(), 0.0f)) ? end : WalkEnd::kTooCoarse;
}

/* Whether estimates err by more than the scores of arbitrary nodes differ. That happens if most of the query points in
 * a direction in which the nodes are alike. Among random vectors, the error is at most three quarters of that.
 * By inner product, the nearest nodes may be much longer than the sampled ones. Their scores then differ more too. */
bool Walk::codes_are_blind(const Graph &graph)
{
	constexpr uint64_t kSample = 32;
	constexpr double kMostErrorPerDeviation = 1.5;
	const uint64_t highest = graph.state->highest.load(std::memory_order_acquire);
	double count = 0, sum = 0, squares = 0, norms = 0;
	for (uint64_t i = 1; i <= kSample; i++) {
		const auto record = static_cast<uint32_t>(highest * i / kSample);
		Reading reading;
		const double offset = double{peek(graph, record, &reading)} - best_;
		if (!std::isfinite(offset))
			continue;
		count++;
		sum += offset;
		squares += offset * offset;
		norms += reading.head.norm_squared;
	}
	if (2 * count < kSample)
		return false;
	const double deviation = std::sqrt((squares - sum * sum / count) / (count - 1));
	const float norm = query_->by_product ? std::min(recent_norm_, static_cast<float>(norms / count)) : recent_norm_;
	return code_error(norm, spread()) > kMostErrorPerDeviation * deviation;
}

/* A lean graph's caller measures by codes too, usually of four bits. Their error widens the scores' deviation, and so
 * hides from codes_are_blind(). It shows in how many nodes could be mistaken for the nearest. */
bool Walk::measures_are_blind() const
{
	constexpr uint32_t kBits = 4, kMostPerRank = 8;
	constexpr float kErrors = 2;
	const float error = code_error(recent_norm_, spread()) / distortion(query_->weights.bits) * distortion(kBits);
	const auto is_in_doubt = [&](const Measured &node) { return node.score < nearest_[0] + kErrors * error; };
	return std::ranges::count_if(measured_, is_in_doubt) / kMostPerRank >= rule_.rank;
}

/* The score of a record that is no part of the walk. It is not finite if there is no node. */
float Walk::peek(const Graph &graph, uint32_t record, Reading *reading)
{
	if (!is_record(graph, record))
		return kFar;
	if (!graph.shape.lean)
		return read(graph, record, record, reading) && reading->head.state != NodeState::kFree ? reading->score : kFar;
	Head &shared = graph.head(record);
	if (!read_record(shared, [&] { reading->head = shared; }) || reading->head.state == NodeState::kFree)
		return kFar;
	return measure_.peek(measure_.state, reading->head.node) / query_->to_distance - query_->shift;
}

/* The next record is chosen before the current one is read, so that it is already on its way. */
WalkEnd Walk::walk_on(const Graph &graph, uint32_t pause)
{
	uint32_t current = take_and_fetch(graph);
	while (current != kNoRecord) {
		const bool pauses = steps_ >= pause;
		const uint32_t next = pauses ? kNoRecord : candidates_.take(take_below_);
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
	candidates_.estimate(graph, query_->weights, 0);
	const uint32_t record = candidates_.take(take_below_);
	if (record != kNoRecord)
		prefetch_record(graph, record);
	return record;
}

bool Walk::step(const Graph &graph, uint32_t record, uint32_t next)
{
	Reading reading;
	if (!read(graph, record, next, &reading))
		return false;
	if (reading.head.state == NodeState::kFree || reading.head.level != 0 || !std::isfinite(reading.score))
		return true; /* it was removed, or reused, after the edge to it was read */
	const uint32_t twins = count_twin(reading);
	if (reading.score < expand_below_ && is_needed_twin(twins, rule_.rank)) {
		expanded_ += twins == 0;
		candidates_.meet(graph, {reading.targets, slots_in(graph, reading.head)});
		candidates_.estimate(graph, query_->weights, kCodesAhead);
	} else {
		deferred_.push_back({reading.score, record});
	}
	if (reading.head.state == NodeState::kLive && note(reading, twins) && twins == 0)
		rank_node(reading);
	set_limits();
	return true;
}

/* Returns how many live nodes with the same vector came before. */
uint32_t Walk::count_twin(const Reading &reading)
{
	if (reading.head.state != NodeState::kLive)
		return 0;
	/* A vector has two slots to choose from, so that single nodes do not push a long series out. */
	const auto is_own = [&](const Twins &slot) {
		return slot.score == reading.score && slot.bias == reading.head.bias;
	};
	const uint32_t first = std::bit_cast<uint32_t>(reading.score) % kTwinSlots;
	Twins &one = twins_[first], &other = twins_[(first + 1) % kTwinSlots];
	Twins &twins = is_own(one) || (!is_own(other) && one.met <= other.met) ? one : other;
	if (!is_own(twins))
		twins = {reading.score, reading.head.bias, 0};
	return twins.met++;
}

bool Walk::note(const Reading &reading, uint32_t twins)
{
	const Head &head = reading.head;
	const Bounds bounds = query_->likely_bounds(head, reading.score);
	if (!(bounds.least <= bounds.most))
		return false; /* only a damaged record has none */
	measured_.push_back({reading.score, bounds, head.node, head.row, head.row_count, twins});
	return true;
}

void Walk::rank_node(const Reading &reading)
{
	const Head &head = reading.head;
	if (reading.score < best_) {
		best_ = reading.score;
		last_nearer_ = expanded_;
	}
	if (!keep_score(reading.score))
		return;
	last_ranked_ = steps_;
	constexpr uint32_t kRemembered = 4;
	const float weight = 1.0f / static_cast<float>(std::min(measured_.size(), kRemembered));
	recent_spread_ += (Query::spread(head, reading.score) - recent_spread_) * weight;
	recent_norm_ += (head.norm_squared - recent_norm_) * weight;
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

void Walk::raise_rank()
{
	last_ranked_ = steps_;
	nearest_.clear();
	for (const Measured &node : measured_)
		keep_score(node.score);
}

/* Any mixture of old and new edges will do, so a change of a record does not matter. */
void Walk::expand_deferred(const Graph &graph)
{
	set_limits();
	uint32_t kept = 0;
	for (const Deferred node : deferred_) {
		Head &head = graph.head(node.record);
		if (node.score < expand_below_)
			candidates_.meet(graph, {Graph::targets(head), slots_in(graph, head)});
		else
			deferred_[kept++] = node;
	}
	expanded_ += deferred_.size() - kept;
	deferred_.resize(kept);
	set_limits();
}

/* The standard deviation of an estimate. Only the part of the query across the node's vector errs. */
float Walk::code_error(float norm_squared, float spread) const
{
	const float across = std::min(std::max(spread, 0.0f), query_->norm_squared);
	return 2 * distortion(query_->weights.bits) * std::sqrt(norm_squared / static_cast<float>(query_->dims)) *
		   std::sqrt(across);
}

float Walk::spread() const
{
	return query_->by_product ? recent_spread_ : nearest_[0];
}

/* In a tight cluster the codes err by more than the slack. More nodes are measured there, but no more expanded.
 * That goes on beyond the ceiling, for as long as it finds some of the nearest. */
void Walk::set_limits()
{
	constexpr float kMarginsToExpand = 2.5f, kErrors = 1.5f, kErrorsPerSlack = 6;
	if (nearest_.size() < rule_.rank || (fills_up_ && std::min(expanded_, measured_.size()) < rule_.least_nodes)) {
		expand_below_ = take_below_ = at_ceiling() ? -kFar : kFar;
		return;
	}
	const float margin = at_ceiling() ? 0 : rule_.slack * spread();
	const float error = (kErrors + kErrorsPerSlack * rule_.slack) * code_error(recent_norm_, spread());
	expand_below_ = nearest_[0] + kMarginsToExpand * margin;
	take_below_ = nearest_[0] + std::max(margin, error) + std::min(margin, error) / 4;
	if (at_ceiling() && (steps_ - last_ranked_) / 2 >= rule_.most_steps)
		take_below_ = -kFar;
}

bool Walk::at_ceiling() const
{
	/* Among deleted nodes a walk may never measure `rank` live ones. */
	constexpr uint32_t kApproach = 16, kMoreAmongDeleted = 8;
	if (nearest_.size() < rule_.rank)
		return expanded_ / kMoreAmongDeleted >= rule_.most_steps;
	return expanded_ >= rule_.most_steps && expanded_ >= last_nearer_ + kApproach;
}

} /* namespace vecext::packed */
