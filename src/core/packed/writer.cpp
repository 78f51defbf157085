/* writer.cpp: see vecext/packed/writer.h. */
#include "vecext/packed/writer.h"

#include <bit>
#include <cstring>
#include <limits>

#include "core/packed/rounding.h"

namespace vecext::packed {

namespace {

constexpr float kFreeSlot = std::numeric_limits<float>::infinity();
constexpr uint32_t kCodeStride = 16;

template <class Change> void change_record(Head &head, Change change)
{
	const std::atomic_ref<uint32_t> sequence(head.sequence);
	const uint32_t odd = sequence.load(std::memory_order_relaxed) | 1;
	sequence.store(odd, std::memory_order_relaxed);
	std::atomic_thread_fence(std::memory_order_release);
	change();
	sequence.store(odd + 1, std::memory_order_release);
}

/* ---- the row table ---- */

uint64_t row_entry(const RowId &row, uint32_t record)
{
	return uint64_t{Graph::hash(row)} << 32 | record;
}

void store_entry(const Graph &graph, size_t slot, uint64_t entry)
{
	std::atomic_ref<uint64_t>(graph.row_table()[slot]).store(entry, std::memory_order_relaxed);
}

/* Where the entry stands, or the empty slot that ends its run. */
size_t find_entry(const Graph &graph, uint64_t entry)
{
	size_t slot = graph.home_slot(entry >> 32);
	while (graph.row_table()[slot] != 0 && graph.row_table()[slot] != entry)
		slot = graph.next_slot(slot);
	return slot;
}

/* Knuth's algorithm 6.4 R. A reader may miss an entry while it moves. */
void erase_entry(const Graph &graph, uint64_t entry)
{
	const uint64_t *table = graph.row_table();
	size_t hole = find_entry(graph, entry);
	if (table[hole] == 0)
		return;
	for (size_t slot = graph.next_slot(hole); table[slot] != 0; slot = graph.next_slot(slot)) {
		const size_t home = graph.home_slot(table[slot] >> 32);
		const bool stays = hole < slot ? hole < home && home <= slot : hole < home || home <= slot;
		if (!stays) {
			store_entry(graph, hole, table[slot]);
			hole = slot;
		}
	}
	store_entry(graph, hole, 0);
}

uint8_t rows_in(const hnsw::NodeHeader &header)
{
	return header.level == 0 ? std::min<uint8_t>(header.row_count, hnsw::kMaxRowsPerNode) : 0;
}

bool has_rows_of(const Head &head, const hnsw::NodeHeader &header)
{
	const uint8_t count = rows_in(header);
	return head.state == header.state && head.row_count == count && (count == 0 || head.row == header.rows[count - 1]);
}

/* ---- codes ---- */

struct CodePlace {
	uint32_t byte, shift;
};

CodePlace code_place(uint32_t slot)
{
	return {slot % 8 * 2 + slot / 8 % 2, slot / 16 % 2 * 4};
}

uint8_t groups_of(hnsw::ConstNodeRecord source, const Shape &shape)
{
	return std::min((source.header().slots_used + kGroupSlots - 1) / kGroupSlots, shape.groups);
}

} /* namespace */

void set_rows(const Graph &graph, uint32_t node, const hnsw::NodeHeader &header) noexcept
{
	const uint32_t record = graph.record_of(node);
	if (record == kNoRecord || has_rows_of(graph.head(record), header))
		return;
	Head &head = graph.head(record);
	if (head.row_count > 0)
		erase_entry(graph, row_entry(head.row, record));
	const uint8_t count = rows_in(header);
	change_record(head, [&] {
		head.state = header.state;
		head.row_count = count;
		head.row = count > 0 ? header.rows[count - 1] : RowId{};
	});
	if (count > 0) {
		const uint64_t entry = row_entry(head.row, record);
		store_entry(graph, find_entry(graph, entry), entry);
	}
}

void Writer::init(Arena arena, const Graph &graph, const hnsw::CodeSpace *space)
{
	graph_ = graph;
	space_ = space;
	floats_ = arena.allocate<float>(graph.shape.dims);
	integers_ = arena.allocate<int8_t>(graph.shape.dims);
	nibbles_ = arena.allocate<uint8_t>(graph.shape.dims / 4);
}

uint32_t Writer::next_record() const noexcept
{
	const State &state = *graph_.state;
	return state.free > 0 ? graph_.free_records()[state.free - 1] : state.highest + 1;
}

Head Writer::round(const hnsw::Value &value) noexcept
{
	Head head = {};
	if (space_->metric == Metric::kInnerProduct) {
		const auto *elements = static_cast<const float *>(value.data);
		if (space_->element == ElementType::kFloat16) {
			kernels().f16_to_f32(static_cast<const uint16_t *>(value.data), floats_, space_->dims);
			elements = floats_;
		}
		double product = 0;
		for (uint32_t d = 0; d < space_->dims; d++)
			product += double{space_->centre[d]} * (elements[d] - space_->centre[d]);
		head.bias = static_cast<float>(-2 * product);
	}
	space_->project(value, floats_);
	const Rounded rounded = round_to_integers(floats_, graph_.shape.dims, INT8_MAX, integers_);
	head.unit = rounded.unit;
	head.norm_squared = rounded.norm_squared;
	head.error = rounded.error;
	if (space_->metric != Metric::kInnerProduct)
		head.bias = rounded.norm_squared;
	return head;
}

void Writer::add(uint32_t node, const hnsw::NodeHeader &header, const hnsw::Value &value) noexcept
{
	State &state = *graph_.state;
	const uint32_t record = next_record();
	if (state.free > 0) {
		state.free--;
		graph_.free_records()[state.free] = graph_.free_records()[state.free + state.retired];
	} else {
		state.highest = record;
	}
	Head made = round(value), &head = graph_.head(record);
	made.sequence = head.sequence | 1;
	made.node = node;
	made.level = header.level;
	change_record(head, [&] {
		head = made;
		memcpy(Graph::vector(head), integers_, graph_.shape.dims);
		for (uint32_t group = 0; group < graph_.shape.groups; group++) {
			Edges &edges = graph_.edges(head, group) = {};
			std::fill_n(edges.add, kGroupSlots, kFreeSlot);
		}
	});
	graph_.records_of_nodes()[node] = record;
	set_rows(graph_, node, header);
	if (space_->metric != Metric::kInnerProduct)
		return;
	state.length_sum += hnsw::value_norm(kernels(), space_->element, space_->dims, value.data);
	state.typical_length.store(static_cast<float>(state.length_sum / static_cast<double>(++state.added)),
							   std::memory_order_relaxed);
}

void Writer::remove(uint32_t node) noexcept
{
	State &state = *graph_.state;
	const uint32_t record = graph_.record_of(node);
	if (record == kNoRecord || state.free + state.retired >= graph_.shape.records)
		return;
	state.removals++;
	set_rows(graph_, node, {});
	graph_.records_of_nodes()[node] = kNoRecord;
	graph_.free_records()[state.free + state.retired++] = record;
}

void Writer::reuse_removed() noexcept
{
	graph_.state->free += graph_.state->retired;
	graph_.state->retired = 0;
}

/* With x the signs of r, <q - p, r> is about <q - p, x> (r.r) / (x.r). `add` is made with `scale` as it
 * is stored, so rounding that costs next to nothing. */
Writer::EdgeFactors Writer::encode(Head &from, Head &to) noexcept
{
	const uint32_t dims = graph_.shape.dims;
	const int8_t *origins = Graph::vector(from), *ends = Graph::vector(to);
	const float from_unit = from.unit, to_unit = to.unit;
	auto *signs = reinterpret_cast<uint8_t *>(integers_);
	float squares = 0, magnitudes = 0, signed_origin = 0;
#pragma omp simd reduction(+ : squares, magnitudes, signed_origin)
	for (uint32_t d = 0; d < dims; d++) {
		const float origin = static_cast<float>(origins[d]) * from_unit;
		const float residual = static_cast<float>(ends[d]) * to_unit - origin;
		const uint32_t sign = std::bit_cast<uint32_t>(residual) & 0x80000000;
		signs[d] = static_cast<uint8_t>(1 - (sign >> 31));
		squares += residual * residual;
		magnitudes += std::fabs(residual);
		signed_origin += std::bit_cast<float>(std::bit_cast<uint32_t>(origin) ^ sign);
	}
	for (uint32_t d = 0; d < dims; d += 4)
		nibbles_[d / 4] = signs[d] | signs[d + 1] << 1 | signs[d + 2] << 2 | signs[d + 3] << 3;
	const uint32_t scale = (std::bit_cast<uint32_t>(squares > 0 ? -2 * squares / magnitudes : 0) + 0x8000) >> 16;
	const float own_terms = (to.bias - to.norm_squared) - (from.bias - from.norm_squared);
	return {squares + own_terms - std::bit_cast<float>(scale << 16) * signed_origin, static_cast<uint16_t>(scale)};
}

void Writer::put_edge(Head &head, uint32_t slot, uint32_t target) noexcept
{
	Edges &edges = graph_.edges(head, slot / kGroupSlots);
	const EdgeFactors factors = target == kNoRecord ? EdgeFactors{kFreeSlot, 0} : encode(head, graph_.head(target));
	const CodePlace place = code_place(slot);
	const uint32_t count = target == kNoRecord ? 0 : graph_.shape.dims / 4;
	const uint8_t *nibbles = nibbles_;
	change_record(head, [&] {
		edges.targets[slot % kGroupSlots] = target;
		edges.add[slot % kGroupSlots] = factors.add;
		edges.scale[slot % kGroupSlots] = factors.scale;
		uint8_t *byte = Graph::codes(edges) + place.byte;
		for (uint32_t i = 0; i < count; i++, byte += kCodeStride)
			*byte = (*byte & ~(15 << place.shift)) | nibbles[i] << place.shift;
	});
}

uint32_t Writer::target_of(hnsw::ConstNodeRecord source, uint32_t slot) const noexcept
{
	return slot < source.header().slots_used ? graph_.record_of(source.ids()[slot]) : kNoRecord;
}

void Writer::link(uint32_t node, hnsw::ConstNodeRecord source, Unknown unknown) noexcept
{
	const uint32_t record = graph_.record_of(node);
	if (record == kNoRecord)
		return;
	Head &head = graph_.head(record);
	const auto changes = [&](uint32_t slot) {
		const uint32_t target = target_of(source, slot);
		const bool waits = unknown == Unknown::kKeep && target == kNoRecord && slot < source.header().slots_used &&
						   source.ids()[slot] != hnsw::kNoNode;
		return !waits && graph_.edges(head, slot / kGroupSlots).targets[slot % kGroupSlots] != target;
	};
	const uint32_t slots = graph_.shape.groups * kGroupSlots;
	for (uint32_t slot = 0; slot < slots; slot++) {
		const auto *target = reinterpret_cast<const char *>(&graph_.head(target_of(source, slot)));
		for (size_t at = 0; changes(slot) && at < sizeof(Head) + graph_.shape.dims; at += kCacheLine)
			__builtin_prefetch(target + at, 0, 2);
	}
	for (uint32_t slot = 0; slot < slots; slot++)
		if (changes(slot))
			put_edge(head, slot, target_of(source, slot));
	change_record(head, [&] {
		head.groups = groups_of(source, graph_.shape);
		head.down = source.header().level > 0 ? graph_.record_of(source.header().down) : kNoRecord;
		head.linked = 1;
	});
}

bool Writer::has_edge(Head &head, uint32_t slot, uint32_t target) noexcept
{
	Edges &edges = graph_.edges(head, slot / kGroupSlots);
	const uint32_t at = slot % kGroupSlots;
	if (edges.targets[at] != target)
		return false;
	if (target == kNoRecord)
		return edges.add[at] == kFreeSlot;
	const EdgeFactors factors = encode(head, graph_.head(target));
	const CodePlace place = code_place(slot);
	for (uint32_t i = 0; i < graph_.shape.dims / 4; i++)
		if ((Graph::codes(edges)[i * kCodeStride + place.byte] >> place.shift & 15) != nibbles_[i])
			return false;
	return edges.scale[at] == factors.scale && !(edges.add[at] < factors.add) && !(edges.add[at] > factors.add);
}

const char *Writer::difference(uint32_t node, hnsw::ConstNodeRecord source, const hnsw::Value &value) noexcept
{
	const uint32_t record = graph_.record_of(node);
	if (record == kNoRecord)
		return "no record";
	Head &head = graph_.head(record);
	const hnsw::NodeHeader &header = source.header();
	if (head.node != node || head.level != header.level || head.groups != groups_of(source, graph_.shape))
		return "another header";
	if (!has_rows_of(head, header))
		return "other rows";
	if (head.row_count > 0 && graph_.row_table()[find_entry(graph_, row_entry(head.row, record))] == 0)
		return "no entry for the row";
	/* Another instruction set may round an element the other way. */
	round(value);
	for (uint32_t d = 0; d < graph_.shape.dims; d++)
		if (std::fabs(floats_[d] - static_cast<float>(Graph::vector(head)[d]) * head.unit) > head.unit)
			return "another vector";
	/* After an interrupted removal, a deleted node's edges may name slots that others have taken. */
	for (uint32_t slot = 0; header.state == NodeState::kLive && slot < graph_.shape.groups * kGroupSlots; slot++)
		if (!has_edge(head, slot, target_of(source, slot)))
			return "other edges";
	return nullptr;
}

} /* namespace vecext::packed */
