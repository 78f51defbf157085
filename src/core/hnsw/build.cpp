/*
 * build.cpp: the interface of a build, and its team of threads.
 *
 * The team runs inside a PostgreSQL backend. Its threads are created with all
 * signals blocked, so that signal handlers run on the calling thread only, and
 * they call nothing of PostgreSQL. The calling thread works too and looks for
 * interrupts in between; it unblocks its own signals once the team exists, or a
 * cancel request would not be noticed.
 */
#include "vecext/hnsw/build.h"

#include <omp.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cmath>
#include <cstring>
#include <memory>
#include <new>
#include <numeric>
#include <vector>

#include "core/hnsw/connect.h"
#include "core/hnsw/link.h"
#include "core/hnsw/near_order.h"
#include "vecext/threads.h"

namespace vecext::hnsw {

namespace {

constexpr size_t kRecordUnit = 32;
constexpr auto kLookPeriod = std::chrono::milliseconds(50);
/* Points linked by one thread before others join: with nothing to find yet,
 * concurrent points would all link to the first. */
constexpr uint32_t kSerialPoints = 256;
constexpr uint32_t kCentreSample = 65536;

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
	return make_node_layout(options.metric, options.element, options.dims, options.code_bits,
							static_cast<uint32_t>(neighbours), options.value_bytes);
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

/* What the threads of a team share. */
struct Team {
	GraphState *state;
	const Interrupts *interrupts;
	std::vector<std::unique_ptr<Linker>> linkers;
	std::atomic<uint32_t> next{0};
	uint32_t end = 0;
	std::atomic<bool> stop{false};
	std::atomic<bool> failed{false}; /* out of memory */
	long faults_at_start = major_faults();

	Linker &linker(int member) const { return *linkers[static_cast<size_t>(member)]; }
	/* A few faults may be the program's own. */
	void look_at_disk() const
	{
		constexpr long kFewFaults = 1000;
		if (state->held_in_memory != kNoNode && !state->reads_ahead() && major_faults() - faults_at_start > kFewFaults)
			state->waits_for_disk = true;
	}
};

/* Does job(linker, position) until no position is left or an interrupt is pending, for
 * which the first member looks. */
template <class Job> void work(Team &team, int member, const Job &job) noexcept
{
	auto next_look = std::chrono::steady_clock::now();
	try {
		while (!team.stop.load(std::memory_order_relaxed)) {
			const uint32_t position = team.next.fetch_add(1, std::memory_order_relaxed);
			if (position >= team.end)
				break;
			job(team.linker(member), position);
			if (member == 0 && std::chrono::steady_clock::now() >= next_look) {
				next_look = std::chrono::steady_clock::now() + kLookPeriod;
				team.look_at_disk();
				if (team.interrupts->are_pending())
					team.stop = true;
			}
		}
	} catch (const std::bad_alloc &) {
		team.failed = true;
		team.stop = true;
	}
}

template <class Job> void work_together(Team &team, int threads, const Job &job)
{
	if (threads == 1) {
		work(team, 0, job);
		return;
	}
	SignalsBlocked signals;
#pragma omp parallel num_threads(threads) default(none) shared(team, signals, job)
	{
		const int member = omp_get_thread_num();
		if (member == 0)
			signals.lift();
		work(team, member, job);
	}
}

/* The same by several threads, for positions from `begin` to `end`. False when interrupts
 * ended it. Whoever claims a position does it, also when all stop for an interrupt, after
 * which they go on exactly where they were. */
template <class Job> bool run_team(Team &team, int threads, uint32_t begin, uint32_t end, const Job &job)
{
	while (static_cast<int>(team.linkers.size()) < threads)
		team.linkers.push_back(std::make_unique<Linker>(*team.state));
	team.next = begin;
	team.end = end;
	for (;;) {
		team.stop = false;
		work_together(team, threads, job);
		if (team.failed)
			throw std::bad_alloc();
		if (team.next >= end)
			return true;
		if (team.interrupts->process(team.interrupts->context))
			return false;
	}
}

/* ---- the order in which points are linked ---- */

/* Points that are linked one after the other. */
struct Round {
	uint32_t begin, end;
	std::vector<uint32_t> ids;    /* in their order; empty: as they came */
	std::vector<uint32_t> places; /* with `ids`: Linker::place_of(), by id less `begin` */
};

/* Points of a graph in memory are linked as they came; of one in files so are those that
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
 * one after the other need the same part of the graph. False when interrupts ended it. */
bool order_by_place(Team &team, Round &round)
{
	const GraphState &state = *team.state;
	const uint32_t count = round.end - round.begin;
	std::vector<uint32_t> turns;
	if (state.entry().level >= 1 && !number_by_nearness(state, 1, *team.interrupts, turns))
		return false;
	round.places.resize(count);
	const bool placed = run_team(team, state.options.threads, 0, count, [&](Linker &linker, uint32_t i) {
		if (count - i > kRecordsAhead)
			state.read_ahead(state.levels[0], round.begin + i + kRecordsAhead);
		round.places[i] = linker.place_of(round.begin + i);
	});
	if (!placed)
		return false;
	/* Counting sort: where the next point of a place goes. */
	const auto turn_of = [&](uint32_t place) { return place == kNoNode ? 0 : turns[place]; };
	std::vector<uint32_t> next(turns.size() + 2), sorted(count);
	for (uint32_t place : round.places)
		next[turn_of(place) + 1]++;
	std::partial_sum(next.begin(), next.end(), next.begin());
	for (uint32_t i = 0; i < count; i++)
		sorted[next[turn_of(round.places[i])]++] = round.begin + i;
	round.ids = dealt_to_threads(sorted, state.options.threads);
	return true;
}

/* False when interrupts ended it. */
bool link_round(Team &team, std::atomic<uint64_t> *progress)
{
	GraphState &state = *team.state;
	const bool serial = state.linked < kSerialPoints, ordered = !serial && state.linked >= state.held_in_memory;
	Round round = {state.linked, end_of_round(state), {}, {}};
	if (ordered && !order_by_place(team, round))
		return false;
	const int threads = serial ? 1 : state.options.threads;
	const bool linked = run_team(team, threads, round.begin, round.end, [&](Linker &linker, uint32_t position) {
		const uint32_t id = ordered ? round.ids[position - round.begin] : position;
		if (ordered && round.end - position > kRecordsAhead)
			state.read_ahead(state.levels[0], round.ids[position - round.begin + kRecordsAhead]);
		linker.link(id, ordered ? round.places[id - round.begin] : kNoNode);
		if (progress != nullptr)
			progress->fetch_add(state.levels[0].record(id).header().row_count, std::memory_order_relaxed);
	});
	if (linked)
		state.linked = round.end;
	return linked;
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
	if (!state_->values.reserve(limit))
		return out_of_memory();
	return Status::ok();
}

size_t GraphBuilder::bytes_per_point(const BuildOptions &options) noexcept
{
	const double upper = 1.0 / (options.m - 1); /* records above level 0, per node */
	const size_t apart = options.value_bytes == 0 && options.element != ElementType::kSparse
							 ? round_up(value_size(options.element, options.dims, nullptr), 8)
							 : 0;
	return stride_of(layout_of(options, 0)) + static_cast<size_t>(upper * stride_of(layout_of(options, 1))) + apart +
		   kBytesPerNode;
}

namespace {

size_t memory_of_threads(const GraphState &state)
{
	return Linker::memory_needed(state.options, state.layouts[0]) * state.options.threads;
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

/* Appends a node's records on levels 0 to header.top_level. */
bool append_records(GraphState &state, NodeHeader header, const Value &value, size_t bytes)
{
	if (!state.layouts[0].inline_value() && !append_value(state, value.data, bytes, &header))
		return false;
	uint32_t below = 0;
	for (int l = 0; l <= header.top_level; l++) {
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
	if (twin) {
		NodeHeader &header = state.levels[0].record(entry->node_plus_one - 1).header();
		if (header.row_count < kMaxRowsPerNode) {
			header.rows[header.row_count++] = row;
			return Status::ok();
		}
	}
	const int level = twin ? 0 : level_of_row(row, state.options.m);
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
	if (!append_records(state, header, value, bytes))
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
	for (const Level &level : state_->levels)
		if (level.records.in_file())
			bytes += level.records.usable();
	return bytes;
}

Status GraphBuilder::link_pending(const Interrupts &interrupts, std::atomic<uint64_t> *progress) noexcept
{
	GraphState &state = *state_;
	if (state.linked == state.levels[0].count)
		return Status::ok();
	try {
		if (state.layouts[0].coded() && !state.has_centre && !fix_centre(state, interrupts))
			return cancelled();
		Team team;
		team.state = &state;
		team.interrupts = &interrupts;
		while (state.linked < state.levels[0].count)
			if (!link_round(team, progress))
				return cancelled();
		Linker linker(state);
		return connect_all(state, linker, interrupts) ? Status::ok() : cancelled();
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
void GraphBuilder::read_ahead(int level, uint32_t id) const noexcept
{
	const Level &records = state_->levels[level];
	records.records.read_ahead(id * records.stride, records.stride);
}
Value GraphBuilder::value(uint32_t id) const noexcept
{
	return state_->value(0, id);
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
