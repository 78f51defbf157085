/* writer.cpp: see vecext/packed/writer.h. */
#include "vecext/packed/writer.h"

#include <cstring>

#include "core/packed/rounding.h"

namespace vecext::packed {

namespace {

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

uint8_t slots_of(hnsw::ConstNodeRecord source, const Shape &shape)
{
	return std::min<uint32_t>(source.header().slots_used, shape.slots());
}

size_t level_bytes(const Shape &shape)
{
	return shape.code_bytes() - sizeof(Code);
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

Head round_vector(const hnsw::CodeSpace &space, const hnsw::Value &value, float *floats, int8_t *integers) noexcept
{
	Head head = {};
	if (space.metric == Metric::kInnerProduct) {
		const auto *elements = static_cast<const float *>(value.data);
		if (space.element == ElementType::kFloat16) {
			kernels().f16_to_f32(static_cast<const uint16_t *>(value.data), floats, space.dims);
			elements = floats;
		}
		double product = 0;
#pragma omp simd reduction(+ : product)
		for (uint32_t d = 0; d < space.dims; d++)
			product += double{space.centre[d]} * (elements[d] - space.centre[d]);
		head.bias = static_cast<float>(-2 * product);
	}
	space.project(value, floats);
	const Rounded rounded = round_to_integers(floats, space.padded, INT8_MAX, integers);
	head.unit = rounded.unit;
	head.norm_squared = rounded.norm_squared;
	head.error = rounded.error;
	if (space.metric != Metric::kInnerProduct)
		head.bias = rounded.norm_squared;
	return head;
}

void Writer::init(Arena arena, const Graph &graph, const hnsw::CodeSpace *space)
{
	graph_ = graph;
	space_ = space;
	centre_squared_ = kernels().norm_squared_f32(space->centre, space->dims);
	floats_ = arena.allocate<float>(graph.shape.dims);
	integers_ = arena.allocate<int8_t>(graph.shape.dims);
	levels_ = arena.allocate<uint8_t>(level_bytes(graph.shape));
}

uint32_t Writer::next_record() const noexcept
{
	const State &state = *graph_.state;
	return state.free > 0 ? graph_.free_records()[state.free - 1] : state.highest + 1;
}

void Writer::add(uint32_t node, const hnsw::NodeHeader &header, const hnsw::Value &value, float error) noexcept
{
	State &state = *graph_.state;
	const uint32_t record = next_record();
	if (state.free > 0) {
		state.free--;
		graph_.free_records()[state.free] = graph_.free_records()[state.free + state.retired];
	} else {
		state.highest = record;
	}
	Head made = round_vector(*space_, value, floats_, integers_), &head = graph_.head(record);
	const Code code = encode(made);
	made.sequence = head.sequence | 1;
	made.source_error = space_->metric == Metric::kCosine ? error / value.norm : error;
	made.node = node;
	made.level = header.level;
	change_record(head, [&] {
		head = made;
		graph_.code(record) = code;
		memcpy(&graph_.code(record) + 1, levels_, level_bytes(graph_.shape));
		std::fill_n(Graph::targets(head), graph_.shape.slots(), kNoRecord);
		if (!graph_.shape.lean)
			memcpy(graph_.vector(head), integers_, graph_.shape.dims);
	});
	graph_.records_of_nodes()[node] = record;
	set_rows(graph_, node, header);
	count_length(head, 1);
}

/* The head gives the length, so a removal takes away what was added. */
void Writer::count_length(const Head &head, int records) noexcept
{
	if (space_->metric != Metric::kInnerProduct)
		return;
	State &state = *graph_.state;
	const double squared = double{centre_squared_} - head.bias + head.norm_squared;
	state.length_sum += std::isfinite(squared) ? records * std::sqrt(std::max(squared, 0.0)) : 0;
	state.counted += records;
	if (state.counted == 0)
		state.length_sum = 0;
	else
		state.typical_length.store(static_cast<float>(state.length_sum / static_cast<double>(state.counted)),
								   std::memory_order_relaxed);
}

void Writer::remove(uint32_t node) noexcept
{
	State &state = *graph_.state;
	const uint32_t record = graph_.record_of(node);
	if (record == kNoRecord || state.free + state.retired >= graph_.shape.records)
		return;
	state.removals++;
	count_length(graph_.head(record), -1);
	set_rows(graph_, node, {});
	graph_.records_of_nodes()[node] = kNoRecord;
	graph_.free_records()[state.free + state.retired++] = record;
}

void Writer::reuse_removed() noexcept
{
	graph_.state->free += graph_.state->retired;
	graph_.state->retired = 0;
}

/* With y = 2 * levels - the top level, <q, x> is about <q, y> <x, x> / <x, y>. The levels have the width that
 * suits a normal distribution best (Max, "Quantizing for minimum distortion", 1960). */
Code Writer::encode(const Head &head) noexcept
{
	const uint32_t dims = graph_.shape.dims, bits = graph_.shape.code_bits();
	const size_t bytes = level_bytes(graph_.shape);
	const int top = (1 << bits) - 1;
	const float deviation = std::sqrt(head.norm_squared / static_cast<float>(dims)) / head.unit;
	const float factor = 1 / (std::max(1.0f, deviation) * (bits == 4 ? 0.335f : 0.996f));
	const float middle = static_cast<float>(top + 1) / 2;
	uint8_t *levels = levels_;
	std::fill_n(levels, bytes, 0);
	int32_t product = 0;
	for (size_t first = 0, shift = 0; first < dims; first += bytes, shift += bits) {
		const int8_t *elements = integers_ + first;
		const size_t count = std::min(bytes, dims - first);
#pragma omp simd reduction(+ : product)
		for (size_t at = 0; at < count; at++) {
			int level = static_cast<int>(static_cast<float>(elements[at]) * factor + middle);
			level = level < 0 ? 0 : level > top ? top : level;
			levels[at] |= level << static_cast<int>(shift);
			product += (2 * level - top) * elements[at];
		}
	}
	return {head.bias, product > 0 ? -2 * (head.norm_squared / head.unit) / static_cast<float>(product) : 0};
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
	uint32_t targets[kMostSlots];
	for (uint32_t slot = 0; slot < graph_.shape.slots(); slot++) {
		const uint32_t target = target_of(source, slot);
		const bool waits = unknown == Unknown::kKeep && target == kNoRecord && slot < source.header().slots_used &&
						   source.ids()[slot] != hnsw::kNoNode;
		targets[slot] = waits ? Graph::targets(head)[slot] : target;
	}
	change_record(head, [&] {
		std::copy_n(targets, graph_.shape.slots(), Graph::targets(head));
		head.slots_used = slots_of(source, graph_.shape);
		head.down = source.header().level > 0 ? graph_.record_of(source.header().down) : kNoRecord;
		head.linked = 1;
	});
}

/* Another instruction set may round an element the other way, which can change its level too. */
bool Writer::has_vector(uint32_t record, const hnsw::Value &value) noexcept
{
	constexpr uint32_t kMostOtherLevels = 2;
	Head &head = graph_.head(record);
	encode(round_vector(*space_, value, floats_, integers_));
	for (uint32_t d = 0; !graph_.shape.lean && d < graph_.shape.dims; d++)
		if (std::fabs(floats_[d] - static_cast<float>(graph_.vector(head)[d]) * head.unit) > head.unit)
			return false;
	const auto *levels = reinterpret_cast<const uint8_t *>(&graph_.code(record) + 1);
	uint32_t others = 0;
	for (size_t at = 0; at < level_bytes(graph_.shape); at++)
		others += levels[at] != levels_[at];
	return others <= kMostOtherLevels;
}

const char *Writer::difference(uint32_t node, hnsw::ConstNodeRecord source, const hnsw::Value &value) noexcept
{
	const uint32_t record = graph_.record_of(node);
	if (record == kNoRecord)
		return "no record";
	Head &head = graph_.head(record);
	const hnsw::NodeHeader &header = source.header();
	if (head.node != node || head.level != header.level || head.slots_used != slots_of(source, graph_.shape))
		return "another header";
	if (!has_rows_of(head, header))
		return "other rows";
	if (head.row_count > 0 && graph_.row_table()[find_entry(graph_, row_entry(head.row, record))] == 0)
		return "no entry for the row";
	if (!has_vector(record, value))
		return "another vector";
	/* After an interrupted removal, a deleted node's edges may name slots that others have taken. */
	for (uint32_t slot = 0; header.state == NodeState::kLive && slot < graph_.shape.slots(); slot++)
		if (Graph::targets(head)[slot] != target_of(source, slot))
			return "other edges";
	return nullptr;
}

} /* namespace vecext::packed */
