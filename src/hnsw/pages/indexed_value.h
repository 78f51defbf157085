/*
 * indexed_value.h: from an SQL datum to a value as the graph stores it
 * (include/vecext/hnsw/distance.h).
 */
#pragma once

#include <span>

#include "hnsw/pages/index_handle.h"

namespace vecext::hnsw {

struct IndexedValue {
	Value value;
	uint32 bytes;
};

/* Converts a datum of the index's column type. The value points into the
 * detoasted datum or into memory of the current context. Raises an error on wrong
 * dimensions, or too many non-zero elements. */
IndexedValue value_from_datum(const IndexFormat &format, Datum datum);

/* A row's value as the index knows it: rounded, if the format says so. It must not be one that is left out. */
IndexedValue value_in_index(const IndexFormat &format, const IndexedValue &value);

/* What value pages hold of a value_in_index(). It lies in the value or in the current context. */
std::span<const uint8> stored_form(const IndexFormat &format, const IndexedValue &value);

/* Squared norm up to which values are indexed: sums and products of two such
 * values stay finite in float, so that distances in a graph are numbers. */
constexpr float kMostNormSquared = 0x1p125f;

/* The kUnindexed bit of a value that an index leaves out, 0 of others. Values of
 * zero norm have no cosine distance: they are not indexed, as in pgvector. */
uint32 unindexed_kind(const IndexFormat &format, const IndexedValue &value);

/* The squared norm of a value of floats; of others, which are bounded, 0. */
float float_norm_squared(const IndexFormat &format, const Value &value);

inline bool is_finite_half(uint16 bits)
{
	constexpr uint16 kExponent = 0x7c00;
	return (bits & kExponent) != kExponent;
}

} /* namespace vecext::hnsw */
