/* codebook.cpp: see codebook.h. */
#include "core/multivector/codebook.h"

#include <algorithm>
#include <cfloat>
#include <cmath>
#include <cstring>
#include <limits>
#include <new>
#include <numeric>
#include <span>

namespace vecext::multivector {
namespace {

constexpr uint32_t kCentroidsPerCell = 100, kRowsPerCell = 256;
constexpr uint32_t kIterations = 6;
/* A row's nearest centroid often lies in a neighbouring cell. */
constexpr uint32_t kProbedCells = 3;
constexpr float kHidden = -std::numeric_limits<float>::infinity();

float finite_float(double value)
{
	return static_cast<float>(std::clamp<double>(value, -FLT_MAX, FLT_MAX));
}

void add_decoded(const uint8_t *row, uint32_t dimensions, double *sums)
{
	CodeHeader header = {};
	memcpy(&header, row, sizeof header);
	const auto *codes = reinterpret_cast<const int8_t *>(row + sizeof header);
	for (uint32_t i = 0; i < dimensions; i++)
		sums[i] += static_cast<double>(header.scale) * codes[i];
}

/* Lloyd's algorithm, on rows of one sample. A mean is stretched to the mean length of its members, as in
 * spherical k-means. Short means would attract stray rows, and understate all their scores. */
class KMeans {
public:
	KMeans(Arena arena, const CodedRows &sample, postings::PageWriter &pages)
		: arena_(arena), sample_(sample), pages_(&pages)
	{
	}

	/* Fills `lanes`, and `means` with the same as floats. It starts from evenly spaced members. */
	void run(std::span<const uint32_t> members, MeanLanes &lanes, float *means)
	{
		const size_t count = lanes.count();
		sums_ = arena_.allocate<double>(count * sample_.dimensions);
		sizes_ = arena_.allocate<uint32_t>(count);
		lengths_ = arena_.allocate<double>(count);
		auto *scores = arena_.allocate<float>(count + kLanes);
		clear(count);
		for (uint32_t lane = 0; lane < count; lane++)
			add(lane, members[lane * members.size() / count]);
		move_means(lanes, means);
		for (uint32_t iteration = 0; iteration < kIterations; iteration++) {
			clear(count);
			for (const uint32_t member : members)
				add(nearest(lanes, member, scores), member);
			move_means(lanes, means);
		}
		for (void *block : std::initializer_list<void *>{sums_, sizes_, lengths_, scores})
			arena_.release(block);
	}

	uint32_t nearest(const MeanLanes &lanes, uint32_t member, float *scores)
	{
		if (++compared_ % (postings::kPageBytes / coded_row_bytes(sample_.dimensions) + 1) == 0)
			pages_->report_progress();
		return lanes.nearest(sample_.row(member), scores);
	}

private:
	void clear(size_t count)
	{
		std::fill_n(sums_, count * sample_.dimensions, 0.0);
		std::fill_n(sizes_, count, 0);
		std::fill_n(lengths_, count, 0.0);
	}

	void add(size_t lane, uint32_t member)
	{
		add_decoded(sample_.row(member), sample_.dimensions, sums_ + lane * sample_.dimensions);
		sizes_[lane]++;
		lengths_[lane] += norm_of_codes(sample_.row(member), sample_.dimensions);
	}

	/* A mean without members stays where it is. */
	void move_means(MeanLanes &lanes, float *means)
	{
		for (uint32_t lane = 0; lane < lanes.count(); lane++) {
			const size_t first = size_t{lane} * sample_.dimensions;
			if (sizes_[lane] == 0)
				continue;
			const double *sums = sums_ + first;
			const double length = std::sqrt(std::inner_product(sums, sums + sample_.dimensions, sums, 0.0));
			const double factor = length > 0 ? lengths_[lane] / sizes_[lane] / length : 0;
			for (size_t i = 0; i < sample_.dimensions; i++)
				means[first + i] = finite_float(sums[i] * factor);
			lanes.set(lane, means + first);
		}
	}

	Arena arena_;
	CodedRows sample_;
	postings::PageWriter *pages_;
	uint64_t compared_ = 0;
	double *sums_ = nullptr, *lengths_ = nullptr;
	uint32_t *sizes_ = nullptr;
};

uint32_t cells_for(uint32_t centroids)
{
	return (centroids + kCentroidsPerCell - 1) / kCentroidsPerCell;
}

void learn_cells(Arena arena, KMeans &k_means, const CodedRows &sample, MeanLanes &cells)
{
	const uint32_t count = std::min(sample.rows, cells.count() * kRowsPerCell);
	auto *members = arena.allocate<uint32_t>(count);
	for (uint32_t i = 0; i < count; i++)
		members[i] = static_cast<uint32_t>(uint64_t{i} * sample.rows / count);
	auto *means = arena.allocate<float>(size_t{cells.count()} * sample.dimensions);
	k_means.run({members, count}, cells, means);
	arena.release(members);
	arena.release(means);
}

/* The rows of a sample, sorted by their cells. */
struct CellMembers {
	uint32_t *rows, *starts;

	std::span<const uint32_t> of(uint32_t cell) const { return {rows + starts[cell], rows + starts[cell + 1]}; }
};

CellMembers sort_into_cells(Arena arena, KMeans &k_means, uint32_t rows, const MeanLanes &cells, float *scores)
{
	const CellMembers sorted = {arena.allocate<uint32_t>(rows), arena.allocate<uint32_t>(cells.count() + 2)};
	auto *cell_of = arena.allocate<uint32_t>(rows);
	std::fill_n(sorted.starts, cells.count() + 2, 0);
	for (uint32_t row = 0; row < rows; row++) {
		cell_of[row] = k_means.nearest(cells, row, scores);
		sorted.starts[cell_of[row] + 2]++;
	}
	std::partial_sum(sorted.starts, sorted.starts + cells.count() + 2, sorted.starts);
	for (uint32_t row = 0; row < rows; row++)
		sorted.rows[sorted.starts[cell_of[row] + 1]++] = row;
	arena.release(cell_of);
	return sorted;
}

/* One very long row would move a mean away from all others. */
void subtract_medians(Arena arena, float *rows, size_t count, size_t dimensions)
{
	auto *column = arena.allocate<float>(count);
	for (size_t i = 0; i < dimensions; i++) {
		for (size_t row = 0; row < count; row++)
			column[row] = rows[row * dimensions + i];
		std::nth_element(column, column + count / 2, column + count);
		const double median = column[count / 2];
		for (size_t row = 0; row < count; row++)
			rows[row * dimensions + i] = finite_float(rows[row * dimensions + i] - median);
	}
}

} /* namespace */

MeanLanes::MeanLanes(Arena arena, uint32_t count, uint32_t dimensions)
	: count_(count), lanes_(arena, count, dimensions), biases_(arena.allocate<float>(size_t{lanes_.groups()} * kLanes))
{
	std::fill_n(biases_, lanes_.groups() * kLanes, kHidden);
}

void MeanLanes::set(uint32_t lane, const float *mean)
{
	const double norm = lanes_.set(lane, mean, Similarity::kInnerProduct);
	biases_[lane] = finite_float(-norm * norm / 2);
}

void MeanLanes::hide(uint32_t lane)
{
	biases_[lane] = kHidden;
}

uint32_t MeanLanes::nearest(const uint8_t *row, float *scores) const
{
	const float best = kernels_->score_lanes(lanes_.block(0, row, lanes_.groups()), lanes_.scales(), biases_, scores);
	/* Scores that overflow match nothing. */
	return static_cast<uint32_t>(std::find(scores, scores + count_, best) - scores) % count_;
}

double MeanLanes::cosine(uint32_t lane, float score, double row_norm) const
{
	const double cosine = (static_cast<double>(score) - biases_[lane]) / (row_norm * std::sqrt(-2.0 * biases_[lane]));
	return std::isfinite(cosine) ? std::clamp(cosine, -1.0, 1.0) : 1;
}

Codebook::Codebook(Arena arena, const CodedRows &sample, uint32_t centroids, postings::PageWriter &pages)
	: dimensions_(sample.dimensions), cell_means_(arena, cells_for(centroids), dimensions_),
	  cells_(arena.allocate<Cell>(cell_means_.count())),
	  centroids_(arena.allocate<float>(size_t{centroids + cell_means_.count()} * dimensions_)),
	  cell_scores_(arena.allocate<float>(cell_means_.count() + kLanes)),
	  scores_(arena.allocate<float>(centroids + kLanes))
{
	KMeans k_means(arena, sample, pages);
	learn_cells(arena, k_means, sample, cell_means_);
	const CellMembers sorted = sort_into_cells(arena, k_means, sample.rows, cell_means_, cell_scores_);
	for (uint32_t cell = 0; cell < cell_means_.count(); cell++) {
		const std::span<const uint32_t> members = sorted.of(cell);
		cells_[cell] = {nullptr, size_};
		if (members.empty()) {
			cell_means_.hide(cell);
			continue;
		}
		/* Equal rows all fall into one cell. Its share of the centroids would make training quadratic. */
		const auto share = static_cast<uint32_t>((members.size() * centroids + sample.rows - 1) / sample.rows);
		const uint32_t count = std::min(share, 8 * kCentroidsPerCell);
		cells_[cell].centroids = new (arena.allocate<MeanLanes>(1)) MeanLanes(arena, count, dimensions_);
		k_means.run(members, *cells_[cell].centroids, centroids_ + size_t{size_} * dimensions_);
		size_ += count;
	}
	arena.release(sorted.rows);
}

Assignment Codebook::assign(const uint8_t *row)
{
	const double norm = norm_of_codes(row, dimensions_);
	Assignment best = {0, 0};
	float best_score = kHidden;
	uint32_t cell = cell_means_.nearest(row, cell_scores_);
	for (uint32_t probe = 0; probe < std::min(kProbedCells, cell_means_.count()); probe++) {
		if (probe > 0) {
			cell_scores_[cell] = kHidden;
			cell = static_cast<uint32_t>(std::max_element(cell_scores_, cell_scores_ + cell_means_.count()) -
										 cell_scores_);
		}
		const MeanLanes *lanes = cells_[cell].centroids;
		if (lanes == nullptr)
			continue;
		const uint32_t lane = lanes->nearest(row, scores_);
		if (scores_[lane] > best_score) {
			best_score = scores_[lane];
			best = {static_cast<uint16_t>(cells_[cell].first + lane), lanes->cosine(lane, best_score, norm)};
		}
	}
	return best;
}

Codebook::Stored Codebook::store(Arena arena)
{
	subtract_medians(arena, centroids_, size_, dimensions_);
	const CodedRows coded =
		encode_rows(arena, {centroids_, size_, dimensions_, ElementType::kFloat32}, Similarity::kInnerProduct);
	auto *lengths = arena.allocate<double>(size_);
	for (uint32_t i = 0; i < size_; i++)
		lengths[i] = norm_of_codes(coded.row(i), dimensions_);
	std::sort(lengths, lengths + size_);
	/* The median would be too short where most rows are alike, as blank parts of pages are. */
	constexpr double kOutlier = 4, kUsualShare = 0.95;
	const double usual = lengths[static_cast<uint32_t>(size_ * kUsualShare)], longest = lengths[size_ - 1];
	return {coded, finite_float(usual > 0 ? std::min(longest, kOutlier * usual) : longest)};
}

} /* namespace vecext::multivector */
