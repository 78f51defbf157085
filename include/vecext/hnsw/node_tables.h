/*
 * node_tables.h: hash tables of the nodes that a search has met (search.h).
 *
 * They use open addressing with linear probing. A slot is in use if it has the table's
 * generation, so reset() costs nothing. Memory only grows.
 */
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <limits>

#include "vecext/arena.h"

namespace vecext::hnsw {

/* The memory of a table. A Slot has id() and generation(); zero bytes are generation 0. */
template <class Slot> class NodeSlots {
public:
	void reset()
	{
		count_ = 0;
		if (++generation_ == 0)
			wipe();
	}
	uint32_t size() const { return count_; }

protected:
	void init_slots(Arena arena, uint32_t least)
	{
		arena_ = arena;
		count_ = 0;
		allocate(std::bit_ceil(least));
	}
	uint32_t first_probe(uint32_t id) const
	{
		const uint32_t hash = id * 0x9e3779b1u;
		return (hash ^ hash >> 15) & mask_;
	}
	uint32_t next_probe(uint32_t i) const { return (i + 1) & mask_; }
	bool in_use(const Slot &slot) const { return slot.generation() == generation_; }
	/* Grows the table once so many eighths of it are in use. */
	void make_room(uint32_t eighths)
	{
		if (count_ >= (mask_ + 1) / 8 * eighths)
			grow();
	}

	Slot *slots_ = nullptr;
	uint32_t count_ = 0;
	uint32_t generation_ = 0;

private:
	void wipe()
	{
		memset(slots_, 0, sizeof(Slot) * (mask_ + 1));
		generation_ = 1;
	}
	void allocate(uint32_t size)
	{
		slots_ = arena_.allocate<Slot>(size);
		mask_ = size - 1;
		wipe();
	}
	void grow()
	{
		Slot *old = slots_;
		const uint32_t old_size = mask_ + 1, generation = generation_;
		allocate(old_size * 2);
		generation_ = generation;
		for (uint32_t i = 0; i < old_size; i++) {
			if (!in_use(old[i]))
				continue;
			uint32_t at = first_probe(old[i].id());
			while (in_use(slots_[at]))
				at = next_probe(at);
			slots_[at] = old[i];
		}
		arena_.release(old);
	}

	uint32_t mask_ = 0;
	Arena arena_{};
};

/* One word, so that one comparison finds a node. */
struct VisitedSlot {
	uint64_t key;

	uint32_t id() const { return static_cast<uint32_t>(key); }
	uint32_t generation() const { return static_cast<uint32_t>(key >> 32); }
};

class VisitedSet : public NodeSlots<VisitedSlot> {
public:
	void init(Arena arena, uint32_t expected) { init_slots(arena, std::max(expected * 2, 1024u)); }
	/* False when the id was in the set. */
	bool insert(uint32_t id)
	{
		make_room(6);
		const uint64_t key = key_of(id);
		uint32_t i = first_probe(id);
		for (; in_use(slots_[i]); i = next_probe(i))
			if (slots_[i].key == key)
				return false;
		slots_[i].key = key;
		count_++;
		return true;
	}
	bool contains(uint32_t id) const
	{
		const uint64_t key = key_of(id);
		for (uint32_t i = first_probe(id);; i = next_probe(i)) {
			if (slots_[i].key == key)
				return true;
			if (!in_use(slots_[i]))
				return false;
		}
	}

private:
	uint64_t key_of(uint32_t id) const { return uint64_t{generation_} << 32 | id; }
};

struct EstimateSlot {
	uint32_t written_in;
	uint32_t node;
	float estimate;

	uint32_t id() const { return node; }
	uint32_t generation() const { return written_in; }
};

/* What a coded search knows of the nodes it met: the last estimate of each, or
 * that it was expanded. */
class EstimateTable : public NodeSlots<EstimateSlot> {
public:
	static constexpr float kExpanded = -std::numeric_limits<float>::infinity();

	void init(Arena arena, uint32_t expected) { init_slots(arena, std::max(expected * 2, 256u)); }
	/* The estimate of a node, null when it was not met. Valid until set(). */
	float *find(uint32_t id) const
	{
		EstimateSlot *slot = place(id);
		return in_use(*slot) ? &slot->estimate : nullptr;
	}
	void set(uint32_t id, float estimate)
	{
		bool known;
		*at(id, &known) = estimate;
	}
	/* The same as find(), but puts in a node that was not met, for the caller to set its
	 * estimate. Valid until the next one. */
	float *at(uint32_t id, bool *known)
	{
		make_room(5);
		EstimateSlot *slot = place(id);
		*known = in_use(*slot);
		count_ += !*known;
		slot->written_in = generation_;
		slot->node = id;
		return &slot->estimate;
	}

private:
	/* Where the node stands or would have to. */
	EstimateSlot *place(uint32_t id) const
	{
		uint32_t i = first_probe(id);
		while (in_use(slots_[i]) && slots_[i].node != id)
			i = next_probe(i);
		return &slots_[i];
	}
};

} /* namespace vecext::hnsw */
