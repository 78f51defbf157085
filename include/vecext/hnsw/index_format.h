/*
 * index_format.h: the format of an hnsw index, as its metapage stores it. format_choice.h chooses one.
 */
#pragma once

#include <cstdint>

#include "vecext/hnsw/node_layout.h"

namespace vecext::hnsw {

constexpr uint32_t kMetaMagic = 0x56454e57; /* "VENW" */
constexpr uint32_t kFormatVersion = 1;

/* Shorter vectors are seldom embeddings. They get inline codes, which suit any distribution. */
constexpr uint32_t kCompactFromDims = 96;

/* IndexFormat::exact. Narrowed: the column's elements are kFloat32, those of the
 * index's exact values, and of queries, kFloat16. In heap: nodes have no exact
 * values, the table has. Rounded: value pages hold kFloat32 values in 16 bits
 * (vecext/hnsw/rounded_value.h), or as floats where that would lose too much; their size tells which.
 * Halves: the default format of a halfvec column. Only version 0.3.0 reads this bit. */
constexpr uint8_t kExactNarrowed = 1, kExactInHeap = 2, kExactRounded = 4, kExactHalves = 8;

/* IndexFormat::feature_flags. */
constexpr uint32_t kFeatureCompact = 1, kFeatureNarrowed = 2, kFeatureRounded = 4, kKnownFeatures = 7;

/* The part of the metapage that never changes after the build. */
struct IndexFormat {
	uint32_t magic;
	uint32_t version;
	uint32_t feature_flags; /* bits that a reader must know; unknown ones refuse the index */
	uint8_t metric;         /* Metric */
	uint8_t element;        /* ElementType */
	uint8_t code_bits;      /* of edges: 0 (plain), 1, 2, 4 */
	uint8_t pending_bits;   /* of pending entries: 0, 1, 2, 4 */
	uint32_t dims;
	uint16_t m;
	uint16_t ef_construction;
	uint16_t slots[2];          /* neighbours at level 0, and above */
	uint16_t slots_per_page[2]; /* node pages, upper pages */
	uint16_t slot_bits;
	uint8_t compact;          /* 1: the value in a record is the node's code */
	uint8_t exact;            /* kExact bits */
	uint32_t value_bytes;     /* inside a record; 0: stored apart */
	uint32_t record_bytes[2]; /* as make_node_layout() computed them; checked at open */
	uint32_t pending_entry_bytes;
	uint64_t rotation_seed;

	bool narrowed() const { return (exact & kExactNarrowed) != 0; }
	bool rounded() const { return (exact & kExactRounded) != 0; }
	/* Whether searches and merges are meant to run in a full packed copy, and use the codes on pages only without one.
	 * That holds for the default format, with any codes and any precision of its values. */
	bool relies_on_copy() const
	{
		return rounded() || (compact && !exact_in_heap() && pending_bits != 0 && dims >= kCompactFromDims);
	}
	bool exact_in_heap() const { return (exact & kExactInHeap) != 0; }
	/* Whether nodes have values on value pages. */
	bool values_apart() const { return compact ? !exact_in_heap() : value_bytes == 0; }
	/* Whether a pending row's value has a page to itself, which becomes its node's. */
	bool values_become_nodes() const { return slots_per_page[0] == 1 && value_bytes != 0 && !compact; }
};

/* The records of level 0 and of the levels above. */
void layouts_of(const IndexFormat &format, NodeLayout layouts[2]) noexcept;

} /* namespace vecext::hnsw */
