/*
 * writer.h: makes a packed graph (graph.h) follow the graph that it mirrors.
 *
 * There is one writer at a time. It keeps its state in the graph, so another one can take over
 * between any two calls. All nodes that a record leads to must be added before it is linked.
 */
#pragma once

#include "vecext/hnsw/distance.h"
#include "vecext/packed/graph.h"

namespace vecext::packed {

/* Copies a node's state and rows to its record, if it has one. Needs no memory and cannot fail. */
void set_rows(const Graph &graph, uint32_t node, const hnsw::NodeHeader &header) noexcept;

/* Fills the numbers of a Head, the projection and the int8 vector. Both arrays have space.padded elements. */
Head round_vector(const hnsw::CodeSpace &space, const hnsw::Value &value, float *floats, int8_t *integers) noexcept;

class Writer {
public:
	/* `space` must outlive the writer. */
	void init(Arena arena, const Graph &graph, const hnsw::CodeSpace *space);

	/* The record that add() would use. It is shape.records if the graph is full. */
	uint32_t next_record() const noexcept;

	/* Gives a record without edges to a node that has none. Requires room, and node < shape.nodes.
	 * `error` bounds the Euclidean distance of its rows' vectors from `value`. */
	void add(uint32_t node, const hnsw::NodeHeader &header, const hnsw::Value &value, float error = 0) noexcept;

	/* Takes a node's record away, if it has one. The record is not used again before reuse_removed(). */
	void remove(uint32_t node) noexcept;

	/* Call this when every node that led to a removed one has been linked again. Until then, a
	 * reused number would make an old edge look current. */
	void reuse_removed() noexcept;

	/* Makes the edges of a node's record those of `source`, slot by slot.
	 * An edge to a node without a record frees its slot. With kKeep the slot stays as it is, for a source that
	 * may be ahead of the graph: the old edge may be the only way until that node comes. */
	enum class Unknown { kFree, kKeep };
	void link(uint32_t node, hnsw::ConstNodeRecord source, Unknown unknown = Unknown::kFree) noexcept;

	/* How a node's record differs from its source, or null. For checks; it changes nothing. */
	const char *difference(uint32_t node, hnsw::ConstNodeRecord source, const hnsw::Value &value) noexcept;

private:
	/* Codes the vector in integers_. Leaves the levels in levels_. */
	Code encode(const Head &head) noexcept;
	void count_length(const Head &head, int records) noexcept; /* 1 or -1 */
	bool has_vector(uint32_t record, const hnsw::Value &value) noexcept;
	uint32_t target_of(hnsw::ConstNodeRecord source, uint32_t slot) const noexcept;

	Graph graph_{};
	const hnsw::CodeSpace *space_ = nullptr;
	float centre_squared_ = 0;
	float *floats_ = nullptr;
	int8_t *integers_ = nullptr;
	uint8_t *levels_ = nullptr;
};

} /* namespace vecext::packed */
