/* build_state.cpp: record arrays, their locks and their size. */
#include "core/hnsw/build_state.h"

#include <sched.h>

#include <algorithm>

namespace vecext::hnsw {

namespace {

/* What one prefetch of a record asks for: enough that the hardware follows. */
constexpr size_t kPrefetchBytes = 1024;

/* Smaller arrays stay in memory whatever the limit. */
constexpr size_t kFewestToMove = size_t{256} << 10;

void pause_cpu()
{
#if defined(__x86_64__)
	__builtin_ia32_pause();
#elif defined(__aarch64__)
	__asm__ volatile("yield");
#endif
}

} /* namespace */

/* Holders work for a microsecond at most; one that lost its CPU, or waits for a part of a
 * file, gets on sooner when we give ours up. */
void RecordLock::wait() noexcept
{
	do {
		for (int spins = 0; word_.load(std::memory_order_relaxed) != 0; spins++) {
			if (spins < 1000)
				pause_cpu();
			else
				sched_yield();
		}
	} while (word_.exchange(1, std::memory_order_acquire) != 0);
}

bool Level::append() noexcept
{
	if (!records.grow_to((size_t{count} + 1) * stride))
		return false;
	count++;
	return true;
}

void GraphState::read_value_ahead(uint32_t id) const
{
	levels[0].records.read_ahead(id * levels[0].stride, levels[0].stride);
	if (has_dense_values_apart())
		values.read_ahead(id * value_stride(), value_stride());
}

void GraphState::announce_value(int level, uint32_t id) const
{
	if (level == 0 && reads_ahead()) {
		read_value_ahead(id);
		return;
	}
	const NodeRecord record = levels[level].record(id);
	__builtin_prefetch(record.bytes);
	for (size_t offset = 0; offset < std::min<size_t>(record.layout->value_bytes, kPrefetchBytes); offset += 64)
		__builtin_prefetch(record.value() + offset);
}

size_t GraphState::memory_used() const noexcept
{
	size_t bytes = size_t{levels[0].count} * kBytesPerNode;
	if (!values.in_file())
		bytes += values_used;
	if (!workspace.in_file())
		bytes += workspace_used;
	for (const Level &level : levels)
		if (!level.records.in_file())
			bytes += size_t{level.count} * level.stride;
	return bytes;
}

MappedBytes *GraphState::largest_in_memory() noexcept
{
	MappedBytes *largest = nullptr;
	size_t most = kFewestToMove;
	auto see = [&](MappedBytes &bytes) {
		if (bytes.in_file() || bytes.usable() < most)
			return;
		largest = &bytes;
		most = bytes.usable();
	};
	see(values);
	see(workspace);
	for (Level &level : levels)
		see(level.records);
	return largest;
}

LevelGraph::LevelGraph(const GraphState &state, int level)
	: state_(state), level_(&state.levels[level]), prefetch_bytes_(std::min(level_->stride, kPrefetchBytes)),
	  reads_ahead_(state.reads_ahead() && level_->records.in_file())
{
}

} /* namespace vecext::hnsw */
