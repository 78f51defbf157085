/* clusters.cpp: see clusters.h. */
#include "core/ivf/clusters.h"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <numeric>
#include <string_view>
#include <utility>

#include "core/batch/cells.h"
#include "core/quantizer/normalise.h"

namespace vecext::ivf {
namespace {

constexpr uint32_t kFewestClusters = 16, kLeastRowsPerCluster = 32;
constexpr uint32_t kSamplePerCluster = 40, kLeastSamplePerCluster = 8;
constexpr uint32_t kSampleRowsPerCentre = 3; /* the centres take a quarter of the memory, and the sample the rest */
constexpr uint32_t kTrainingSteps = 4;
/* The centres have cells in turn, and a row looks into some of them. */
constexpr uint32_t kCentresInCell = 32, kCentreProbes = 16;
constexpr uint32_t kGuestsAtOnce = 2048;

uint64_t wanted_clusters(uint64_t rows)
{
	const auto by_root = static_cast<uint64_t>(4 * std::sqrt(static_cast<double>(rows)));
	return std::min({by_root, rows / kLeastRowsPerCluster, uint64_t{kMostClusters}});
}

/* Calls work(team, workspace). The workspace has `bytes`, and room for the cells of so many centres. */
template <class Work>
Status with_team(const BuildOptions &options, uint32_t centres, uint32_t padded, size_t bytes,
				 const Work &work) noexcept
{
	try {
		bytes += 4 * (size_t{centres} + batch::Cells::kRowsPerCell) * batch::RoundedRows::bytes_per_row(padded);
		hnsw::MappedBytes block;
		if (!block.reserve(bytes) || !block.grow_to(bytes))
			throw std::bad_alloc();
		batch::Workspace workspace(block);
		Team team(options.threads, options.interrupts);
		batch::SearchTeam searches = {team, {}, kGuestsAtOnce};
		for (int member = 0; member < options.threads; member++)
			searches.searches.emplace_back(team, member, workspace);
		work(searches, workspace);
		return Status::ok();
	} catch (const Team::Cancelled &) {
		return Status::error(ErrorKind::kCancelled, "the clustering of rows was cancelled");
	} catch (const std::bad_alloc &) {
		return Status::error(ErrorKind::kOutOfMemory, "out of memory");
	}
}

} /* namespace */

Clusters::Clusters(Arena arena, const Coder &coder, const float *mean, uint64_t rows, const BuildOptions &options)
	: arena_(arena), coder_(&coder), mean_(mean), options_(options), rows_(rows)
{
	const size_t row_bytes = batch::RoundedRows::bytes_per_row(coder.padded());
	const uint64_t affordable = options.memory_limit / 4 * 3 / row_bytes;
	const uint64_t count = std::min(wanted_clusters(rows), affordable / kSampleRowsPerCentre);
	if (count < kFewestClusters)
		return;
	const uint64_t sample = std::min(rows, count * kSamplePerCluster);
	planned_ = static_cast<uint32_t>(count);
	sample_size_ = static_cast<uint32_t>(std::min(sample, affordable));
	sample_of_regions_ = sample > 2 * affordable ? static_cast<uint32_t>(sample) : 0;
	sample_ = arena.allocate<int8_t>(sample_size_ * row_bytes);
	centres_ = arena.allocate<int8_t>(planned_ * row_bytes);
	direction_ = arena.allocate<float>(coder.padded());
	sampled_ = arena.allocate<SampledRow>(sample_size_);
}

uint64_t Clusters::largest_sample(uint64_t rows)
{
	return std::min(rows, wanted_clusters(rows) * kSamplePerCluster);
}

void Clusters::set_sample(uint32_t place, const uint8_t *code)
{
	sampled_[place] = {find_direction(code, direction_), place};
	batch::RoundedRows(sample_, coder_->padded()).set(place, direction_);
}

/* Regions differ in size, so their mean is half of what fits. */
Status Clusters::learn()
{
	if (sample_size_ == 0)
		return Status::ok();
	learn_usual_squares();
	const Status status =
		add_centres(sample_size_, sample_of_regions_ > 0 ? 2 * sample_of_regions_ / sample_size_ : planned_);
	learned_ = 0;
	return status;
}

Status Clusters::learn_region(uint32_t rows)
{
	const auto share = static_cast<uint32_t>(uint64_t{planned_} * rows / sample_of_regions_);
	const uint32_t wanted = std::min(share, sample_size_ / kLeastSamplePerCluster);
	return wanted > 0 ? add_centres(std::min(rows, sample_size_), wanted) : Status::ok();
}

void Clusters::end_learning()
{
	if (sample_size_ == 0)
		return;
	arena_.release(sample_);
	arena_.release(sampled_);
}

/* Among so many first rows of the sample. Returns how many are left. They keep their random order. */
uint32_t Clusters::drop_copies(uint32_t rows)
{
	const std::span all(sampled_, rows);
	std::ranges::sort(all, {}, [](const SampledRow &row) { return std::pair(row.key, row.place); });
	const std::span distinct(all.begin(), std::ranges::unique(all, {}, &SampledRow::key).begin());
	std::ranges::sort(distinct, {}, &SampledRow::place);
	const batch::RoundedRows sample(sample_, coder_->padded());
	for (uint32_t place = 0; place < distinct.size(); place++)
		memmove(sample[place], sample[distinct[place].place], sample.row_bytes());
	return static_cast<uint32_t>(distinct.size());
}

Status Clusters::add_centres(uint32_t rows, uint32_t wanted)
{
	assert(learned_ + wanted <= planned_ && wanted <= rows);
	rows = drop_copies(rows);
	wanted = std::min(wanted, rows);
	const uint32_t padded = coder_->padded();
	const batch::RoundedRows centres(batch::RoundedRows(centres_, padded)[learned_], padded);
	const auto work = [&](batch::SearchTeam &team, const batch::Workspace &workspace) {
		learned_ += batch::Cells::learn_centres(team, workspace, {sample_, padded}, rows,
												{wanted, kTrainingSteps, kCentreProbes}, centres);
		count_ = learned_;
	};
	return with_team(options_, wanted, padded, size_t{rows} * 2 * sizeof(uint32_t), work);
}

/* Goes down the sorted rows, and returns the square at which the other rows than crowds exceed the quota, or 0.
 * Copies have a quota of their own, so that a few rows with many versions cannot take the places of all others. */
float Clusters::note_crowds(std::span<const SampledRow> rows, size_t quota)
{
	constexpr uint64_t kLeastSampled = 4; /* fewer say too little about the number of copies */
	const uint64_t fewest_of_crowd = std::max(kLeastSampled, uint64_t{kLeastRowsPerCluster} * sample_size_ / rows_);
	crowds_ = arena_.allocate<RowKey>(kMostCrowds);
	float limit = 0;
	size_t distinct = 0, all = 0;
	for (auto first = rows.rbegin(); first != rows.rend();) {
		const RowKey key = first->key;
		const auto end = std::find_if(first + 1, rows.rend(), [&](const SampledRow &row) { return row.key != key; });
		const auto count = static_cast<size_t>(end - std::exchange(first, end));
		if (count >= fewest_of_crowd && crowd_count_ < kMostCrowds)
			crowds_[crowd_count_++] = key;
		else if (all += count; ++distinct > quota || all > 2 * quota)
			limit = std::max(limit, key.square);
	}
	std::reverse(crowds_, crowds_ + crowd_count_);
	return limit;
}

/* Every search scans the outliers. So each of their clusters has at most as many different rows as 16 usual lists.
 * Short rows get no crowds. Those lists would rank first for most queries, and use up their effort. */
void Clusters::learn_usual_squares()
{
	constexpr float kLeastFactor = 2 * 2;
	constexpr double kRowsPerRoot = 8, kGreatestShare = 0.05;
	const std::span rows(sampled_, sample_size_);
	std::ranges::sort(rows, {}, &SampledRow::key);
	const double share = std::min(kRowsPerRoot / std::sqrt(static_cast<double>(rows_)), kGreatestShare);
	const auto quota = static_cast<size_t>(share * sample_size_);
	const float median = rows[sample_size_ / 2].key.square, least = median / kLeastFactor;
	const auto end_of_short = std::ranges::lower_bound(rows, RowKey{least, 0}, {}, &SampledRow::key);
	const float end_of_quota = note_crowds({end_of_short, rows.end()}, quota);
	if (coder_->metric() != Metric::kCosine)
		greatest_square_ = std::max(median * kLeastFactor, end_of_quota);
	if (coder_->metric() == Metric::kL2)
		least_square_ = std::min(least, rows[quota].key.square);
}

/* Membership::kNone if the row goes by its direction. */
uint16_t Clusters::cluster_apart(RowKey key) const
{
	const std::span crowds(crowds_, crowd_count_);
	if (const auto crowd = std::ranges::lower_bound(crowds, key); crowd != crowds.end() && *crowd == key)
		return static_cast<uint16_t>(count_ + (crowd - crowds.begin()));
	if (key.square > greatest_square_ || key.square < least_square_)
		return static_cast<uint16_t>(first_of_outliers() + (key.square < least_square_ ? 1 : 0));
	return Membership::kNone;
}

Status Clusters::assign(const uint8_t *codes, std::span<Membership> memberships) const
{
	std::ranges::fill(memberships, Membership{0, Membership::kNone});
	if (count_ == 1)
		return Status::ok();
	const uint32_t padded = coder_->padded();
	const size_t guest_bytes = kGuestsAtOnce * batch::RoundedRows::bytes_per_row(padded);
	const auto work = [&](batch::SearchTeam &team, batch::Workspace workspace) {
		const batch::Cells cells(team, workspace, {centres_, padded}, count_, kCentresInCell * kCentreProbes,
								 kCentresInCell);
		const std::span<int8_t> room = workspace.take<int8_t>(guest_bytes * team.searches.size());
		team.run_batches(memberships.size(), [&](batch::LeafSearch &search, size_t first, size_t end) {
			const batch::RoundedRows guests(&room[guest_bytes * (&search - team.searches.data())], padded);
			std::vector<uint32_t> numbers(end - first);
			std::iota(numbers.begin(), numbers.end(), 0);
			std::vector<float> direction(padded);
			std::vector<RowKey> keys(numbers.size());
			const auto find_nearest = [&](uint32_t k) {
				for (const uint32_t i : numbers) {
					keys[i] = find_direction(codes + (first + i) * coder_->code_bytes(), direction.data());
					if (k > 1)
						turn_away(memberships[first + i].home, direction.data());
					guests.set(i, direction.data());
				}
				return cells.nearest(search, guests, numbers, {batch::kEuclidean, k, kCentreProbes});
			};
			const std::span<const batch::NearRow> homes = find_nearest(1);
			for (const uint32_t i : numbers)
				memberships[first + i].home = homes[i].row < count_ ? static_cast<uint16_t>(homes[i].row) : 0;
			const auto pairs = options_.lists_per_row > 1 ? find_nearest(2) : std::span<const batch::NearRow>();
			for (const size_t i : numbers) {
				Membership &row = memberships[first + i];
				if (const uint16_t cluster = cluster_apart(keys[i]); cluster != Membership::kNone) {
					row.home = cluster;
					continue;
				}
				const uint32_t second =
					pairs.empty() ? count_ : pairs[2 * i + (pairs[2 * i].row == row.home ? 1 : 0)].row;
				row.second = second < count_ ? static_cast<uint16_t>(second) : Membership::kNone;
			}
		});
	};
	return with_team(options_, count_, padded, guest_bytes * options_.threads, work);
}

Clusters::RowKey Clusters::find_direction(const uint8_t *code, float *direction) const
{
	const uint32_t padded = coder_->padded();
	coder_->widen(code, direction);
	for (uint32_t d = 0; d < padded; d++)
		direction[d] -= mean_[d];
	const float square = ordered_dot(direction, direction, padded);
	normalise(direction, padded, direction);
	const std::string_view bytes(reinterpret_cast<const char *>(code), coder_->code_bytes());
	return {square, static_cast<uint32_t>(std::hash<std::string_view>()(bytes))};
}

/* The second cluster should serve the queries that miss the home. So it is chosen mostly by the part of the row that
 * the home's centre does not explain, as in SOAR (Sun et al., NeurIPS 2023). */
void Clusters::turn_away(uint32_t home, float *direction) const
{
	constexpr float kShareTaken = 0.6F;
	const uint32_t padded = coder_->padded();
	const batch::RoundedRows centres(centres_, padded);
	const int8_t *centre = centres[home];
	const float unit = centres.tail(home).unit;
	const float along =
		unit * ordered_sum(padded, [&](size_t d) { return direction[d] * static_cast<float>(centre[d]); });
	const float taken = kShareTaken * along * unit;
	for (uint32_t d = 0; d < padded; d++)
		direction[d] -= taken * static_cast<float>(centre[d]);
}

} /* namespace vecext::ivf */
