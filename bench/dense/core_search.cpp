/*
 * core_search.cpp: the search of a packed graph without PostgreSQL, for systems.py.
 *
 * It builds the graph as CREATE INDEX does, and packs it as the server does. A search has the server's
 * end rule, and measures the best nodes by their floats. Distances are Euclidean.
 */
#include <sys/mman.h>

#include <algorithm>
#include <memory>
#include <memory_resource>
#include <stdexcept>
#include <vector>

#include "vecext/hnsw/build.h"
#include "vecext/packed/walk.h"
#include "vecext/packed/writer.h"

namespace vecext::bench {

namespace {

constexpr Metric kMetric = Metric::kL2;
constexpr ElementType kElement = ElementType::kFloat32;
constexpr uint64_t kRotationSeed = 7;

void require(bool condition)
{
	if (!condition)
		throw std::runtime_error("the core failed");
}

struct Rows {
	const float *values;
	uint32_t count, dims;

	hnsw::Value operator[](size_t row) const { return {values + row * dims, 0}; }
};

hnsw::RowId row_id(uint32_t row)
{
	return {static_cast<uint16_t>(row >> 16), static_cast<uint16_t>(row), 1};
}

uint32_t row_number(const hnsw::RowId &row)
{
	return uint32_t{row.block_high} << 16 | row.block_low;
}

void build_graph(const Rows &rows, const hnsw::BuildOptions &options, hnsw::GraphBuilder &builder)
{
	require(builder.init(options).is_ok());
	for (uint32_t row = 0; row < rows.count; row++) {
		bool fits = false;
		require(builder.add(row_id(row), rows[row], &fits).is_ok() && fits);
	}
	require(builder.link_pending({}, nullptr).is_ok());
}

/* Zeros, in huge pages where the system gives them. */
class HugeBlock {
public:
	explicit HugeBlock(size_t bytes)
		: bytes_(bytes), memory_(mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0))
	{
		require(memory_ != MAP_FAILED);
		madvise(memory_, bytes, MADV_HUGEPAGE);
	}
	HugeBlock(const HugeBlock &) = delete;
	HugeBlock &operator=(const HugeBlock &) = delete;
	~HugeBlock() { munmap(memory_, bytes_); }

	std::byte *data() const { return static_cast<std::byte *>(memory_); }

private:
	size_t bytes_;
	void *memory_;
};

/* The builder numbers each level from 0. Here a level's nodes follow those of the level below. */
class Levels {
public:
	explicit Levels(hnsw::GraphBuilder &builder) : builder_(builder), first_{0, builder.node_count()}
	{
		for (int level = 1; level <= builder.top_level(); level++)
			first_.push_back(first_.back() + builder.upper_count(level));
	}

	uint32_t nodes() const { return first_.back(); }
	uint32_t entry() const { return first_[builder_.top_level()] + builder_.entry_point(); }

	/* With the new numbers. Valid until the next call. */
	hnsw::ConstNodeRecord record(uint32_t node)
	{
		const int level = level_of(node);
		const hnsw::NodeRecord own = builder_.record(level, node - first_[level]);
		bytes_.assign(own.bytes, own.bytes + own.layout->record_bytes);
		const hnsw::NodeRecord record = {bytes_.data(), own.layout};
		for (uint32_t &id : std::span(record.ids(), record.header().slots_used))
			id += id != hnsw::kNoNode ? first_[level] : 0;
		if (level > 0)
			record.header().down += first_[level - 1];
		return {record.bytes, record.layout};
	}

	hnsw::Value value(uint32_t node)
	{
		while (level_of(node) > 0)
			node = record(node).header().down;
		return builder_.value(node);
	}

private:
	int level_of(uint32_t node) const
	{
		return static_cast<int>(std::upper_bound(first_.begin(), first_.end(), node) - first_.begin()) - 1;
	}

	hnsw::GraphBuilder &builder_;
	std::vector<uint32_t> first_;
	std::vector<uint8_t> bytes_;
};

struct Neighbour {
	float distance;
	uint32_t row;

	bool operator<(const Neighbour &other) const { return distance < other.distance; }
};

class CoreSearch {
public:
	/* `rows` must outlive it. */
	CoreSearch(const Rows &rows, const hnsw::BuildOptions &options) : rows_(rows), scratch_(size_t{1} << 20)
	{
		hnsw::GraphBuilder builder;
		build_graph(rows, options, builder);
		space_.init(memory_.arena(), kMetric, kElement, rows.dims, options.code_bits, options.seed, builder.centre());
		distance_.init(kMetric, kElement, rows.dims, kernels());
		Levels levels(builder);
		const uint32_t groups = (builder.layout(0).slots + packed::kGroupSlots - 1) / packed::kGroupSlots;
		const packed::Shape shape = {space_.padded, groups, levels.nodes() + 1, levels.nodes(), false};
		block_ = std::make_unique<HugeBlock>(shape.bytes_for(shape.records));
		graph_ = packed::Graph::view(shape, &state_, block_->data());
		pack(levels);
	}

	/* Writes k rows for each query, the nearest first. Places that it cannot fill keep their values. */
	void search_all(const float *queries, uint32_t count, uint32_t k, uint32_t ef, uint32_t *found)
	{
		for (size_t i = 0; i < count; i++) {
			std::pmr::monotonic_buffer_resource memory(scratch_.data(), scratch_.size());
			measure(propose({allocate, &memory}, {queries + i * rows_.dims, 0}, k, ef), {queries + i * rows_.dims, 0});
			for (size_t place = 0; place < std::min<size_t>(k, nearest_.size()); place++)
				found[i * k + place] = nearest_[place].row;
		}
	}

private:
	static void *allocate(void *memory, size_t bytes)
	{
		return static_cast<std::pmr::memory_resource *>(memory)->allocate(bytes, packed::kCacheLine);
	}

	void pack(Levels &levels)
	{
		packed::Writer writer;
		writer.init(memory_.arena(), graph_, &space_);
		for (uint32_t node = 0; node < levels.nodes(); node++) {
			const hnsw::NodeHeader header = levels.record(node).header();
			if (header.state == hnsw::NodeState::kLive)
				writer.add(node, header, levels.value(node));
		}
		for (uint32_t node = 0; node < levels.nodes(); node++)
			writer.link(node, levels.record(node));
		state_.entry = graph_.record_of(levels.entry());
	}

	/* The nodes that can be among the k nearest. They lie in the arena. */
	std::span<packed::Measured> propose(Arena arena, const hnsw::Value &value, uint32_t k, uint32_t ef) const
	{
		auto *projection = arena.allocate<float>(space_.padded);
		space_.project(value, projection);
		packed::Query query = {};
		packed::Walk walk;
		require(query.prepare(arena, graph_, space_, value, projection) && walk.begin(arena, graph_, &query));
		while (walk.settle(graph_, packed::end_rule(k, ef)) == packed::WalkEnd::kPaused)
			;
		const std::span<packed::Measured> nodes = walk.measured();
		if (nodes.size() <= k)
			return nodes;
		std::nth_element(nodes.begin(), nodes.begin() + k - 1, nodes.end(),
						 [](const auto &a, const auto &b) { return a.bounds.most < b.bounds.most; });
		const float horizon = nodes[k - 1].bounds.most;
		return {nodes.begin(), std::partition(nodes.begin(), nodes.end(),
											  [&](const auto &node) { return node.bounds.least <= horizon; })};
	}

	/* Of several equal rows, only the newest is found. */
	void measure(std::span<const packed::Measured> nodes, const hnsw::Value &query)
	{
		for (size_t at = 0; at < rows_.dims * sizeof(float); at += packed::kCacheLine)
			for (const packed::Measured &node : nodes)
				__builtin_prefetch(static_cast<const char *>(rows_[row_number(node.row)].data) + at);
		nearest_.clear();
		for (const packed::Measured &node : nodes)
			nearest_.push_back({distance_(query, rows_[row_number(node.row)]), row_number(node.row)});
		std::sort(nearest_.begin(), nearest_.end());
	}

	Rows rows_;
	std::vector<std::byte> scratch_;
	MallocArena memory_;
	hnsw::CodeSpace space_{};
	hnsw::GraphDistance distance_;
	std::unique_ptr<HugeBlock> block_;
	packed::State state_{};
	packed::Graph graph_{};
	std::vector<Neighbour> nearest_;
};

} /* namespace */

/* An exception ends the process. The index lasts as long as the process. */
/* NOLINTNEXTLINE(bugprone-exception-escape) */
extern "C" void *core_build(const float *values, uint32_t count, uint32_t dims, int m, int ef_construction,
							int threads) noexcept
{
	constexpr uint32_t kMostDimsForTwoBits = 160;
	const hnsw::BuildOptions options = {
		.metric = kMetric,
		.element = kElement,
		.dims = dims,
		.m = m,
		.ef_construction = ef_construction,
		.code_bits = dims <= kMostDimsForTwoBits ? 2 : 1,
		.seed = kRotationSeed,
		.threads = threads,
		.memory_limit = size_t{1} << 36,
		.value_bytes = static_cast<uint32_t>(dims * sizeof(float)),
	};
	return std::make_unique<CoreSearch>(Rows{values, count, dims}, options).release();
}

/* NOLINTNEXTLINE(bugprone-exception-escape) */
extern "C" void core_search(void *index, const float *queries, uint32_t count, uint32_t k, uint32_t ef,
							uint32_t *found) noexcept
{
	static_cast<CoreSearch *>(index)->search_all(queries, count, k, ef, found);
}

} /* namespace vecext::bench */
