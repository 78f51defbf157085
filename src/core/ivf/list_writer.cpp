/* list_writer.cpp: see list_writer.h. */
#include "core/ivf/list_writer.h"

#include <algorithm>
#include <cmath>
#include <ranges>

#include "core/quantizer/state.h"
#include "core/quantizer/vectors.h"

namespace vecext::ivf {
namespace {

/* By theorem 3.2 of Gao and Long (SIGMOD 2024), for signs that have the cosine 0.8 to their vector. */
constexpr float kUsualError = 0.3F;

/* A row that is within a third of its length from the mean shares many of its levels with the mean's code. Their
 * difference is then far from random, and its signs say little. The scales of its two codes tell such a row. The error
 * rises gradually, because one row decides it for a whole list. */
float error_of_entry(float scale, float fine_scale)
{
	constexpr float kUsualRatio = 5, kCloseRatio = 4;
	if (!(scale > kUsualRatio * fine_scale))
		return kUsualError;
	const float closeness = (kUsualRatio - scale / fine_scale) / (kUsualRatio - kCloseRatio);
	return std::lerp(kUsualError, kErrorOfCloseRows, std::clamp(closeness, 0.0F, 1.0F));
}

float squared_distance(const float *a, const float *b, size_t size)
{
	return ordered_sum(size, [=](size_t d) { return (a[d] - b[d]) * (a[d] - b[d]); });
}

} /* namespace */

/* The fine estimate is base + add - weight * <q, x>, and <q, x> = <q, mean> + <q, x - mean>. */
CodeFactors encode_entry(const Coder &coder, const uint8_t *fine_code, const float *mean, float *scratch,
						 uint64_t *bits)
{
	const uint32_t padded = coder.padded();
	coder.widen(fine_code, scratch);
	for (uint32_t d = 0; d < padded; d++)
		scratch[d] -= mean[d];
	const CodeFactors product =
		encode_residual(Metric::kInnerProduct, 1, padded, scratch, mean, ordered_dot(scratch, mean, padded), bits);
	const float weight = coder.product_weight();
	return {factors_of_code(fine_code, padded).add + weight * product.add, weight * product.scale};
}

/* In a tight list, many levels of a row equal the mean's. Their signs then follow the mean itself, so the estimates err
 * most for a query that differs from the mean along its direction. The `add` of an entry exceeds that of its fine code
 * by its error for the mean, so a list can measure that. error_of_entry() also covers a few close rows among others. */
struct ListWriter::Errors {
	float greatest = kUsualError;
	double error_squares = 0, scale_squares = 0;

	void add(CodeFactors entry, RabitqFactors fine)
	{
		greatest = std::max(greatest, error_of_entry(entry.scale, fine.scale));
		error_squares += std::pow(double{entry.add} - fine.add, 2);
		scale_squares += std::pow(double{entry.scale}, 2);
	}

	float of_list(float mean_square) const
	{
		constexpr float kShareAlongMean = 0.7F, kGreatestError = 100; /* the former is that of a far query */
		const double unit = scale_squares * mean_square;
		const auto along_mean = static_cast<float>(unit > 0 ? std::sqrt(error_squares / unit) : 0);
		return std::max(greatest, bounded(kShareAlongMean * along_mean, kGreatestError));
	}
};

ListWriter::ListWriter(Arena arena, const Coder &coder, postings::SegmentWriter &segment, CodeArray sample)
	: coder_(&coder), sizes_(coder.dimensions()), heads_(arena, segment, PageKind::kCentroids),
	  blocks_(arena, segment, PageKind::kLists), segment_mean_(arena.allocate<float>(coder.padded())),
	  mean_(arena.allocate<float>(coder.padded())), point_(arena.allocate<float>(coder.padded())),
	  centre_(arena.allocate<float>(coder.padded())), head_(arena.allocate<uint8_t>(sizes_.code)),
	  segment_head_(arena.allocate<uint8_t>(sizes_.code)), bits_(arena.allocate<uint64_t>(coder.padded() / 64)),
	  block_(arena.allocate<uint64_t>(sizes_.block_codes / sizeof(uint64_t)))
{
	lengths_.init(arena, 0);
	squares_.init(arena, 0);
	coder.quantizer().rotation.apply(coder.quantizer().state->centre(), centre_);
	std::fill_n(segment_mean_, coder.padded(), 0.0F);
	find_mean(sample, mean_);
	std::copy_n(mean_, coder.padded(), segment_mean_);
	std::copy_n(head_, sizes_.code, segment_head_);
	write_head({});
}

void ListWriter::add_list(const uint8_t *records, size_t count, ListKind kind)
{
	const size_t stride = sizeof(EntryRecord) + sizes_.code;
	const CodeArray codes = {records + sizeof(EntryRecord), stride, count};
	find_mean(codes, mean_);
	/* A code of their mean would differ from theirs. All copies would get the same error from that, and fail together. */
	const auto is_copy = [&](size_t i) { return memcmp(codes[i], codes[0], sizes_.code) == 0; };
	if (std::ranges::all_of(std::views::iota(size_t{1}, count), is_copy)) {
		std::copy_n(codes[0], sizes_.code, head_);
		coder_->turn_into_point(head_, mean_);
	}
	const auto blocks = static_cast<uint32_t>((count + kBlockSlots - 1) / kBlockSlots);
	ListHead head = head_for(blocks);
	head.has_outliers = kind != ListKind::kByDirection ? 1 : 0;
	/* The mean of a few long rows is itself long, and the errors of codes grow with the query's distance from it. */
	if (kind == ListKind::kFarRows) {
		std::copy_n(segment_mean_, coder_->padded(), mean_);
		std::copy_n(segment_head_, sizes_.code, head_);
		head.mean_square = ordered_dot(mean_, mean_, coder_->padded());
	}
	Errors errors;
	for (size_t first = 0; first < count; first += kBlockSlots)
		write_block(records + first * stride, std::min<size_t>(count - first, kBlockSlots), errors);
	head.error = errors.of_list(head.mean_square);
	write_head(head);
	next_block_ += blocks;
	lists_++;
}

void ListWriter::finish(SegmentHeader &header)
{
	header.heads = heads_.finish();
	header.lists = blocks_.finish();
}

/* The scale of a code is nearly proportional to the row's distance from the centre. */
void ListWriter::find_mean(CodeArray codes, float *mean)
{
	const uint32_t padded = coder_->padded();
	const auto length_of = [&](size_t i) { return -factors_of_code(codes[i], padded).scale; };
	lengths_.clear();
	for (size_t i = 0; i < codes.count; i++)
		lengths_.push_back(length_of(i));
	float *median = lengths_.begin() + codes.count / 2;
	std::ranges::nth_element(lengths_, median);
	const float longest = kOutlierFactor * *median;
	const float share = 1 / static_cast<float>(std::ranges::count_if(lengths_, [&](float x) { return x <= longest; }));
	squares_.clear();
	std::fill_n(mean, padded, 0.0F);
	for (size_t i = 0; i < codes.count; i++) {
		coder_->widen(codes[i], point_);
		squares_.push_back(squared_distance(point_, segment_mean_, padded));
		if (length_of(i) > longest)
			continue;
		for (uint32_t d = 0; d < padded; d++)
			mean[d] += share * point_[d];
	}
	coder_->encode_point(mean, head_);
}

/* The mean of a wide list is short, so it would be near to every query. A list is ranked by a point in the direction
 * of its mean that lies as far out as its rows. By cosine that is on the unit sphere. Otherwise the lengths of these
 * points would decide the order for a query that is far from all rows. */
ListHead ListWriter::head_for(uint32_t blocks)
{
	constexpr float kMostStretch = 16, kFiniteStretch = 1e9F;
	constexpr uint32_t kRowsPerNearRow = 10;
	const uint32_t padded = coder_->padded();
	for (uint32_t d = 0; d < padded; d++)
		point_[d] = mean_[d] - segment_mean_[d];
	const float square = ordered_dot(point_, point_, padded), along_mean = ordered_dot(point_, segment_mean_, padded),
				along_centre = ordered_dot(point_, centre_, padded);
	std::ranges::sort(squares_);
	/* A mean that is hardly apart from the segment's has no direction, so its stretches are cut. */
	const float unit = 1 / std::sqrt(std::max(square, squares_[squares_.size() / 2] / (kMostStretch * kMostStretch)));
	float least = unit * std::sqrt(squares_[squares_.size() / kRowsPerNearRow]),
		  greatest = unit * std::sqrt(squares_.back());
	if (coder_->metric() == Metric::kCosine) {
		const float outward = along_mean + along_centre;
		const float room = 1 - ordered_sum(padded, [&](size_t d) {
							   return (centre_[d] + segment_mean_[d]) * (centre_[d] + segment_mean_[d]);
						   });
		least = greatest =
			bounded((std::sqrt(outward * outward + square * std::max(room, 0.0F)) - outward) / square, kMostStretch);
	}
	const bool is_product = coder_->metric() == Metric::kInnerProduct;
	return {.first_block = next_block_,
			.blocks = blocks,
			.mean_square = ordered_dot(mean_, mean_, padded),
			.slope = is_product ? -along_centre : 2 * along_mean,
			.curvature = is_product ? 0 : square,
			.least_stretch = bounded(least, kFiniteStretch),
			.greatest_stretch = bounded(greatest, kFiniteStretch),
			.error = kUsualError,
			.has_outliers = 0};
}

void ListWriter::write_head(const ListHead &head)
{
	heads_.append(head_, sizes_.code);
	heads_.append(&head, sizeof head);
}

void ListWriter::write_block(const uint8_t *records, size_t count, Errors &errors)
{
	BlockEntries entries = {};
	std::ranges::fill(entries.add, HUGE_VALF);
	memset(block_, 0, sizes_.block_codes);
	for (uint32_t slot = 0; slot < count; slot++, records += sizeof(EntryRecord) + sizes_.code) {
		const auto record = read_as<EntryRecord>(records);
		const CodeFactors factors = encode_entry(*coder_, records + sizeof record, mean_, point_, bits_);
		store_code(block_, slot, bits_, coder_->padded(), 1);
		errors.add(factors, factors_of_code(records + sizeof record, coder_->padded()));
		entries.add[slot] = factors.add;
		entries.scale[slot] = factors.scale;
		entries.documents[slot] = record.document;
		const Row row = postings::read_row(record.row, 0).row();
		postings::write_row(entries.rows, slot, {row.block, row.offset});
	}
	blocks_.append(block_, sizes_.block_codes);
	blocks_.append(&entries, sizeof entries);
}

} /* namespace vecext::ivf */
