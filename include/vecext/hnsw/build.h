/*
 * build.h: building the graph in memory with several threads.
 *
 * Points are added by id (0, 1, 2, …) to an array of records (node_layout.h). Values that can have
 * codes are linked all at once, by matrix products (src/core/batch). Threads insert the others
 * concurrently, with the search that answers queries (search.h).
 *
 * The level of a point follows from its row id (level_of_row), so two builds
 * over the same heap make the same levels.
 *
 * A graph larger than its limit of memory goes on in files that the caller gives
 * (move_to_file). Then points are linked in the order of where they belong, so
 * that what is in use at a time is a small part of the graph, which memory holds.
 *
 * Errors: functions return kOutOfMemory, kDiskFull or, where interrupts ended the work,
 * kCancelled; after that only destroy the object. Nothing is thrown. The object is not
 * thread-safe itself: one thread calls, the others are its own.
 */
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>

#include "vecext/batch/leaves.h"
#include "vecext/hnsw/distance.h"
#include "vecext/hnsw/node_layout.h"
#include "vecext/interrupts.h"
#include "vecext/status.h"

namespace vecext::hnsw {

/* Highest level that `m` allows to be useful, and the level of a row: geometric
 * with ratio 1/m, from a hash of the row id. */
constexpr int kMaxLevel = 15;
int level_of_row(const RowId &row, int m) noexcept;

/* How far before its use a record is read ahead, where the order is known. */
constexpr uint32_t kRecordsAhead = 64;

struct BuildOptions {
	Metric metric;
	ElementType element;
	uint32_t dims;
	int m;
	int ef_construction;
	int code_bits;                       /* 0: plain */
	uint64_t seed;                       /* of the rotation */
	int threads;                         /* >= 1 */
	size_t memory_limit;                 /* bytes for records, values and search structures */
	uint32_t value_bytes = 0;            /* inside a record, as for make_node_layout(); 0: stored apart */
	bool edge_codes = true;              /* false: records have the slots of coded ones, but no codes */
	batch::LeafDevice *device = nullptr; /* finds candidates in place of the CPU; it must outlive link_pending() */
};

class GraphBuilder {
public:
	GraphBuilder() = default;
	GraphBuilder(const GraphBuilder &) = delete;
	GraphBuilder &operator=(const GraphBuilder &) = delete;
	~GraphBuilder();

	Status init(const BuildOptions &options) noexcept;

	/* Copies a point in. Its edges are made by a later link_pending(). A value
	 * equal to that of an earlier point becomes a row of it when the graph is
	 * linked and room is left. False in *fits (and nothing stored) when the
	 * memory limit would be passed. */
	Status add(const RowId &row, const Value &value, bool *fits) noexcept;

	/* When a point did not fit: moves what takes most memory to the empty file `fd`, where
	 * it grows from then on. The descriptor becomes the builder's, also when this fails.
	 * Beside the files some 40 bytes a point stay in memory, whatever the limit. */
	Status move_to_file(int fd, const Interrupts &interrupts) noexcept;
	/* What the next call would move, and what is in files. */
	size_t bytes_to_move() const noexcept;
	size_t bytes_in_files() const noexcept;
	/* The part of the files that linking reads again and again. */
	size_t bytes_to_cache() const noexcept;

	/* Lowers BuildOptions::threads, once the number of points is known. */
	void limit_threads(int threads) noexcept;

	/* Inserts all points added so far into the graph, with all threads. The first
	 * call fixes the centre: the mean of what was added until then (of a bounded
	 * sample). `progress` (or null) counts rows done. */
	Status link_pending(const Interrupts &interrupts, std::atomic<uint64_t> *progress) noexcept;

	/* Renumbers level-0 nodes so that graph neighbours come to lie close
	 * together: breadth-first from the entry point. order[k] = id of the k-th
	 * node; every id appears once. The end of a build: a point added later is not
	 * recognised as equal to an earlier one. */
	Status page_order(const Interrupts &interrupts, uint32_t *order) noexcept;

	/* What writing pages needs. Records are as node_layout.h says, ids are array
	 * indexes of the level. */
	uint32_t node_count() const noexcept;               /* ids at level 0 */
	uint32_t upper_count(int level) const noexcept;     /* ids at level >= 1 */
	int top_level() const noexcept;                     /* -1 when empty */
	uint32_t entry_point() const noexcept;              /* id at top_level() */
	const NodeLayout &layout(int level) const noexcept; /* level 0, or any above */
	NodeRecord record(int level, uint32_t id) noexcept;
	/* A hint that a node of level 0 and its value are needed soon. Any thread may give it. */
	void read_ahead(uint32_t id) const noexcept;
	/* The value of a node of level 0, also when the layout stores it apart. */
	Value value(uint32_t id) const noexcept;
	uint32_t ground_id(int level, uint32_t id) const noexcept; /* of a record's node */
	const float *centre() const noexcept;                      /* dims values; null if code_bits is 0 */
	size_t memory_used() const noexcept;

private:
	struct State;
	State *state_ = nullptr;
};

} /* namespace vecext::hnsw */
