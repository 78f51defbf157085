/*
 * neighbour_plan.h: chooses the neighbours of many rows that are about to join a graph, by matrix products.
 *
 * Rows are numbered from 0: first the graph's nodes, then the new rows in the order of their insertion.
 * No two rows should be equal.
 * Functions return kOutOfMemory or kCancelled; after that, only destroy the object. One thread calls.
 */
#pragma once

#include <memory>
#include <span>

#include "vecext/hnsw/distance.h"
#include "vecext/interrupts.h"
#include "vecext/status.h"

namespace vecext::batch {

struct PlanOptions {
	const hnsw::CodeSpace *space; /* it must outlive the plan */
	uint32_t ef_construction;
	uint32_t edges; /* that a row chooses at most */
	int threads;
	size_t memory_limit; /* bytes */

	/* How many rows fit into the limit. */
	uint32_t most_rows() const noexcept;
};

class NeighbourPlan {
public:
	NeighbourPlan() noexcept;
	~NeighbourPlan();

	Status init(const PlanOptions &options, uint32_t rows) noexcept;
	void set_row(uint32_t row, const hnsw::Value &value) noexcept;

	/* Once all rows are set. */
	Status choose(uint32_t first_new, const Interrupts &interrupts) noexcept;

	/* The earlier rows that a new row chose. Empty if rounding hides what is near it. Such a row needs a search, and
	 * no other row chooses it. */
	std::span<const uint32_t> chosen(uint32_t row) const noexcept;

	/* Chooses a list anew. Writes at most `limit` of the rows to its front, the nearest first, and returns their
	 * number, or 0 without memory. */
	size_t select(uint32_t row, std::span<uint32_t> list, size_t limit) noexcept;

private:
	struct State;
	std::unique_ptr<State> state_;
};

} /* namespace vecext::batch */
