/* choice.cpp: see choice.h. */
#include "core/batch/choice.h"

#include <algorithm>
#include <numeric>

#include "vecext/hnsw/centre_code.h"
#include "vecext/hnsw/select.h"

namespace vecext::batch {

namespace {

constexpr uint32_t kMostGuests = 4096;

/* A row is blurred if more than so many others lie within so many times its squared rounding error. */
constexpr size_t kFewNearCopies = 8;
constexpr float kBlur = 8;

size_t bytes_per_guest(const ChoiceOptions &options)
{
	return LeafSearch::bytes_per_guest(2 * options.probes, options.probes);
}

} /* namespace */

size_t ChoiceOptions::bytes_kept(size_t rows) const
{
	constexpr size_t kAlignments = 1024;
	return rows * (RoundedRows::bytes_per_row(dims) + (edges + 2) * sizeof(uint32_t)) + kAlignments;
}

size_t ChoiceOptions::bytes_for_threads(size_t rows, int threads) const
{
	return std::min(rows, size_t{kMostGuests} * threads) * bytes_per_guest(*this);
}

Choice::Choice(const ChoiceOptions &options, const hnsw::CodeSpace &space, Workspace &workspace, uint32_t count)
	: options_(options), space_(space), rows_(workspace, count, options.dims),
	  chosen_(workspace.take<uint32_t>(size_t{count} * options.edges)), stand_ins_(workspace.take<uint32_t>(count)),
	  by_cell_(workspace.take<uint32_t>(count))
{
	distance_.init(space.metric, space.element, space.dims, kernels());
	centre_squared_ = std::inner_product(space.centre, space.centre + space.dims, space.centre, 0.0F);
}

void Choice::set_row(uint32_t row, const hnsw::Value &value, float *scratch) const
{
	space_.project(value, scratch);
	rows_.set(row, scratch);
	stand_ins_[row] = row;
	if (space_.metric != Metric::kInnerProduct)
		return;
	/* -2 <x, y> = -2 <x - c, y - c> + (<c, c> - 2 <x, c>) + (<c, c> - 2 <y, c>) */
	RowTail &tail = rows_.tail(row);
	tail.bias[kGraphMetric] = centre_squared_ + 2 * hnsw::distance_to_centre(space_, distance_.kernels(), value,
																			 scratch, scratch + options_.dims);
	tail.weight = hnsw::comparable(distance_, value);
}

/* The first quarter of the rows is a round of its own, with wider cells, and so on. */
void Choice::choose(uint32_t first, const Means &means)
{
	constexpr uint32_t kGrowth = 4;
	const size_t guests = means.bytes_for_threads / means.team.threads() / bytes_per_guest(options_);
	SearchTeam team = {means.team, {}, std::clamp<size_t>(guests, 1, kMostGuests)};
	for (int member = 0; member < means.team.threads(); member++)
		team.searches.emplace_back(means.team, member, means.workspace);
	std::vector<uint32_t> ends = {static_cast<uint32_t>(stand_ins_.size())};
	while (ends.back() > options_.probes * Cells::kRowsPerCell && ends.back() / kGrowth > first)
		ends.push_back(ends.back() / kGrowth);
	for (uint32_t begin = first; !ends.empty(); ends.pop_back()) {
		run_round(begin, ends.back(), team, means);
		begin = ends.back();
	}
	avoid_blurred(first, means.team);
}

void Choice::run_round(uint32_t begin, uint32_t end, SearchTeam &team, const Means &means)
{
	Workspace workspace = means.workspace;
	const uint32_t probes = options_.probes;
	const Cells cells(team, workspace, rows_, end, probes * Cells::kRowsPerCell);
	const bool on_device = means.device != nullptr && means.device->load(cells.panels(), team.searches[0].waiting());
	/* Early rows make the long edges, so they get more candidates. */
	const Wanted wanted = {kGraphMetric, end < stand_ins_.size() ? 2 * probes : probes + probes / 2, probes, true};
	size_t placed = 0;
	cells.for_each_row([&, last_packed = 0U](uint32_t row, bool is_crowded_out) mutable {
		by_cell_[placed++] = row;
		if (!is_crowded_out)
			last_packed = row;
		else if (row >= begin)
			stand_ins_[row] = last_packed;
	});
	team.run_batches(end, [&](LeafSearch &search, size_t first, size_t last) {
		std::vector<uint32_t> in_turn;
		for (const uint32_t row : by_cell_.subspan(first, last - first))
			if (row >= begin && !is_blurred(row))
				rows_.announce(in_turn.emplace_back(row));
		std::vector<uint32_t> guests = in_turn;
		std::ranges::sort(guests);
		const std::span<NearRow> lists =
			cells.nearest(search, rows_, guests, wanted, on_device ? means.device : nullptr);
		std::vector<float> scratch;
		for (const uint32_t row : in_turn) {
			const size_t place = std::ranges::lower_bound(guests, row) - guests.begin();
			choose_among(row, filled_part(lists.subspan(place * wanted.k, wanted.k)), scratch);
			search.poll();
		}
		if (means.progress != nullptr)
			*means.progress += std::ranges::count_if(guests, [&](uint32_t row) { return !is_blurred(row); });
	});
}

/* The row itself if it is not blurred. */
uint32_t Choice::stand_in_among(uint32_t row, std::span<const NearRow> near) const
{
	if (near.empty())
		return 0;
	if (near.size() <= kFewNearCopies)
		return row;
	float distance = 0;
	rows_.measure(row, kEuclidean, near.subspan(kFewNearCopies, 1), &distance);
	return distance <= kBlur * rows_.rounding_error(row) ? near[0].row : row;
}

void Choice::choose_among(uint32_t row, std::span<NearRow> near, std::vector<float> &scratch)
{
	for (const NearRow &other : near)
		rows_.announce(other.row);
	stand_ins_[row] = stand_in_among(row, near);
	if (is_blurred(row))
		return;
	const std::span<uint32_t> slots = slots_of(row);
	std::ranges::fill(slots, kNoRow);
	std::ranges::transform(near.first(select(row, near, slots.size(), scratch)), slots.begin(), &NearRow::row);
}

std::span<const uint32_t> Choice::chosen(uint32_t row) const
{
	const std::span<uint32_t> slots = slots_of(row);
	return {slots.begin(), is_blurred(row) ? slots.begin() : std::ranges::find(slots, kNoRow)};
}

void Choice::avoid_blurred(uint32_t first, Team &team)
{
	bool any = false;
	for (uint32_t row = 0; row < stand_ins_.size(); row++)
		if (is_blurred(row)) {
			stand_ins_[row] = stand_ins_[stand_ins_[row]];
			any = true;
		}
	team.for_each(any ? stand_ins_.size() - first : 0, [&](int, size_t i) {
		const size_t row = first + i;
		const std::span<uint32_t> slots = slots_of(row);
		auto end = slots.begin();
		for (const uint32_t other : chosen(static_cast<uint32_t>(row)))
			if (std::find(slots.begin(), end, stand_ins_[other]) == end)
				*end++ = stand_ins_[other];
		std::fill(end, slots.end(), kNoRow);
	});
}

void Choice::sort(uint32_t row, std::span<NearRow> list, std::vector<float> &scratch) const
{
	for (const NearRow &other : list)
		rows_.announce(other.row);
	scratch.resize(list.size());
	rows_.measure(row, kGraphMetric, list, scratch.data());
	for (size_t i = 0; i < list.size(); i++)
		list[i].distance = std::isnan(scratch[i]) ? INFINITY : scratch[i];
	std::ranges::sort(list, [](const NearRow &a, const NearRow &b) { return is_nearer(a, b); });
}

/* Each neighbour that is taken removes all that it shields. That needs no branch for each pair. */
size_t Choice::select(uint32_t row, std::span<NearRow> list, size_t limit, std::vector<float> &scratch) const
{
	scratch.resize(list.size());
	const float own_weight = rows_.tail(row).weight;
	const bool may_have_hubs = hnsw::are_equally_far(list);
	size_t left = list.size();
	for (size_t taken = 1; taken < std::min(left, limit); taken++) {
		const uint32_t shield = list[taken - 1].row;
		const float weight = rows_.tail(shield).weight;
		const std::span<const NearRow> rest = list.subspan(taken, left - taken);
		rows_.measure(shield, kGraphMetric, rest, scratch.data());
		const auto shade = [&](size_t i) { return hnsw::shade_of(scratch[i] * weight, rest[i].distance * own_weight); };
		hnsw::ShadeCounts counts;
		for (size_t i = 0; may_have_hubs && i < rest.size(); i++)
			counts.add(shade(i));
		const hnsw::Shade deepest = counts.deepest_kept(taken, limit);
		left = taken;
		for (size_t i = 0; i < rest.size(); i++) {
			const bool stays = shade(i) <= deepest;
			list[left] = rest[i];
			left += stays;
		}
	}
	return std::min(left, limit);
}

} /* namespace vecext::batch */
