/* cells.cpp: see cells.h. */
#include "core/batch/cells.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <numeric>

namespace vecext::batch {

namespace {

constexpr uint32_t kCentresPerCell = 32;
constexpr uint32_t kMostFlatCentres = 256;
constexpr double kUneven = 3; /* see train() */

size_t bytes_per_panel(uint32_t dims)
{
	return sizeof(PanelHead) + size_t{dims} * kPanelRows;
}

/* The mean is stretched to the length of its rows. Short means would attract most rows. */
void set_centre(const RoundedRows &rows, std::span<const uint32_t> members, const RoundedRows &centres, uint32_t cell,
				bool by_angle)
{
	std::vector<float> mean(rows.dims());
	const float share = 1 / static_cast<float>(members.size());
	float bias[2] = {};
	for (const uint32_t row : members)
		rows.announce(row);
	for (const uint32_t row : members) {
		const int8_t *elements = rows[row];
		const float unit = rows.tail(row).unit * share;
		for (float &sum : mean)
			sum += static_cast<float>(*elements++) * unit;
		for (const Measure by : {kEuclidean, kGraphMetric})
			bias[by] += rows.tail(row).bias[by] * share;
	}
	centres.set(cell, mean.data());
	RowTail &tail = centres.tail(cell);
	if (by_angle)
		bias[kEuclidean] = 1;
	if (const float stretch = std::sqrt(bias[kEuclidean] / tail.bias[kEuclidean]); std::isfinite(stretch))
		tail.unit *= stretch;
	std::ranges::copy(bias, tail.bias);
}

} /* namespace */

void SearchTeam::run_batches(size_t count, const std::function<void(LeafSearch &, size_t, size_t)> &job)
{
	constexpr size_t kFewestGuests = 32;
	const size_t threads = searches.size(), turns = (count + threads * most_guests - 1) / (threads * most_guests);
	const size_t batches = std::min(turns * threads, (count + kFewestGuests - 1) / kFewestGuests);
	team.run(batches,
			 [&](int member, size_t i) { job(searches[member], i * count / batches, (i + 1) * count / batches); });
}

/* Each cell may waste a panel. Its centre takes less than four rows, with all that is above it. */
size_t Cells::bytes_for(size_t count, uint32_t dims)
{
	const size_t cells = count / kRowsPerCell + 4;
	return count * 2 * sizeof(uint32_t) + (count / kPanelRows + cells) * bytes_per_panel(dims) +
		   4 * cells * RoundedRows::bytes_per_row(dims);
}

Cells::Cells(SearchTeam &team, Workspace &workspace, const RoundedRows &rows, uint32_t count, uint32_t most_flat,
			 uint32_t rows_per_cell)
{
	const size_t size = count <= most_flat ? kRowsPerCell : rows_per_cell;
	panels_.rows = count;
	panels_.cells = static_cast<uint32_t>((count + size - 1) / size);
	members_ = workspace.take<uint32_t>(count);
	first_member_ = workspace.take<uint32_t>(panels_.cells + 1);
	if (count > most_flat) {
		cluster(team, workspace, rows);
	} else {
		std::iota(members_.begin(), members_.end(), 0);
		for (size_t cell = 0; cell <= panels_.cells; cell++)
			first_member_[cell] = static_cast<uint32_t>(std::min<size_t>(cell * size, count));
	}
	pack(team.team, workspace, rows);
}

uint32_t Cells::learn_centres(SearchTeam &team, Workspace workspace, const RoundedRows &rows, uint32_t count,
							  const Training &training, const RoundedRows &centres)
{
	Cells cells;
	cells.panels_.rows = count;
	cells.probes_for_home_ = training.probes;
	cells.members_ = workspace.take<uint32_t>(count);
	cells.first_member_ = workspace.take<uint32_t>(training.cells + 1);
	cells.seed_cells();
	for (uint32_t step = 0; step < training.steps; step++)
		cells.assign(team, workspace, rows, 1, true);
	cells.drop_empty_cells();
	cells.set_centres(team.team, rows, centres, true);
	return cells.panels_.cells;
}

/* Where lengths differ much, the shortest centres attract most rows. Then cells are formed by angle. */
void Cells::cluster(SearchTeam &team, Workspace &workspace, const RoundedRows &rows)
{
	const std::span<uint32_t> all_cells = first_member_;
	const auto train_anew = [&](bool by_angle) {
		first_member_ = all_cells;
		return train(team, workspace, rows, by_angle);
	};
	bool by_angle = false;
	if (const double unevenness = train_anew(false); unevenness > kUneven) {
		by_angle = train_anew(true) < unevenness;
		if (!by_angle)
			train_anew(false);
	}
	assign(team, workspace, rows, 1, by_angle);
	find_centres(team, workspace, rows, false);
}

/* Two steps of k-means on a sample. Returns how many times larger a row's cell is than if all were equal. */
double Cells::train(SearchTeam &team, const Workspace &workspace, const RoundedRows &rows, bool by_angle)
{
	constexpr uint32_t kSamplePerCell = 30;
	const auto cells = static_cast<uint32_t>(first_member_.size() - 1);
	const uint32_t size = panels_.rows / cells;
	seed_cells();
	for (int step = 0; step < 2; step++)
		assign(team, workspace, rows, std::max(size / kSamplePerCell, 1U), by_angle);
	uint64_t pairs = 0;
	for (uint32_t cell = 0; cell < panels_.cells; cell++)
		pairs += members_of(cell).size() * members_of(cell).size();
	return static_cast<double>(pairs) * cells / first_member_.back() / first_member_.back();
}

/* Gives each cell one row. */
void Cells::seed_cells()
{
	const auto cells = static_cast<uint32_t>(first_member_.size() - 1);
	std::iota(first_member_.begin(), first_member_.end(), 0);
	for (uint32_t cell = 0; cell < cells; cell++)
		members_[cell] = cell * (panels_.rows / cells);
}

void Cells::drop_empty_cells()
{
	first_member_ = {first_member_.begin(), std::unique(first_member_.begin(), first_member_.end())};
	panels_.cells = static_cast<uint32_t>(first_member_.size() - 1);
}

void Cells::set_centres(Team &team, const RoundedRows &rows, const RoundedRows &centres, bool by_angle) const
{
	team.run(panels_.cells, [&](int, size_t cell) {
		const std::span<const uint32_t> members = members_of(cell);
		set_centre(rows, members.first(std::min(members.size(), kMostInPanels)), centres, static_cast<uint32_t>(cell),
				   by_angle);
	});
}

void Cells::find_centres(SearchTeam &team, Workspace &workspace, const RoundedRows &rows, bool by_angle)
{
	drop_empty_cells();
	const RoundedRows centres(workspace, panels_.cells, rows.dims());
	set_centres(team.team, rows, centres, by_angle);
	centres_ = std::make_unique<Cells>(team, workspace, centres, panels_.cells, kMostFlatCentres, kCentresPerCell);
}

/* A step of k-means. It puts every `step`-th row into the cell of its nearest centre. */
void Cells::assign(SearchTeam &team, Workspace workspace, const RoundedRows &rows, uint32_t step, bool by_angle)
{
	find_centres(team, workspace, rows, by_angle);
	const std::span<uint32_t> homes = workspace.take<uint32_t>(panels_.rows / step);
	std::ranges::fill(first_member_, 0);
	team.run_batches(homes.size(), [&](LeafSearch &search, size_t first, size_t end) {
		for (size_t i = first; i < end; i++)
			rows.announce(members_[i] = static_cast<uint32_t>(i * step));
		for (const NearRow &home :
			 centres_->nearest(search, rows, members_.subspan(first, end - first), {kEuclidean, 1, probes_for_home_}))
			std::atomic_ref(first_member_[homes[first++] = home.row])++;
	});
	std::partial_sum(first_member_.begin(), first_member_.end(), first_member_.begin());
	for (size_t i = homes.size(); i-- > 0;) {
		members_[--first_member_[homes[i]]] = static_cast<uint32_t>(i * step);
		if (i % kMostInPanels == 0)
			team.team.poll(0);
	}
}

void Cells::pack(Team &team, Workspace &workspace, const RoundedRows &rows)
{
	const std::span<uint32_t> first_panel = workspace.take<uint32_t>(panels_.cells + 1);
	const auto packed = [&](size_t cell) {
		return members_of(cell).first(std::min(members_of(cell).size(), kMostInPanels));
	};
	first_panel[0] = 0;
	for (size_t cell = 0; cell < panels_.cells; cell++)
		first_panel[cell + 1] =
			first_panel[cell] + static_cast<uint32_t>(packed(cell).size() + kPanelRows - 1) / kPanelRows;
	const size_t bytes = bytes_per_panel(rows.dims());
	uint8_t *panels = workspace.take<uint8_t>(first_panel.back() * bytes).data();
	team.run(panels_.cells, [&](int, size_t cell) {
		for (const uint32_t row : packed(cell))
			rows.announce(row);
		for (size_t panel = first_panel[cell], first = 0; panel < first_panel[cell + 1]; panel++, first += kPanelRows)
			fill_panel(rows, packed(cell).subspan(first), panels + panel * bytes);
	});
	panels_ = {rows.dims(), panels_.rows, panels_.cells, first_panel.data(), panels, bytes};
}

std::span<NearRow> Cells::nearest(LeafSearch &search, const RoundedRows &rows, std::span<const uint32_t> guests,
								  const Wanted &wanted, LeafDevice *device) const
{
	const uint32_t probes = centres_ ? std::min(wanted.probes, panels_.cells) : panels_.cells;
	std::span<const NearRow> near;
	if (probes < panels_.cells)
		near = centres_->nearest(search, rows, guests, {wanted.measure, probes, std::max(probes / 2, kProbesForHome)});
	const std::span<uint32_t> cells = search.probes(guests.size() * probes);
	std::ranges::transform(near, cells.begin(), &NearRow::row);
	for (size_t first = near.size(); first < cells.size(); first += probes)
		std::iota(&cells[first], &cells[first] + probes, 0);
	return search.nearest(panels_,
						  {rows[0], rows.row_bytes(), guests.data(), static_cast<uint32_t>(guests.size()), cells.data(),
						   probes, wanted.k, wanted.measure, wanted.only_earlier},
						  device);
}

} /* namespace vecext::batch */
