/* query.cpp: see vecext/packed/query.h. */
#include "vecext/packed/query.h"

#include <limits>
#include <numeric>

#include "core/packed/rounding.h"

namespace vecext::packed {

namespace {

/* Keeps every sum of a search finite. */
constexpr float kLongestSquared = 1e36f;

/* What float arithmetic may lose, here and in an exact distance, relative to the squared lengths. */
constexpr float kArithmeticLoss = 4e-5f;

/* The order by inner product does not depend on the query's length, but estimates err least when the
 * query lies among the vectors. Returns the projection of the scaled query, or null. */
const float *scale_for_product(Arena arena, const Graph &graph, const hnsw::CodeSpace &space, const hnsw::Value &value,
							   const float *projection, Query *query)
{
	constexpr float kNearlyEqual = 0.1f;
	const Kernels &with = kernels();
	float *scaled = arena.allocate<float>(space.padded);
	if (space.element == ElementType::kFloat16)
		with.f16_to_f32(static_cast<const uint16_t *>(value.data), scaled, space.dims);
	else
		std::copy_n(static_cast<const float *>(value.data), space.dims, scaled);
	float factor = graph.state->typical_length.load(std::memory_order_relaxed) /
				   std::sqrt(with.norm_squared_f32(scaled, space.dims));
	if (!std::isnormal(factor))
		return nullptr;
	if (std::fabs(factor - 1) < kNearlyEqual)
		factor = 1;
	query->to_distance = 0.5f / factor;
	query->shift = -2 * factor * with.inner_product_f32(scaled, space.centre, space.dims);
	query->magnitude = 2 * with.norm_squared_f32(space.centre, space.dims);
	if (factor == 1)
		return projection;
	for (uint32_t d = 0; d < space.dims; d++)
		scaled[d] = scaled[d] * factor - space.centre[d];
	space.rotation.apply(scaled, scaled);
	return scaled;
}

CodeWeights weigh_for_codes(Arena arena, const Shape &shape, const float *projection, float norm_squared)
{
	const uint32_t bits = shape.code_bits(), fields = 8 / bits;
	const size_t bytes = shape.code_bytes(), level_bytes = bytes - sizeof(Code);
	auto *rounded = arena.allocate<int8_t>(fields * bytes);
	const float unit = round_to_integers(projection, shape.dims, INT8_MAX, rounded).unit;
	std::fill(rounded + shape.dims, rounded + fields * bytes, 0);
	auto *elements = arena.allocate<int8_t>(fields * bytes + kCacheLine);
	elements += -reinterpret_cast<uintptr_t>(elements) % kCacheLine;
	for (size_t field = 0; field < fields; field++) {
		const int8_t *from = rounded + field * level_bytes;
		int8_t *to = elements + field * kCacheLine;
		std::copy_n(from, kCacheLine - sizeof(Code), std::fill_n(to, sizeof(Code), 0));
		for (size_t line = kCacheLine; line < bytes; line += kCacheLine)
			std::copy_n(from + line - sizeof(Code), kCacheLine, to + line * fields);
	}
	const int32_t offset = ((1 << bits) - 1) * std::accumulate(rounded, rounded + shape.dims, 0);
	return {bits, static_cast<uint32_t>(bytes), elements, offset, unit, norm_squared};
}

/* `share` is how much of the rounding errors' length points along the query: 1 at most. */
Bounds bounds_for(const Query &query, const Head &head, float score, float share)
{
	const float error = head.error + query.error;
	const float lever = query.by_product ? std::sqrt(std::max(query.norm_squared, head.norm_squared))
										 : std::sqrt(std::max(score, 0.0f));
	/* The source was not rotated before it was rounded, and its error changes the product with the centre too. */
	const float source_lever = lever + error + head.source_error + (query.by_product ? std::sqrt(query.magnitude) : 0);
	const float margin = 2 * (share * lever + error) * error + 3 * source_lever * head.source_error +
						 kArithmeticLoss * (query.norm_squared + head.norm_squared + query.magnitude);
	return {(score + query.shift - margin) * query.to_distance, (score + query.shift + margin) * query.to_distance};
}

uint32_t find_row(const Graph &graph, uint32_t hash)
{
	/* A row that is not found is only measured in another way. */
	constexpr int kMostProbes = 64;
	size_t slot = graph.home_slot(hash);
	for (int probe = 0; probe < kMostProbes; probe++, slot = graph.next_slot(slot)) {
		const uint64_t entry = std::atomic_ref<uint64_t>(graph.row_table()[slot]).load(std::memory_order_relaxed);
		const auto record = static_cast<uint32_t>(entry);
		if (entry == 0 || entry >> 32 == hash)
			return record < graph.shape.records ? record : kNoRecord;
	}
	return kNoRecord;
}

constexpr RowBound kUnknownRow = {-std::numeric_limits<float>::infinity(), hnsw::kNoNode};

/* False if the record changed meanwhile. The vector of `next` is prefetched. */
bool bound_record(const Graph &graph, const Query &query, uint32_t record, uint32_t next, Head *head, float *least)
{
	Head &shared = graph.head(record), &ahead = graph.head(next);
	int32_t product = 0;
	const auto read = [&] {
		*head = shared;
		if (!graph.shape.lean)
			product = walk_kernels().product(graph.vector(shared), query.integers, query.dims, graph.vector(ahead));
	};
	if (!read_record(shared, read))
		return false;
	const Bounds bounds = query.certain_bounds(*head, query.score(*head, product));
	*least = query.negates_bounds ? -bounds.most : bounds.least;
	return true;
}

RowBound bound_row(const Graph &graph, const Query &query, const RowId &row, uint32_t record, uint32_t next)
{
	Head head;
	float least = 0;
	if (record == kNoRecord || !bound_record(graph, query, record, next, &head, &least) ||
		head.state != NodeState::kLive || head.row_count == 0 || !(head.row == row))
		return kUnknownRow;
	if (graph.shape.lean)
		return {kUnknownRow.least, head.node};
	return std::isfinite(least) ? RowBound{least, head.node} : kUnknownRow;
}

} /* namespace */

bool Query::prepare(Arena arena, const Graph &graph, const hnsw::CodeSpace &space, const hnsw::Value &value,
					const float *projection)
{
	dims = space.padded;
	by_product = space.metric == Metric::kInnerProduct;
	negates_bounds = false;
	to_distance = 1;
	shift = 0;
	magnitude = space.metric == Metric::kCosine ? 0.5f : 0;
	if (by_product)
		projection = scale_for_product(arena, graph, space, value, projection, this);
	if (projection == nullptr || !(kernels().norm_squared_f32(projection, dims) < kLongestSquared))
		return false;
	integers = arena.allocate<int16_t>(dims);
	const Rounded rounded = round_to_integers(projection, dims, kQueryTop, integers);
	unit = rounded.unit;
	norm_squared = rounded.norm_squared;
	error = rounded.error;
	if (by_product)
		shift -= norm_squared;
	weights = weigh_for_codes(arena, graph.shape, projection, norm_squared);
	return std::isfinite(shift) && std::isfinite(to_distance);
}

Bounds Query::certain_bounds(const Head &head, float score) const noexcept
{
	return bounds_for(*this, head, score, 1);
}

Bounds Query::likely_bounds(const Head &head, float score) const noexcept
{
	constexpr float kDeviations = 4;
	return bounds_for(*this, head, score, kDeviations / std::sqrt(static_cast<float>(dims)));
}

/* Four passes over each chunk, so that the waits for table and records overlap. */
void bound_rows(const Graph &graph, const Query &query, std::span<const RowId> rows, RowBound *bounds) noexcept
{
	constexpr size_t kChunk = 64, kAhead = 4;
	for (size_t first = 0; first < rows.size(); first += kChunk) {
		const size_t count = std::min(kChunk, rows.size() - first);
		uint32_t hashes[kChunk], records[kChunk];
		for (size_t i = 0; i < count; i++) {
			hashes[i] = Graph::hash(rows[first + i]);
			__builtin_prefetch(&graph.row_table()[graph.home_slot(hashes[i])]);
		}
		for (size_t i = 0; i < count; i++)
			records[i] = find_row(graph, hashes[i]);
		for (size_t i = 0; i < count; i++)
			__builtin_prefetch(&graph.head(records[i]), 0, kIntoSecondCache);
		for (size_t i = 0; i < count; i++)
			bounds[first + i] =
				bound_row(graph, query, rows[first + i], records[i], records[std::min(i + kAhead, count - 1)]);
	}
}

bool bound_records(const Graph &graph, const Query &query, uint32_t first, std::span<RowBound> bounds) noexcept
{
	constexpr uint32_t kAhead = 4, kMostTries = 1000;
	if (first + bounds.size() > graph.shape.records)
		return false;
	const auto end = static_cast<uint32_t>(first + bounds.size());
	for (uint32_t record = first; record < end; record++) {
		__builtin_prefetch(&graph.head(std::min(record + 4 * kAhead, end - 1)));
		Head head;
		float least = 0;
		for (uint32_t tries = 0;
			 !bound_record(graph, query, record, std::min(record + kAhead, end - 1), &head, &least);)
			if (++tries == kMostTries)
				return false;
		const bool is_node = head.state == NodeState::kLive && head.level == 0;
		bounds[record - first] = {std::isfinite(least) ? least : kUnknownRow.least,
								  is_node ? head.node : hnsw::kNoNode};
	}
	return true;
}

} /* namespace vecext::packed */
