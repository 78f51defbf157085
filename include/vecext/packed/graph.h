/*
 * graph.h: a packed graph: an HNSW graph laid out for searching alone.
 *
 * It mirrors the records of another graph, which names them by node ids. Here they have
 * record numbers from 1 on. The graph lies in one block of memory that the caller owns. It
 * holds no pointers, so processes can share it, and zero bytes are an empty graph.
 *
 * A record, for d padded dimensions:
 *
 *   bytes              content
 *   64, 128, ...       Code, and its levels
 *   64                 Head
 *   128, 256, ...      the records that it leads to, 32 to a group; kNoRecord in a free slot
 *   d, or 0 if lean    the vector, centred and rotated (CodeSpace), as int8
 *
 * The code has a level of 1, 2 or 4 bits for each element of that vector (RaBitQ: Gao & Long,
 * SIGMOD 2024). With n bytes of levels, element e has field e / n of byte e % n, counted from
 * the lowest bits. So one shift and one mask unpack a whole register.
 *
 * One writer (writer.h) and any number of readers may work at once:
 *   1. Head::sequence is odd while a record changes. A reader uses what it has read only if
 *      the number was even and has stayed the same. Codes are exempt: a torn one only misleads a step.
 *   2. Readers write nothing, and check every record number against the capacity.
 *   3. The memory behind State may turn into zeros at any time. Results are then useless,
 *      but neither a reader nor the writer leaves the block or loops for ever.
 */
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>

#include "vecext/hnsw/node_layout.h"

namespace vecext::packed {

using hnsw::NodeState;
using hnsw::RowId;

inline constexpr uint32_t kNoRecord = 0;
inline constexpr uint32_t kGroupSlots = 32, kMostSlots = 224;
/* Beyond this the kernels' sums would overflow. */
inline constexpr uint32_t kMostDims = 4096;
inline constexpr size_t kCacheLine = 64;

struct alignas(kCacheLine) Head {
	uint32_t sequence;
	float unit;         /* what 1 in the int8 vector is worth */
	float norm_squared; /* of the int8 vector */
	float bias;         /* the node's own term of a score (query.h) */
	float error;        /* length of the difference that rounding made */
	float source_error; /* how far the rows' vectors may lie from the one that was rounded here */
	uint32_t node;
	uint32_t down; /* the same node's record one level below */
	NodeState state;
	uint8_t level;
	uint8_t slots_used; /* those beyond are free */
	uint8_t row_count;
	RowId row; /* the node's newest row */
	uint8_t linked;
};
static_assert(sizeof(Head) == kCacheLine);

/* A node's estimated score is |q|^2 + bias + scale * <2 * levels - the top level, q>. */
struct Code {
	float bias; /* as in Head */
	float scale;
};

/* Fixed for the life of a graph. */
struct Shape {
	uint32_t dims;    /* padded: a multiple of 64, at most kMostDims */
	uint32_t groups;  /* of each record */
	uint32_t records; /* record numbers lie below this */
	uint32_t nodes;   /* node ids lie below this */
	bool lean;        /* records have no vectors, so a walk's caller measures the nodes */

	/* An estimate's error falls with the root of the dimensions, so fewer dimensions get more bits. */
	uint32_t code_bits() const { return dims <= 192 ? 4 : dims <= 448 ? 2 : 1; }
	size_t code_bytes() const
	{
		return (sizeof(Code) + dims / 8 * size_t{code_bits()} + kCacheLine - 1) / kCacheLine * kCacheLine;
	}
	uint32_t slots() const { return groups * kGroupSlots; }
	size_t record_bytes() const { return code_bytes() + sizeof(Head) + slots() * sizeof(uint32_t) + (lean ? 0 : dims); }
	/* The row table is at most two thirds full. */
	size_t row_slots() const { return size_t{records} + records / 2 + 1; }
	/* Of the tables that precede the records. */
	size_t table_bytes() const
	{
		const size_t bytes = row_slots() * sizeof(uint64_t) + (size_t{nodes} + records) * sizeof(uint32_t);
		return (bytes + kCacheLine - 1) / kCacheLine * kCacheLine;
	}
	/* Records are handed out in order, so only this much of the block is touched for `count` of them. */
	size_t bytes_for(uint32_t count) const { return table_bytes() + count * record_bytes(); }
};

/* Readers use the atomic members. The rest is the writer's. */
struct State {
	std::atomic<uint32_t> entry;       /* the record where searches begin */
	std::atomic<float> typical_length; /* of the present vectors, for inner products */
	std::atomic<uint32_t> removals;    /* counts removed records */
	std::atomic<uint32_t> highest;     /* record number handed out so far */
	uint32_t free;                     /* records that may be used again */
	uint32_t retired;                  /* removed records that edges may still name */
	uint64_t counted;                  /* records in length_sum */
	double length_sum;
};

/* A view; copy it freely. `memory` is aligned to kCacheLine and has shape.bytes_for(shape.records) bytes. */
struct Graph {
	Shape shape;
	State *state;
	std::byte *memory;
	std::byte *codes, *heads; /* of record 0 */
	size_t stride;

	static Graph view(const Shape &shape, State *state, std::byte *memory)
	{
		std::byte *first = memory + shape.table_bytes();
		return {shape, state, memory, first, first + shape.code_bytes(), shape.record_bytes()};
	}

	/* Open addressing. An entry is the row's hash << 32 | its record; 0 is none. */
	uint64_t *row_table() const { return reinterpret_cast<uint64_t *>(memory); }
	uint32_t *records_of_nodes() const { return reinterpret_cast<uint32_t *>(row_table() + shape.row_slots()); }
	uint32_t *free_records() const { return records_of_nodes() + shape.nodes; }

	uint32_t record_of(uint32_t node) const { return node < shape.nodes ? records_of_nodes()[node] : kNoRecord; }

	Code &code(uint32_t record) const { return *reinterpret_cast<Code *>(codes + record * stride); }
	Head &head(uint32_t record) const { return *reinterpret_cast<Head *>(heads + record * stride); }
	static uint32_t *targets(Head &head) { return reinterpret_cast<uint32_t *>(&head + 1); }
	int8_t *vector(Head &head) const { return reinterpret_cast<int8_t *>(targets(head) + shape.slots()); }

	static uint32_t hash(const RowId &row)
	{
		const uint64_t key = uint64_t{row.block_high} << 32 | uint64_t{row.block_low} << 16 | row.offset;
		const uint64_t mixed = key * 0x9e3779b97f4a7c15;
		return static_cast<uint32_t>((mixed ^ mixed >> 29) * 0xbf58476d1ce4e5b9 >> 32);
	}
	/* Row slots may exceed 2^32, so the product drops a bit of each factor. */
	size_t home_slot(uint32_t hash) const { return (hash >> 1) * (shape.row_slots() >> 1) >> 30; }
	size_t next_slot(size_t slot) const { return slot + 1 < shape.row_slots() ? slot + 1 : 0; }
};

/* Calls read(), which must only read the record. False if the record changed meanwhile. */
template <class Read> bool read_record(Head &head, Read read)
{
	const std::atomic_ref<uint32_t> sequence(head.sequence);
	const uint32_t before = sequence.load(std::memory_order_acquire);
	read();
	std::atomic_thread_fence(std::memory_order_acquire);
	return before % 2 == 0 && sequence.load(std::memory_order_relaxed) == before;
}

} /* namespace vecext::packed */
