/*
 * list_loops.h: keeps the k nearest rows of a guest, without a branch for each row.
 *
 * Rows below a limit are appended. When the list is full, counting finds a lower limit that leaves about k.
 * Only the final list is sorted. The rules of ../kernels/README.md, "The trap", apply.
 */
#pragma once

#include "core/batch/leaf_kernels.h"

namespace vecext::batch {
namespace {

template <class T> T read_lanes(const void *from)
{
	T value;
	__builtin_memcpy(&value, from, sizeof value);
	return value;
}

template <class T> void write_lanes(void *to, T value)
{
	__builtin_memcpy(to, &value, sizeof value);
}

/* Turns the bits of floats into keys, and back. */
template <class T> T flip_negative(T bits)
{
	return bits ^ (bits >> 31 & INT32_MAX);
}

/* For sets without a faster form. Stores the lanes whose mask is set, and returns their number. */
struct CompressByLane {
	template <class Ints> static uint32_t compress(Ints mask, Ints keys, Ints rows, int32_t *to_keys, int32_t *to_rows)
	{
		uint32_t count = 0;
		for (size_t lane = 0; lane < sizeof(Ints) / sizeof(int32_t); lane++) {
			to_keys[count] = keys[lane];
			to_rows[count] = rows[lane];
			count += mask[lane] & 1;
		}
		return count;
	}
};

template <class Set> struct ListLoops {
	using Ints = typename Set::Ints;
	static constexpr uint32_t kLanes = sizeof(Ints) / sizeof(int32_t);

	/* A comparison gives -1 where it holds. */
	static Ints before(Ints keys, Ints rows, int32_t key, int32_t row) { return keys + (rows < row) < key; }

	static void append(GuestList &list, ListShape shape, Ints keys, Ints rows)
	{
		const Ints wanted = before(keys, rows, list.limit_key, list.limit_row) & (rows < list.end);
		int32_t *to = list.keys + list.count;
		list.count += Set::compress(wanted, keys, rows, to, to + shape.capacity);
	}

	static void pad(const GuestList &list, ListShape shape)
	{
		write_lanes(list.keys + list.count, Ints{} + INT32_MAX);
		write_lanes(list.keys + shape.capacity + list.count, Ints{} + INT32_MAX);
	}

	static uint32_t count_before(const GuestList &list, ListShape shape, int32_t key, int32_t row)
	{
		Ints counts = {};
		for (const int32_t *at = list.keys; at < list.keys + list.count; at += kLanes)
			counts -= before(read_lanes<Ints>(at), read_lanes<Ints>(at + shape.capacity), key, row);
		return Set::total(counts);
	}

	/* Quickselect that only counts: each pivot lies between the nearest two that were tried. */
	[[gnu::noinline]] static void cut(GuestList &list, ListShape shape)
	{
		const uint32_t most = shape.k + shape.k / 4;
		if (list.count <= most)
			return;
		pad(list, shape);
		const int32_t *keys = list.keys, *rows = keys + shape.capacity;
		uint64_t low = 0, width = UINT64_MAX;
		for (uint32_t i = list.count; i-- > 0;) {
			const uint64_t pivot =
				uint64_t{static_cast<uint32_t>(keys[i]) ^ 1U << 31} << 32 | static_cast<uint32_t>(rows[i]);
			if (pivot - low > width)
				continue;
			const uint32_t rank = count_before(list, shape, keys[i], rows[i]);
			if (rank >= shape.k && rank <= most) {
				list.limit_key = keys[i];
				list.limit_row = rows[i];
				break;
			}
			width = rank < shape.k ? width - (pivot - low) : pivot - low;
			low = rank < shape.k ? pivot : low;
		}
		GuestList kept = list;
		kept.count = 0;
		for (uint32_t i = 0; i < list.count; i += kLanes)
			append(kept, shape, read_lanes<Ints>(keys + i), read_lanes<Ints>(rows + i));
		list.count = kept.count;
	}

	/* The place of an entry is the number of entries before it. */
	static void finish(GuestList &list, ListShape shape, NearRow *nearest) noexcept
	{
		cut(list, shape);
		pad(list, shape);
		const int32_t *keys = list.keys, *rows = keys + shape.capacity;
		const uint32_t count = list.count;
		for (uint32_t first = 0; first < count; first += kLanes) {
			const Ints own_keys = read_lanes<Ints>(keys + first), own_rows = read_lanes<Ints>(rows + first);
			Ints places = Ints{} + static_cast<int32_t>(count - 1);
			for (uint32_t i = 0; i < count; i++)
				places += before(own_keys, own_rows, keys[i], rows[i]);
			for (uint32_t i = first; i < first + kLanes && i < count; i++)
				if (const uint32_t place = places[i - first]; place < shape.k)
					nearest[place] = {__builtin_bit_cast(float, flip_negative(keys[i])),
									  static_cast<uint32_t>(rows[i])};
		}
		for (uint32_t place = count; place < shape.k; place++)
			nearest[place] = {0, kNoRow};
	}
};

} /* namespace */
} /* namespace vecext::batch */
