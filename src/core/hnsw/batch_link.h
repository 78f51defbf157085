/*
 * batch_link.h: gives the records of an empty graph their edges, without searching (../batch/README.md).
 */
#pragma once

#include <vector>

#include "core/hnsw/build_state.h"
#include "core/team.h"

namespace vecext::hnsw {

/* The size of GraphState::workspace for so many nodes, and the memory that the threads can use besides. */
size_t batch_workspace_bytes(const BuildOptions &options, const NodeLayout &layout, size_t nodes) noexcept;
size_t batch_thread_bytes(const BuildOptions &options, const NodeLayout &layout, size_t nodes) noexcept;

struct UnlinkedNode {
	uint32_t id;
	uint32_t near; /* for Linker::link() */
};

/* Links all nodes but twins and blurred ones, and returns those for a Linker. The centre must be fixed.
 * `progress` counts rows. Throws std::bad_alloc and Team::Cancelled. */
std::vector<UnlinkedNode> link_by_batches(GraphState &state, Team &team, size_t thread_bytes,
										  std::atomic<uint64_t> &progress);

} /* namespace vecext::hnsw */
