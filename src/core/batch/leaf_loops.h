/*
 * leaf_loops.h: products of rounded rows, written once for all instruction sets. A set gives:
 *
 *   Ints, Floats, Bytes      vectors of one size
 *   kTile                    how many guests share a pass over a panel
 *   kShortSums               whether a lane of add_quads() is two sums of 16 bits (leaf_kernels.h)
 *   add_quads(sums, u, s)    adds to each lane the products of its four unsigned and signed bytes
 *   widen(sums)              with short sums: adds the two of each lane
 *   total(ints), compress()  the sum of all lanes; see CompressByLane
 */
#pragma once

#include "core/batch/list_loops.h"

namespace vecext::batch {
namespace {

template <class Set> struct LeafLoops {
	using Ints = typename Set::Ints;
	using Floats = typename Set::Floats;
	using Lists = ListLoops<Set>;
	static constexpr uint32_t kLanes = Lists::kLanes, kParts = kPanelRows / kLanes, kLine = 64;

	static const RowTail &tail_of(const int8_t *row, size_t dims)
	{
		return *reinterpret_cast<const RowTail *>(row + dims);
	}

	static Ints widened(Ints sums)
	{
		if constexpr (Set::kShortSums)
			return Set::widen(sums);
		return sums;
	}

	/* What the sums of a block begin with. Long sums take all dimensions as one block. */
	static int32_t beginning(const int8_t *guest, size_t dims, size_t first)
	{
		if constexpr (Set::kShortSums)
			return read_lanes<int32_t>(guest + dims + sizeof(RowTail) + first / kBlockDims * sizeof(int32_t));
		return -tail_of(guest, dims).excess;
	}

	/* Out of line, so that all sums stay in registers. */
	template <uint32_t kGuests>
	[[gnu::noinline]] static void multiply(const int8_t *const *guests, const uint8_t *panel, size_t dims,
										   Ints *products)
	{
		for (size_t first = 0, end = 0; first < dims; first = end) {
			end = Set::kShortSums && first + kBlockDims < dims ? first + kBlockDims : dims;
			Ints sums[kGuests * kParts];
#pragma GCC unroll 24
			for (uint32_t s = 0; s < kGuests * kParts; s++)
				sums[s] = Ints{} + beginning(guests[s / kParts], dims, first);
			size_t d = first;
			do {
#pragma GCC unroll 24
				for (uint32_t s = 0; s < kGuests * kParts; s++)
					sums[s] =
						Set::add_quads(sums[s], read_lanes<Ints>(panel + d * kPanelRows + s % kParts * sizeof(Ints)),
									   Ints{} + read_lanes<int32_t>(guests[s / kParts] + d));
			} while ((d += 4) < end);
#pragma GCC unroll 24
			for (uint32_t s = 0; s < kGuests * kParts; s++)
				products[s] = first == 0 ? widened(sums[s]) : products[s] + widened(sums[s]);
		}
	}

	static void offer(const Leaf &leaf, const PanelHead &head, const Ints *products, GuestList &list)
	{
		GuestList own = list;
		const ListShape shape = leaf.shape;
		const RowTail &tail = tail_of(own.guest, leaf.dims);
		const float bias = tail.bias[leaf.measure], unit = 2 * tail.unit, *biases = head.bias[leaf.measure];
		for (uint32_t at = 0; at < kPanelRows; at += kLanes) {
			const Floats scaled =
				__builtin_convertvector(products[at / kLanes], Floats) * read_lanes<Floats>(head.unit + at);
			const Floats distances = (read_lanes<Floats>(biases + at) + bias) - scaled * unit;
			Lists::append(own, shape, flip_negative(__builtin_bit_cast(Ints, distances)),
						  read_lanes<Ints>(head.row + at));
		}
		list.count = own.count;
		if (own.count + 2 * kPanelRows > shape.capacity)
			Lists::cut(list, shape);
	}

	[[gnu::always_inline]] static void prefetch_row(const int8_t *row, size_t dims)
	{
		for (size_t at = 0; at <= dims; at += kLine)
			__builtin_prefetch(row + at, 0, 2);
	}

	template <uint32_t kGuests> static void visit_tile(const Leaf &leaf, uint32_t first)
	{
		const int8_t *guests[kGuests];
		GuestList *lists[kGuests];
		for (uint32_t g = 0; g < kGuests; g++) {
			lists[g] = &leaf.lists[leaf.visitors[first + g]];
			guests[g] = lists[g]->guest;
			__builtin_prefetch(lists[g]->keys + lists[g]->count);
			__builtin_prefetch(lists[g]->keys + lists[g]->count + leaf.shape.capacity);
			if (first + g + kGuests < leaf.visitor_count)
				prefetch_row(leaf.lists[leaf.visitors[first + g + kGuests]].guest, leaf.dims);
		}
		const size_t panel_bytes = sizeof(PanelHead) + size_t{leaf.dims} * kPanelRows;
		for (const uint8_t *panel = leaf.panels; panel < leaf.panels_end; panel += panel_bytes) {
			const auto &head = *reinterpret_cast<const PanelHead *>(panel);
			if (head.row[0] >= static_cast<uint32_t>(lists[kGuests - 1]->end))
				break;
			Ints products[kGuests * kParts];
			multiply<kGuests>(guests, panel + sizeof head, leaf.dims, products);
			for (uint32_t g = 0; g < kGuests; g++)
				offer(leaf, head, products + g * kParts, *lists[g]);
		}
	}

	template <uint32_t kGuests> static void visit_from(const Leaf &leaf, uint32_t first)
	{
		for (; first + kGuests <= leaf.visitor_count; first += kGuests)
			visit_tile<kGuests>(leaf, first);
		if constexpr (kGuests > 1)
			visit_from<(kGuests + 1) / 2>(leaf, first);
	}

	static void visit(const Leaf &leaf) noexcept { visit_from<Set::kTile>(leaf, 0); }

	static Ints with_offset(const int8_t *elements)
	{
		return __builtin_bit_cast(Ints, read_lanes<typename Set::Bytes>(elements) + kPanelOffset);
	}

	/* Four others at a time. A short sum holds four products of any size. */
	static void measure(const int8_t *from, const int8_t *rows, size_t row_bytes, uint32_t dims, Measure by,
						const NearRow *others, size_t count, float *distances) noexcept
	{
		constexpr size_t kAtOnce = 4, kStep = (Set::kShortSums ? 2 : 1) * sizeof(Ints);
		const RowTail own = tail_of(from, dims);
		for (size_t first = 0; first < count; first += kAtOnce) {
			const int8_t *row[kAtOnce];
			for (size_t i = 0; i < kAtOnce; i++)
				row[i] = rows + others[first + i < count ? first + i : first].row * row_bytes;
			Ints sums[kAtOnce] = {};
			for (size_t d = 0; d < dims; d += kStep) {
#pragma GCC unroll 4
				for (size_t i = 0; i < kAtOnce; i++) {
					Ints part = {};
					for (size_t at = 0; at < kStep; at += sizeof(Ints))
						part = Set::add_quads(part, with_offset(from + d + at), read_lanes<Ints>(row[i] + d + at));
					sums[i] += widened(part);
				}
			}
#pragma GCC unroll 4
			for (size_t i = 0; i < kAtOnce; i++) {
				const RowTail &tail = tail_of(row[i], dims);
				const float scaled = static_cast<float>(Set::total(sums[i]) - tail.excess) * tail.unit;
				distances[first + i < count ? first + i : first] =
					(tail.bias[by] + own.bias[by]) - scaled * (2 * own.unit);
			}
		}
	}

	static constexpr LeafKernels table() { return {visit, Lists::finish, measure}; }
};

} /* namespace */
} /* namespace vecext::batch */
