/* neighbour_plan.cpp: see vecext/batch/neighbour_plan.h. */
#include "vecext/batch/neighbour_plan.h"

#include <algorithm>
#include <optional>

#include "core/batch/choice.h"

namespace vecext::batch {

namespace {

ChoiceOptions choice_of(const PlanOptions &options)
{
	return {options.space->padded, options.ef_construction, options.edges};
}

size_t workspace_of_plan(const PlanOptions &options, size_t rows)
{
	return choice_of(options).bytes_kept(rows) + choice_of(options).bytes_passing(rows);
}

Status no_memory_for_plan()
{
	return Status::error(ErrorKind::kOutOfMemory, "out of memory");
}

} /* namespace */

/* An eighth is left for the threads. */
uint32_t PlanOptions::most_rows() const noexcept
{
	uint32_t rows = 0;
	for (uint32_t bit = 1U << 29; bit > 0; bit /= 2)
		if (workspace_of_plan(*this, rows | bit) <= memory_limit / 8 * 7)
			rows |= bit;
	return rows;
}

struct NeighbourPlan::State {
	PlanOptions options = {};
	hnsw::MappedBytes block;
	Workspace workspace{block};
	std::optional<Choice> choice;
	std::vector<float> scratch, distances;
	std::vector<NearRow> list;
};

NeighbourPlan::NeighbourPlan() noexcept = default;
NeighbourPlan::~NeighbourPlan() = default;

Status NeighbourPlan::init(const PlanOptions &options, uint32_t rows) noexcept
{
	try {
		state_ = std::make_unique<State>();
		state_->options = options;
		const size_t bytes = workspace_of_plan(options, rows);
		if (!state_->block.reserve(bytes) || !state_->block.grow_to(bytes))
			return no_memory_for_plan();
		state_->choice.emplace(choice_of(options), *options.space, state_->workspace, rows);
		state_->scratch.resize(size_t{2} * options.space->padded);
		return Status::ok();
	} catch (const std::bad_alloc &) {
		return no_memory_for_plan();
	}
}

void NeighbourPlan::set_row(uint32_t row, const hnsw::Value &value) noexcept
{
	state_->choice->set_row(row, value, state_->scratch.data());
}

Status NeighbourPlan::choose(uint32_t first_new, const Interrupts &interrupts) noexcept
{
	try {
		const size_t limit = state_->options.memory_limit;
		Team team(state_->options.threads, interrupts);
		state_->choice->choose(first_new, {team, state_->workspace, limit - std::min(limit, state_->block.usable())});
		return Status::ok();
	} catch (const Team::Cancelled &) {
		return Status::error(ErrorKind::kCancelled, "the choice of neighbours was cancelled");
	} catch (const std::bad_alloc &) {
		return no_memory_for_plan();
	}
}

std::span<const uint32_t> NeighbourPlan::chosen(uint32_t row) const noexcept
{
	return state_->choice->chosen(row);
}

size_t NeighbourPlan::select(uint32_t row, std::span<uint32_t> list, size_t limit) noexcept
{
	try {
		std::vector<NearRow> &near = state_->list;
		near.clear();
		for (const uint32_t other : list)
			near.push_back({0, other});
		state_->choice->sort(row, near, state_->distances);
		near.resize(state_->choice->select(row, near, limit, state_->distances));
		std::ranges::transform(near, list.begin(), &NearRow::row);
		return near.size();
	} catch (const std::bad_alloc &) {
		return 0;
	}
}

} /* namespace vecext::batch */
