/*
 * mirror.h: a small graph with exact neighbours and its packed graph, for tests and the fuzzer.
 *
 * Node i has the row i + 1. Each node leads to its nearest others and to the next node, so all can be reached.
 */
#pragma once

#include <algorithm>
#include <numeric>
#include <random>
#include <vector>

#include "vecext/packed/walk.h"
#include "vecext/packed/writer.h"

namespace vecext::packed {

class Mirror {
public:
	Mirror(Metric metric, uint32_t dims, uint32_t count, uint32_t degree, uint32_t seed, bool lean = false)
		: layout(hnsw::make_node_layout(metric, ElementType::kFloat32, dims, 0, degree, 0)), random(seed)
	{
		for (uint32_t node = 0; node < count; node++)
			vectors.push_back(draw());
		const std::vector<float> centre(dims, metric == Metric::kCosine ? 0.01f : 0.3f);
		space.init(memory.arena(), metric, ElementType::kFloat32, dims, 1, seed, centre.data());
		distance.init(metric, ElementType::kFloat32, dims, kernels());
		const Shape shape = {space.padded, (degree + kGroupSlots - 1) / kGroupSlots, count + 9, count, lean};
		lines.resize(shape.bytes_for(shape.records) / sizeof(Head) + 1);
		graph = Graph::view(shape, &state, reinterpret_cast<std::byte *>(lines.data()));
		writer.init(memory.arena(), graph, &space);
		records.assign(count, std::vector<uint8_t>(layout.record_bytes));
		for (uint32_t node = 0; node < count; node++) {
			choose_edges(node);
			writer.add(node, source(node).header(), value(vectors[node]));
		}
		for (uint32_t node = 0; node < count; node++)
			writer.link(node, source(node));
		state.entry = graph.record_of(0);
	}

	static RowId row(uint32_t node)
	{
		return {0, static_cast<uint16_t>(node / 7), static_cast<uint16_t>(node % 7 + 1)};
	}

	/* Few dimensions have most of the variance, as in embeddings. */
	std::vector<float> draw()
	{
		std::vector<float> vector(layout.dims);
		for (size_t d = 0; d < vector.size(); d++)
			vector[d] = 0.3f + std::normal_distribution<float>()(random) * (d < 12 ? 1 : 0.05f);
		return vector;
	}
	hnsw::Value value(const std::vector<float> &vector) const
	{
		return {vector.data(), hnsw::value_norm(kernels(), ElementType::kFloat32, layout.dims, vector.data())};
	}
	float exact(const std::vector<float> &query, uint32_t node) const
	{
		return distance(value(query), value(vectors[node]));
	}
	/* All nodes, the nearest first. */
	std::vector<uint32_t> order(const std::vector<float> &query) const
	{
		std::vector<float> distances(vectors.size());
		std::vector<uint32_t> nodes(vectors.size());
		std::iota(nodes.begin(), nodes.end(), 0);
		for (const uint32_t node : nodes)
			distances[node] = exact(query, node);
		std::sort(nodes.begin(), nodes.end(), [&](uint32_t a, uint32_t b) { return distances[a] < distances[b]; });
		return nodes;
	}
	hnsw::NodeRecord record(uint32_t node) { return {records[node].data(), &layout}; }
	hnsw::ConstNodeRecord source(uint32_t node) const { return {records[node].data(), &layout}; }

	bool prepare(Arena arena, const std::vector<float> &vector, Query *query) const
	{
		float *projection = arena.allocate<float>(space.padded);
		space.project(value(vector), projection);
		return query->prepare(arena, graph, space, value(vector), projection);
	}

	hnsw::NodeLayout layout;
	std::mt19937 random;
	MallocArena memory;
	hnsw::CodeSpace space{};
	hnsw::GraphDistance distance;
	std::vector<std::vector<float>> vectors;
	std::vector<std::vector<uint8_t>> records;
	std::vector<Head> lines; /* the graph's memory */
	State state{};
	Graph graph{};
	Writer writer;

private:
	void choose_edges(uint32_t node)
	{
		hnsw::NodeHeader &header = record(node).header();
		header.state = NodeState::kLive;
		header.row_count = 1;
		header.rows[0] = row(node);
		const auto next = static_cast<uint32_t>((node + 1) % vectors.size());
		record(node).ids()[header.slots_used++] = next;
		for (const uint32_t other : order(vectors[node]))
			if (other != node && other != next && header.slots_used < layout.slots)
				record(node).ids()[header.slots_used++] = other;
	}
};

/* Settles a walk through its pauses. */
inline WalkEnd settle_fully(Walk &walk, const Graph &graph, const EndRule &rule)
{
	WalkEnd end = WalkEnd::kPaused;
	while (end == WalkEnd::kPaused)
		end = walk.settle(graph, rule);
	return end;
}

} /* namespace vecext::packed */
