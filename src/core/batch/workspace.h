/*
 * workspace.h: hands out the large arrays of a batch build from one block, which may be a mapped file.
 *
 * It is a stack. A copy goes on from the same place, so what is taken from a copy is free again afterwards.
 */
#pragma once

#include <atomic>
#include <new>
#include <span>

#include "core/hnsw/mapped_bytes.h"

namespace vecext::batch {

class Workspace {
public:
	/* Nothing can be taken from this one. */
	Workspace() = default;
	/* `waits_for_disk` says when the kernel's cache has proved too small. Both must outlive all copies. */
	explicit Workspace(const hnsw::MappedBytes &block, const std::atomic<bool> *waits_for_disk = nullptr)
		: block_(&block), waits_for_disk_(block.in_file() ? waits_for_disk : nullptr)
	{
	}

	/* Its contents are undefined. Throws std::bad_alloc. */
	template <class T> std::span<T> take(size_t count)
	{
		constexpr size_t kAlignment = 64;
		const size_t begin = (used_ + kAlignment - 1) / kAlignment * kAlignment;
		used_ = begin + count * sizeof(T);
		if (used_ > block_->usable())
			throw std::bad_alloc();
		return {reinterpret_cast<T *>(block_->data() + begin), count};
	}

	bool reads_ahead() const { return waits_for_disk_ != nullptr && waits_for_disk_->load(std::memory_order_relaxed); }

	/* Any thread may call it. */
	void read_ahead(const void *from, size_t bytes) const
	{
		if (reads_ahead() && bytes > 0)
			block_->read_ahead(static_cast<const uint8_t *>(from) - block_->data(), bytes);
	}

private:
	const hnsw::MappedBytes *block_ = nullptr;
	const std::atomic<bool> *waits_for_disk_ = nullptr;
	size_t used_ = 0;
};

} /* namespace vecext::batch */
