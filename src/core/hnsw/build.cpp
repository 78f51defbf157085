/* build.cpp: the interface of a build, its memory, and the order in which points are inserted. */
#include "vecext/hnsw/build.h"

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstring>
#include <memory>
#include <new>
#include <numeric>
#include <vector>

#include "core/hnsw/batch_link.h"
#include "core/hnsw/connect.h"
#include "core/hnsw/link.h"
#include "core/hnsw/near_order.h"

namespace vecext::hnsw {

namespace {

constexpr size_t kRecordUnit = 32;
/* Points linked by one thread before others join: with nothing to find yet,
 * concurrent points would all link to the first. */
constexpr uint32_t kSerialPoints = 256;
constexpr uint32_t kCentreSample = 16384;

size_t round_up(size_t n, size_t unit)
{
	return (n + unit - 1) / unit * unit;
}

uint64_t mix(uint64_t x)
{
	x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9u;
	x = (x ^ x >> 27) * 0x94d049bb133111ebu;
	return x ^ x >> 31;
}

Status out_of_memory()
{
	return Status::error(ErrorKind::kOutOfMemory, "out of memory")
		.detail("Failed on request for memory while building a graph.");
}

/* Why an array did not grow: the disk of its file is full, or there is no memory. */
Status no_room()
{
	const int error = errno;
	if (error != ENOSPC && error != EDQUOT && error != EFBIG && error != EIO)
		return out_of_memory();
	return Status::error(ErrorKind::kDiskFull, "could not extend a temporary file: %s", strerror(error));
}

Status cancelled()
{
	return Status::error(ErrorKind::kCancelled, "graph build was cancelled");
}

NodeLayout layout_of(const BuildOptions &options, int level)
{
	const int neighbours = level == 0 ? 2 * options.m : options.m;
	const auto lay_out = [&](int code_bits, uint32_t slots) {
		return make_node_layout(options.metric, options.element, options.dims, code_bits, slots, options.value_bytes);
	};
	const NodeLayout layout = lay_out(options.code_bits, static_cast<uint32_t>(neighbours));
	return options.edge_codes ? layout : lay_out(0, layout.slots);
}

/* Bytes from one record to the next. */
size_t stride_of(const NodeLayout &layout)
{
	return round_up(layout.record_bytes, kRecordUnit);
}

Status check_options(const BuildOptions &options)
{
	if (!GraphDistance::exists(options.metric, options.element))
		return Status::error(ErrorKind::kInvalidParameter, "no such distance for this type of value");
	if (options.m < 2 || options.m > 100)
		return Status::error(ErrorKind::kInvalidParameter, "m must be between 2 and 100");
	if (options.ef_construction < 1 || options.threads < 1)
		return Status::error(ErrorKind::kInvalidParameter, "ef_construction and threads must be positive");
	const bool dense = options.element == ElementType::kFloat32 || options.element == ElementType::kFloat16;
	const bool codable = dense && (options.metric == Metric::kL2 || options.metric == Metric::kInnerProduct ||
								   options.metric == Metric::kCosine);
	const int bits = options.code_bits;
	if (bits != 0 && (!codable || (bits != 1 && bits != 2 && bits != 4)))
		return Status::error(ErrorKind::kInvalidParameter, "code_bits cannot be %d for these values", bits);
	if (options.value_bytes != 0 && (options.element == ElementType::kSparse ||
									 options.value_bytes != value_size(options.element, options.dims, nullptr)))
		return Status::error(ErrorKind::kInvalidParameter, "values of %u bytes do not fit these records",
							 options.value_bytes);
	return Status::ok();
}

/* Inserts points, with a Linker for each member of the team. */
struct Inserters {
	GraphState &state;
	Team &team;
	std::atomic<uint64_t> &progress;
	std::vector<std::unique_ptr<Linker>> linkers = std::vector<std::unique_ptr<Linker>>(team.threads());
	std::atomic<bool> has_twins = false;

	Linker &linker(int member)
	{
		if (!linkers[member])
			linkers[member] = std::make_unique<Linker>(state);
		return *linkers[member];
	}
	void link(int member, uint32_t id, uint32_t place = kNoNode, uint32_t near = kNoNode)
	{
		if (is_twin(id))
			has_twins = true;
		else
			linker(member).link(id, place, near);
		progress.fetch_add(state.levels[0].record(id).header().row_count, std::memory_order_relaxed);
	}
	bool is_twin(uint32_t id) const { return state.levels[0].record(id).header().spare != 0; }
	/* They come last, so that they crowd no other node's candidates. */
	void link_twins()
	{
		if (has_twins)
			team.for_each(state.linked, [&](int member, size_t i) {
				if (const auto id = static_cast<uint32_t>(i); is_twin(id))
					linker(member).link(id, kNoNode, kNoNode);
			});
	}
};

/* A few blocks may be the program's own. */
void look_at_disk(GraphState &state, long blocks_at_start)
{
	constexpr long kFewBlocks = 16384;
	if (state.held_in_memory != kNoNode && !state.reads_ahead() && blocks_read() - blocks_at_start > kFewBlocks)
		state.waits_for_disk = true;
}

/* ---- the order in which points are linked ---- */

/* Points that are linked one after the other. */
struct Round {
	uint32_t begin, end;
	std::vector<uint32_t> ids;    /* in their order; empty: as they came */
	std::vector<uint32_t> places; /* with `ids`: Linker::place_of(), by id less `begin` */
};

/* Points of a graph in memory are linked in one round; of one in files so are those that
 * memory held. Then each round has a few times as many as there are: the first ones, of
 * all parts of the data, get the long edges. */
uint32_t end_of_round(const GraphState &state)
{
	constexpr uint64_t kGrowth = 4;
	uint64_t end = state.linked * kGrowth;
	if (state.linked < kSerialPoints)
		end = kSerialPoints;
	else if (state.linked < state.held_in_memory)
		end = state.held_in_memory;
	return static_cast<uint32_t>(std::min<uint64_t>(end, state.levels[0].count));
}

/* Deals sorted points out to the threads, which take them in turns. Each thread gets a stretch of its own,
 * because near points that are linked at one time do not see each other. The stretches are short, so that
 * the threads share what is cached. */
std::vector<uint32_t> dealt_to_threads(const std::vector<uint32_t> &sorted, size_t threads)
{
	constexpr size_t kStretch = 1024;
	std::vector<uint32_t> dealt;
	dealt.reserve(sorted.size());
	for (size_t first = 0; first < sorted.size(); first += threads * kStretch) {
		const size_t count = std::min(sorted.size() - first, threads * kStretch);
		const size_t stretch = (count + threads - 1) / threads;
		for (size_t i = 0; i < stretch; i++)
			for (size_t at = i; at < count; at += stretch)
				dealt.push_back(sorted[first + at]);
	}
	return dealt;
}

/* Orders a round by where a search for each point ends on level 1, so that points linked
 * one after the other need the same part of the graph. */
void order_by_place(Inserters &inserters, Round &round)
{
	const GraphState &state = inserters.state;
	const uint32_t count = round.end - round.begin;
	std::vector<uint32_t> turns;
	if (state.entry().level >= 1 && !number_by_nearness(state, 1, inserters.team.interrupts(), turns))
		throw Team::Cancelled();
	round.places.resize(count);
	inserters.team.run(count, [&](int member, uint32_t i) {
		if (count - i > kRecordsAhead)
			state.read_ahead(state.levels[0], round.begin + i + kRecordsAhead);
		round.places[i] = inserters.linker(member).place_of(round.begin + i);
	});
	/* Counting sort: where the next point of a place goes. */
	const auto turn_of = [&](uint32_t place) { return place == kNoNode ? 0 : turns[place]; };
	std::vector<uint32_t> next(turns.size() + 2), sorted(count);
	for (uint32_t place : round.places)
		next[turn_of(place) + 1]++;
	std::partial_sum(next.begin(), next.end(), next.begin());
	for (uint32_t i = 0; i < count; i++)
		sorted[next[turn_of(round.places[i])]++] = round.begin + i;
	round.ids = dealt_to_threads(sorted, state.options.threads);
}

/* Its multiples visit all of `count` places, evenly spread at any time. In the table's order, an early outlier would get
 * no edge from the groups that come later. */
uint32_t mixing_stride(uint32_t count)
{
	constexpr double kGoldenSection = 0.6180339887;
	auto stride = static_cast<uint32_t>(count * kGoldenSection);
	while (std::gcd(stride, count) != 1)
		stride++;
	return stride;
}

void link_round(Inserters &inserters)
{
	GraphState &state = inserters.state;
	Round round = {state.linked, end_of_round(state), {}, {}};
	const uint32_t count = round.end - round.begin;
	if (state.linked < kSerialPoints) {
		for (uint32_t id = round.begin; id < round.end; id++) {
			inserters.link(0, id);
			inserters.team.poll(0);
		}
	} else if (state.linked < state.held_in_memory) {
		const uint64_t stride = mixing_stride(count);
		inserters.team.run(count, [&](int member, uint32_t i) {
			inserters.link(member, round.begin + static_cast<uint32_t>(i * stride % count));
		});
	} else {
		order_by_place(inserters, round);
		inserters.team.run(count, [&](int member, uint32_t i) {
			if (count - i > kRecordsAhead)
				state.read_ahead(state.levels[0], round.ids[i + kRecordsAhead]);
			inserters.link(member, round.ids[i], round.places[round.ids[i] - round.begin]);
		});
	}
	state.linked = round.end;
}

/* Batches get a share of the limit, or all that the arrays leave. */
size_t memory_of_batches(const GraphState &state, size_t left = 0)
{
	constexpr size_t kShare = 8;
	if (!state.links_by_batches())
		return 0;
	return std::min(std::max(state.options.memory_limit / kShare, left),
					batch_thread_bytes(state.options, state.layouts[0], state.levels[0].count));
}

void link_all_at_once(Inserters &inserters)
{
	GraphState &state = inserters.state;
	const size_t limit = state.options.memory_limit,
				 bytes = memory_of_batches(state, limit - std::min(limit, state.memory_used()));
	const std::vector<UnlinkedNode> left = link_by_batches(state, inserters.team, bytes, inserters.progress);
	state.workspace.release();
	state.workspace_used = 0;
	inserters.team.run(left.size(),
					   [&](int member, size_t i) { inserters.link(member, left[i].id, kNoNode, left[i].near); });
	state.linked = state.levels[0].count;
}

/* ---- the centre ---- */

void add_to_sum(const GraphState &state, uint32_t id, std::vector<float> &scratch, std::vector<double> &sum)
{
	const Value value = state.value(0, id);
	const float *elements = static_cast<const float *>(value.data);
	if (state.options.element == ElementType::kFloat16) {
		kernels().f16_to_f32(static_cast<const uint16_t *>(value.data), scratch.data(), scratch.size());
		elements = scratch.data();
	}
	const double factor = state.options.metric == Metric::kCosine ? 1 / static_cast<double>(value.norm) : 1;
	for (size_t i = 0; i < sum.size(); i++)
		sum[i] += elements[i] * factor;
}

/* The mean of a regular sample; empty when interrupts ended the work. */
std::vector<float> mean_of_values(const GraphState &state, const Interrupts &interrupts)
{
	constexpr uint32_t kCheckInterval = 1024;
	const uint32_t count = state.levels[0].count, sample = std::min(count, kCentreSample);
	std::vector<double> sum(state.options.dims);
	std::vector<float> scratch(state.options.dims);
	for (uint32_t i = 0; i < sample; i++) {
		add_to_sum(state, static_cast<uint32_t>(uint64_t{i} * count / sample), scratch, sum);
		if ((i + 1) % kCheckInterval == 0 && interrupts.check())
			return {};
	}
	std::vector<float> mean(state.options.dims);
	for (size_t i = 0; i < mean.size(); i++)
		mean[i] = static_cast<float>(sum[i] / sample);
	return mean;
}

/* False when interrupts ended it. */
bool fix_centre(GraphState &state, const Interrupts &interrupts)
{
	const BuildOptions &options = state.options;
	const std::vector<float> mean = mean_of_values(state, interrupts);
	if (mean.empty())
		return false;
	state.space.init(state.arena.arena(), options.metric, options.element, options.dims, options.code_bits,
					 options.seed, mean.data());
	state.has_centre = true;
	return true;
}

} /* namespace */

int level_of_row(const RowId &row, int m) noexcept
{
	const uint64_t key = uint64_t{row.block_high} << 32 | uint64_t{row.block_low} << 16 | row.offset;
	/* 53 random bits as a number in (0, 1]. */
	const double uniform = static_cast<double>((mix(key + 0x9e3779b97f4a7c15u) >> 11) + 1) * 0x1p-53;
	const double level = std::floor(-std::log(uniform) / std::log(static_cast<double>(m)));
	return static_cast<int>(std::min(level, static_cast<double>(kMaxLevel)));
}

GraphBuilder::~GraphBuilder()
{
	delete state_;
}

Status GraphBuilder::init(const BuildOptions &options) noexcept
{
	const Status status = check_options(options);
	if (!status.is_ok())
		return status;
	state_ = new (std::nothrow) State();
	if (state_ == nullptr)
		return out_of_memory();
	state_->options = options;
	state_->layouts[0] = layout_of(options, 0);
	state_->layouts[1] = layout_of(options, 1);
	state_->distance.init(options.metric, options.element, options.dims, kernels());
	/* Address space only. A level has at most about half of the records of the one below; one
	 * that outgrows its part, because those below went to files, does so too. */
	const size_t limit = std::min(options.memory_limit, size_t{1} << 42);
	for (int l = 0; l <= kMaxLevel; l++) {
		Level &level = state_->levels[l];
		level.layout = &state_->layouts[l > 0];
		level.stride = stride_of(*level.layout);
		if (!level.records.reserve((limit >> std::max(l - 1, 0)) + level.stride * 1024, options.threads))
			return out_of_memory();
	}
	if (!state_->values.reserve(limit, options.threads))
		return out_of_memory();
	if (state_->links_by_batches() &&
		!state_->workspace.reserve(limit + batch_workspace_bytes(options, state_->layouts[0], 1024)))
		return out_of_memory();
	return Status::ok();
}

namespace {

size_t memory_of_threads(const GraphState &state)
{
	return Linker::memory_needed(state.options, state.layouts[0]) * state.options.threads + memory_of_batches(state);
}

size_t workspace_with_next_node(const GraphState &state)
{
	return state.links_by_batches()
			   ? batch_workspace_bytes(state.options, state.layouts[0], size_t{state.levels[0].count} + 1)
			   : state.workspace_used;
}

/* Beyond the limit there may be nothing left that is worth a file. */
bool fits_limit(GraphState &state, int level, size_t value_bytes)
{
	for (int l = 0; l <= level; l++)
		if (!state.levels[l].has_room())
			return state.largest_in_memory() == nullptr;
	size_t more = state.levels[0].stride + level * state.levels[1].stride + kBytesPerNode;
	if (!state.layouts[0].inline_value())
		more += round_up(value_bytes, 8);
	if (!state.workspace.in_file())
		more += workspace_with_next_node(state) - state.workspace_used;
	return state.memory_used() + memory_of_threads(state) + more <= state.options.memory_limit ||
		   state.largest_in_memory() == nullptr;
}

/* Copies a value stored apart; false when out of memory. */
bool append_value(GraphState &state, const void *data, size_t bytes, NodeHeader *header)
{
	const size_t place = state.values_used, end = place + round_up(bytes, 8);
	if (!state.values.grow_to(end))
		return false;
	memcpy(state.values.data() + place, data, bytes);
	header->value_block = static_cast<uint32_t>(place / 8);
	header->value_item = static_cast<uint16_t>(place / 8 >> 32);
	state.values_used = end;
	return true;
}

/* Appends a node's records from level `first` to header.top_level. `below` is its record under those. */
bool append_records(GraphState &state, const NodeHeader &header, const Value &value, size_t bytes, int first = 0,
					uint32_t below = 0)
{
	for (int l = first; l <= header.top_level; l++) {
		Level &level = state.levels[l];
		const uint32_t id = level.count;
		if (!level.append())
			return false;
		const NodeRecord record = level.record(id);
		record.header() = header;
		record.header().level = static_cast<uint8_t>(l);
		record.header().up = kNoNode;
		if (l > 0) {
			record.header().down = below;
			record.header().row_count = 0;
			state.levels[l - 1].record(below).header().up = id;
		}
		if (level.layout->inline_value())
			memcpy(record.value(), value.data, bytes);
		below = id;
	}
	return true;
}

/* Twins stay on level 0, so their head takes the highest level of their rows. Otherwise a value that thousands of rows
 * share could be as hard to find as one outlier. Returns the head if a row for the chain's last node should raise it. */
uint32_t head_to_raise(const GraphState &state, uint32_t last, int level)
{
	/* A longer chain has had a row of this level before. */
	const double most_steps = level > 0 ? std::pow(state.options.m, level) : 0;
	const auto header = [&](uint32_t id) -> const NodeHeader & { return state.levels[0].record(id).header(); };
	uint32_t head = last;
	for (uint32_t steps = 0; steps < most_steps && header(head).spare != 0; steps++)
		head = header(head).spare - 1;
	const bool is_head = head != last && header(head).spare == 0;
	return is_head && head >= state.linked && header(head).top_level < level ? head : kNoNode;
}

bool raise_node(GraphState &state, uint32_t id, int level, const Value &value, size_t bytes)
{
	const int top = state.levels[0].record(id).header().top_level;
	for (int l = 0; l <= top; l++)
		state.levels[l].record(state.ascend_to(l, id)).header().top_level = static_cast<uint8_t>(level);
	return append_records(state, state.levels[0].record(id).header(), value, bytes, top + 1, state.ascend_to(top, id));
}

} /* namespace */

Status GraphBuilder::add(const RowId &row, const Value &value, bool *fits) noexcept
{
	GraphState &state = *state_;
	const size_t bytes = value_size(state.options.element, state.options.dims, value.data);
	const uint64_t hash = hash_value(value.data, bytes);
	if (!state.twins.make_room())
		return out_of_memory();
	TwinTable::Entry *entry = state.twins.find(hash, [&](uint32_t id) { return state.is_value_of(id, value, bytes); });
	*fits = true;
	const bool twin = entry->node_plus_one != 0;
	const int row_level = level_of_row(row, state.options.m);
	if (twin) {
		if (const uint32_t head = head_to_raise(state, entry->node_plus_one - 1, row_level); head != kNoNode) {
			*fits = fits_limit(state, row_level, bytes);
			if (!*fits)
				return Status::ok();
			if (!raise_node(state, head, row_level, value, bytes))
				return no_room();
		}
		NodeHeader &header = state.levels[0].record(entry->node_plus_one - 1).header();
		if (header.row_count < kMaxRowsPerNode) {
			header.rows[header.row_count++] = row;
			return Status::ok();
		}
	}
	const int level = twin ? 0 : row_level;
	if (state.levels[0].count == kNoNode - 1)
		return Status::error(ErrorKind::kLimitExceeded, "a graph cannot have more than %u nodes", kNoNode - 1);
	if (!fits_limit(state, level, bytes)) {
		*fits = false;
		return Status::ok();
	}
	NodeHeader header = {};
	header.state = NodeState::kLive;
	header.top_level = static_cast<uint8_t>(level);
	header.row_count = 1;
	header.rows[0] = row;
	header.norm = value.norm;
	header.spare = entry->node_plus_one; /* the twin to be linked to */
	const uint32_t id = state.levels[0].count;
	state.workspace_used = workspace_with_next_node(state);
	if (!state.workspace.grow_to(state.workspace_used) ||
		(!state.layouts[0].inline_value() && !append_value(state, value.data, bytes, &header)) ||
		!append_records(state, header, value, bytes))
		return no_room();
	state.twins.set(entry, hash, id);
	return Status::ok();
}

Status GraphBuilder::move_to_file(int fd, const Interrupts &interrupts) noexcept
{
	GraphState &state = *state_;
	if (state.held_in_memory == kNoNode)
		state.held_in_memory = state.levels[0].count;
	if (state.largest_in_memory()->move_to_file(fd, interrupts))
		return Status::ok();
	return errno == EINTR ? cancelled() : no_room();
}

size_t GraphBuilder::bytes_to_move() const noexcept
{
	const MappedBytes *largest = state_->largest_in_memory();
	return largest == nullptr ? 0 : largest->usable();
}

size_t GraphBuilder::bytes_in_files() const noexcept
{
	size_t bytes = state_->values.in_file() ? state_->values.usable() : 0;
	if (state_->workspace.in_file())
		bytes += state_->workspace.usable();
	for (const Level &level : state_->levels)
		if (level.records.in_file())
			bytes += level.records.usable();
	return bytes;
}

size_t GraphBuilder::bytes_to_cache() const noexcept
{
	const bool reads_values_once = state_->links_by_batches() && !state_->layouts[0].coded();
	return bytes_in_files() - (reads_values_once && state_->values.in_file() ? state_->values.usable() : 0);
}

void GraphBuilder::limit_threads(int threads) noexcept
{
	state_->options.threads = std::clamp(threads, 1, state_->options.threads);
}

Status GraphBuilder::link_pending(const Interrupts &interrupts, std::atomic<uint64_t> *progress) noexcept
{
	GraphState &state = *state_;
	if (state.linked == state.levels[0].count)
		return Status::ok();
	try {
		if (state.options.code_bits != 0 && !state.has_centre && !fix_centre(state, interrupts))
			return cancelled();
		Team team(state.options.threads, interrupts, [&state, blocks = blocks_read()] { look_at_disk(state, blocks); });
		std::atomic<uint64_t> unwatched{0};
		Inserters inserters = {state, team, progress != nullptr ? *progress : unwatched};
		if (state.links_by_batches())
			link_all_at_once(inserters);
		while (state.linked < state.levels[0].count)
			link_round(inserters);
		inserters.link_twins();
		return connect_all(state, inserters.linker(0), interrupts) ? Status::ok() : cancelled();
	} catch (const Team::Cancelled &) {
		return cancelled();
	} catch (const std::bad_alloc &) {
		return out_of_memory();
	}
}

Status GraphBuilder::page_order(const Interrupts &interrupts, uint32_t *order) noexcept
{
	state_->twins.release();
	try {
		return breadth_first_order(*state_, 0, interrupts, order) ? Status::ok() : cancelled();
	} catch (const std::bad_alloc &) {
		return out_of_memory();
	}
}

uint32_t GraphBuilder::node_count() const noexcept
{
	return state_->levels[0].count;
}
uint32_t GraphBuilder::upper_count(int level) const noexcept
{
	return state_->levels[level].count;
}
int GraphBuilder::top_level() const noexcept
{
	return state_->entry().level;
}
uint32_t GraphBuilder::entry_point() const noexcept
{
	return state_->entry().id;
}
const NodeLayout &GraphBuilder::layout(int level) const noexcept
{
	return state_->layouts[level > 0];
}
NodeRecord GraphBuilder::record(int level, uint32_t id) noexcept
{
	return state_->levels[level].record(id);
}
void GraphBuilder::read_ahead(uint32_t id) const noexcept
{
	state_->read_value_ahead(id);
}
/* A dense value is found by its id, so it outlasts the reference in its record. */
Value GraphBuilder::value(uint32_t id) const noexcept
{
	if (!state_->has_dense_values_apart())
		return state_->value(0, id);
	return {state_->values.data() + id * state_->value_stride(), state_->levels[0].record(id).header().norm};
}
uint32_t GraphBuilder::ground_id(int level, uint32_t id) const noexcept
{
	return state_->descend_to(0, level, id);
}
const float *GraphBuilder::centre() const noexcept
{
	return state_->has_centre ? state_->space.centre : nullptr;
}
size_t GraphBuilder::memory_used() const noexcept
{
	return state_->memory_used() + memory_of_threads(*state_);
}

} /* namespace vecext::hnsw */
