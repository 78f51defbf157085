/*
 * batch_link.cpp: see batch_link.h.
 *
 * A *row* is a node's place in an order that is shuffled and then sorted by level, highest first. Each row
 * chooses among earlier ones. So early rows get long edges, and one choice serves all levels.
 */
#include "core/hnsw/batch_link.h"

#include <numeric>
#include <random>

#include "core/batch/choice.h"
#include "vecext/hnsw/select.h"

namespace vecext::hnsw {

namespace {

using batch::NearRow;

constexpr uint32_t kRowsPerPoll = 4096;

batch::ChoiceOptions choice_options(const BuildOptions &options, const NodeLayout &layout)
{
	const auto m = static_cast<uint32_t>(options.m);
	return {padded_dims(options.dims), candidates_for(layout, m, static_cast<uint32_t>(options.ef_construction)),
			neighbours_at_first(layout, m) * 5 / 4};
}

/* For each row of a level, the rows that chose it. */
class BackEdges {
public:
	static size_t bytes_for(size_t rows, uint32_t edges)
	{
		return (rows + 1) * (sizeof(uint64_t) + edges * sizeof(uint32_t));
	}

	/* Each thread reads all choices, and keeps those of its own rows. That is cheaper than atomic counters. */
	BackEdges(Team &team, batch::Workspace workspace, const batch::Choice &choice, uint32_t count)
		: first_(workspace.take<uint64_t>(size_t{count} + 1))
	{
		const auto for_each_edge = [&](auto f) {
			const uint64_t parts = team.threads();
			team.run(parts, [&](int member, size_t part) {
				/* Early rows are chosen more often, so their parts are shorter. */
				const uint64_t begin = count * part * part / (parts * parts),
							   end = count * (part + 1) * (part + 1) / (parts * parts);
				for (auto row = static_cast<uint32_t>(begin); row < count; row++) {
					for (const uint32_t other : choice.chosen(row))
						if (other - begin < end - begin)
							f(row, other);
					if (row % kRowsPerPoll == 0)
						team.poll(member);
				}
			});
		};
		std::ranges::fill(first_, 0);
		for_each_edge([&](uint32_t, uint32_t other) { first_[other]++; });
		std::partial_sum(first_.begin(), first_.end(), first_.begin());
		rows_ = workspace.take<uint32_t>(first_.back());
		for_each_edge([&](uint32_t row, uint32_t other) { rows_[--first_[other]] = row; });
	}

	std::span<const uint32_t> to(size_t row) const { return rows_.subspan(first_[row], first_[row + 1] - first_[row]); }

private:
	std::span<uint64_t> first_;
	std::span<uint32_t> rows_;
};

class BatchLinker {
public:
	BatchLinker(GraphState &state, Team &team)
		: state_(state), team_(team), workspace_(state.workspace, &state.waits_for_disk), records_(order_rows()),
		  choice_(choice_options(state.options, state.layouts[0]), state.space, workspace_,
				  static_cast<uint32_t>(records_.size())),
		  scratch_(team.threads())
	{
		for (Scratch &scratch : scratch_) {
			scratch.floats.resize(size_t{3} * state.space.padded);
			scratch.code.resize(code_bytes(state.space.padded, state.space.bits) / sizeof(uint64_t));
		}
	}

	std::vector<UnlinkedNode> link(size_t thread_bytes, std::atomic<uint64_t> &progress)
	{
		round_rows();
		choice_.choose(0, {team_, workspace_, thread_bytes, state_.options.device, &progress});
		std::vector<UnlinkedNode> left;
		for (uint32_t row = 0; row < records_.size(); row++)
			if (choice_.is_blurred(row))
				left.push_back({records_[row], records_[choice_.stand_in(row)]});
		for (const uint32_t id : twins_)
			left.push_back({id, kNoNode});
		for (int level = 0; level <= kMaxLevel && state_.levels[level].count > 0; level++)
			write_level(level, progress);
		return left;
	}

private:
	struct alignas(64) Scratch {
		std::vector<NearRow> edges;
		std::vector<float> distances, floats;
		std::vector<uint64_t> code;
	};

	/* Returns the id of each row, and sets twins_. The shuffle is spelled out, so that all libraries give the same. */
	std::span<uint32_t> order_rows()
	{
		const std::span<uint32_t> ids = workspace_.take<uint32_t>(state_.levels[0].count);
		uint32_t placed[kMaxLevel + 1] = {}, count = 0;
		std::mt19937_64 random(state_.options.seed);
		for (uint32_t id = 0; id < ids.size(); id++) {
			if (id % kRowsPerPoll == 0)
				team_.poll(0);
			if (ids.size() - id > kRecordsAhead)
				state_.read_ahead(state_.levels[0], id + kRecordsAhead, sizeof(NodeHeader));
			const NodeHeader &header = state_.levels[0].record(id).header();
			if (header.spare != 0) {
				ids[ids.size() - 1 - (id - count)] = id;
				continue;
			}
			const int level = header.top_level;
			uint32_t *peers = &ids[level == kMaxLevel ? 0 : state_.levels[level + 1].count];
			const uint32_t last = placed[level]++;
			peers[last] = id;
			std::swap(peers[last], peers[random() % (last + 1)]);
			count++;
		}
		twins_ = ids.subspan(count);
		std::ranges::reverse(twins_);
		return ids.first(count);
	}

	/* In the order of rows: scattered writes to a file cost more than scattered reads. */
	void round_rows()
	{
		team_.for_each(records_.size(), [&](int member, size_t row) {
			if (records_.size() - row > kRecordsAhead && state_.reads_ahead())
				state_.read_value_ahead(records_[row + kRecordsAhead]);
			choice_.set_row(static_cast<uint32_t>(row), state_.value(0, records_[row]), scratch_[member].floats.data());
		});
	}

	void write_level(int level, std::atomic<uint64_t> &progress)
	{
		if (level > 0) {
			records_ = records_.first(state_.levels[level].count);
			team_.for_each(records_.size(), [&](int, size_t row) {
				records_[row] = state_.levels[level - 1].record(records_[row]).header().up;
			});
		}
		const BackEdges back(team_, workspace_, choice_, static_cast<uint32_t>(records_.size()));
		team_.for_each(records_.size(), [&](int member, size_t i) {
			const uint32_t row = level == 0 ? choice_.rows_by_cell()[i] : static_cast<uint32_t>(i);
			if (choice_.is_blurred(row))
				return;
			gather_edges(row, back.to(row), state_.levels[level].layout->slots, scratch_[member]);
			write_edges(level, records_[row], scratch_[member]);
			if (const uint32_t rows = state_.levels[level].record(records_[row]).header().row_count; rows > 1)
				progress += rows - 1;
		});
		state_.set_entry({level, records_[0]});
	}

	void gather_edges(uint32_t row, std::span<const uint32_t> back, uint32_t slots, Scratch &scratch) const
	{
		std::vector<NearRow> &edges = scratch.edges;
		edges.clear();
		for (const std::span<const uint32_t> others : {choice_.chosen(row), back})
			for (const uint32_t other : others)
				edges.push_back({0, other});
		const size_t most = slots - kSlotsLeftFree;
		if (edges.size() <= most)
			return;
		choice_.sort(row, edges, scratch.distances);
		edges.resize(edges.size() > slots ? choice_.select(row, edges, most, scratch.distances) : most);
	}

	/* Codes come from the exact values, because rounding would blur those of short edges. */
	void write_edges(int level, uint32_t id, Scratch &scratch) const
	{
		const NodeRecord record = state_.levels[level].record(id);
		const bool coded = record.layout->coded(), by_product = state_.options.metric == Metric::kInnerProduct;
		float *own = scratch.floats.data(), *other = own + state_.space.padded, *residual = other + state_.space.padded;
		ProjectedValue from = {state_.value(level, id), own, 0};
		for (NearRow &edge : scratch.edges) {
			edge.row = records_[edge.row];
			if (coded)
				state_.announce_value(level, edge.row);
		}
		if (coded) {
			state_.space.project(from.value, own);
			from.norm_squared = by_product ? -state_.distance(from.value, from.value) : 0;
		}
		for (uint32_t slot = 0; const NearRow &edge : scratch.edges) {
			CodeFactors factors = {};
			if (coded) {
				const Value value = state_.value(level, edge.row);
				state_.space.project(value, other);
				factors =
					encode_edge(state_.space, from, {value, other, 0},
								by_product ? state_.distance(from.value, value) : 0, residual, scratch.code.data());
			}
			set_edge(record, slot++, edge.row, factors, scratch.code.data());
		}
	}

	GraphState &state_;
	Team &team_;
	batch::Workspace workspace_;
	std::span<uint32_t> twins_;
	std::span<uint32_t> records_; /* by row: the id on the level that is being written */
	batch::Choice choice_;
	std::vector<Scratch> scratch_; /* by member */
};

} /* namespace */

size_t batch_workspace_bytes(const BuildOptions &options, const NodeLayout &layout, size_t nodes) noexcept
{
	const batch::ChoiceOptions choice = choice_options(options, layout);
	return nodes * sizeof(uint32_t) + choice.bytes_kept(nodes) +
		   std::max(choice.bytes_passing(nodes), BackEdges::bytes_for(nodes, choice.edges));
}

size_t batch_thread_bytes(const BuildOptions &options, const NodeLayout &layout, size_t nodes) noexcept
{
	return choice_options(options, layout).bytes_for_threads(nodes, options.threads);
}

std::vector<UnlinkedNode> link_by_batches(GraphState &state, Team &team, size_t thread_bytes,
										  std::atomic<uint64_t> &progress)
{
	return BatchLinker(state, team).link(thread_bytes, progress);
}

} /* namespace vecext::hnsw */
