/* clusters.cpp: see clusters.h. */
#include "core/ivf/clusters.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "core/batch/cells.h"
#include "core/quantizer/normalise.h"

namespace vecext::ivf {
namespace {

constexpr uint32_t kFewestClusters = 16, kLeastRowsPerCluster = 32;
constexpr uint32_t kSamplePerCluster = 40, kLeastSamplePerCluster = 8;
constexpr uint32_t kTrainingSteps = 4;
/* The centres have cells in turn, and a row looks into some of them. */
constexpr uint32_t kCentresInCell = 32, kCentreProbes = 16;
constexpr uint32_t kGuestsAtOnce = 2048;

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
	const auto wanted = static_cast<uint64_t>(4 * std::sqrt(static_cast<double>(rows)));
	const uint64_t count =
		std::min({wanted, rows / kLeastRowsPerCluster, affordable / kLeastSamplePerCluster, uint64_t{kMostClusters}});
	if (count < kFewestClusters)
		return;
	count_ = static_cast<uint32_t>(count);
	sample_size_ = static_cast<uint32_t>(std::min({rows, count * kSamplePerCluster, affordable}));
	sample_ = arena.allocate<int8_t>(sample_size_ * row_bytes);
	centres_ = arena.allocate<int8_t>(count_ * row_bytes);
	direction_ = arena.allocate<float>(coder.padded());
	sample_squares_ = arena.allocate<float>(sample_size_);
}

void Clusters::set_sample(uint32_t place, const uint8_t *code)
{
	sample_squares_[place] = find_direction(code, direction_);
	batch::RoundedRows(sample_, coder_->padded()).set(place, direction_);
}

Status Clusters::learn()
{
	if (sample_size_ == 0)
		return Status::ok();
	learn_usual_squares();
	const uint32_t padded = coder_->padded();
	const auto work = [&](batch::SearchTeam &team, const batch::Workspace &workspace) {
		count_ = batch::Cells::learn_centres(team, workspace, {sample_, padded}, sample_size_,
											 {count_, kTrainingSteps, kCentreProbes}, {centres_, padded});
	};
	const Status status = with_team(options_, count_, padded, size_t{sample_size_} * 2 * sizeof(uint32_t), work);
	arena_.release(sample_);
	return status;
}

/* Every search scans the outliers. So each of their clusters has at most as many rows as 16 usual lists. */
void Clusters::learn_usual_squares()
{
	constexpr float kLeastFactor = 2 * 2;
	constexpr double kRowsPerRoot = 8, kGreatestShare = 0.05;
	const std::span squares(sample_squares_, sample_size_);
	std::ranges::sort(squares);
	const double share = std::min(kRowsPerRoot / std::sqrt(static_cast<double>(rows_)), kGreatestShare);
	const auto tail = static_cast<size_t>(share * sample_size_);
	const float median = squares[sample_size_ / 2];
	if (coder_->metric() != Metric::kCosine)
		greatest_square_ = std::max(median * kLeastFactor, squares[sample_size_ - 1 - tail]);
	if (coder_->metric() == Metric::kL2)
		least_square_ = std::min(median / kLeastFactor, squares[tail]);
	arena_.release(sample_squares_);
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
			std::vector<float> direction(padded), squares(numbers.size());
			const auto find_nearest = [&](uint32_t k) {
				for (const uint32_t i : numbers) {
					squares[i] = find_direction(codes + (first + i) * coder_->code_bytes(), direction.data());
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
				if (squares[i] > greatest_square_ || squares[i] < least_square_) {
					row.home = static_cast<uint16_t>(count_ + (squares[i] < least_square_ ? 1 : 0));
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

float Clusters::find_direction(const uint8_t *code, float *direction) const
{
	const uint32_t padded = coder_->padded();
	coder_->widen(code, direction);
	for (uint32_t d = 0; d < padded; d++)
		direction[d] -= mean_[d];
	const float square = ordered_dot(direction, direction, padded);
	normalise(direction, padded, direction);
	return square;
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
