/* segment_scan.cpp: see segment_scan.h. */
#include "core/ivf/segment_scan.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <new>

#include "core/quantizer/vectors.h"

namespace vecext::ivf {
namespace {

/* Copies of this size stay in the first cache while they are scanned. */
constexpr size_t kBytesAtOnce = 32768;

/* The standard deviation of a product with a 4-bit code, for vectors of length 1 and times the root of the dimensions. */
constexpr float kErrorOfFourBits = 0.1F;

constexpr auto ranks_later = [](const auto &a, const auto &b) { return a.key > b.key; };

/* The least key of a list, with that sign, and its stretch. */
std::pair<float, float> best_place(const ListHead &head, float product, float sign)
{
	const float slope = sign * (head.slope - product), curvature = sign * head.curvature;
	const float least = head.least_stretch, greatest = head.greatest_stretch;
	const float end = slope + curvature * (least + greatest) < 0 ? greatest : least;
	const float stretch = curvature > 0 ? std::min(std::max(-slope / (2 * curvature), least), greatest) : end;
	return {bounded(stretch * (slope + stretch * curvature)), stretch};
}

} /* namespace */

bool SegmentScan::open(const Query *query)
{
	query_ = query;
	waiting_.init(arena_, 0);
	outliers_.init(arena_, 0);
	ahead_.init(arena_, 0);
	if (!segment_.read_header(query != nullptr ? query->coder() : nullptr))
		return false;
	if (query == nullptr || segment_.coded_documents() == 0)
		return true;
	if (query->coder() == nullptr)
		return segment_.source.corrupt("it has lists, but the index has no centre");
	lists_ = new (arena_.allocate<StreamReader>(1)) StreamReader(arena_, segment_.source, segment_.header.lists);
	codes_ = new (arena_.allocate<StreamReader>(1)) StreamReader(arena_, segment_.source, segment_.header.codes);
	const size_t words = segment_.coded_documents() / 64 + 1;
	met_ = arena_.allocate<uint64_t>(words);
	std::fill_n(met_, words, 0);
	return rank_lists();
}

bool SegmentScan::rank_lists()
{
	constexpr uint32_t kMostHeads = 256;
	const Sizes &sizes = segment_.sizes;
	const uint32_t heads = segment_.source.segment().terms + 1;
	const auto at_once = static_cast<uint32_t>(std::min<size_t>(2 * kBytesAtOnce / sizes.head, kMostHeads));
	const float weight = query_->coder()->product_weight();
	const float unit_doubt =
		kErrorOfFourBits * weight * query_->fine().norm / std::sqrt(static_cast<float>(query_->coarse().padded));
	StreamReader reader(arena_, segment_.source, segment_.header.heads);
	waiting_.reserve(heads);
	float products[kMostHeads], segment_product = 0;
	for (uint32_t first = 0; first < heads; first += at_once) {
		const uint32_t count = std::min(at_once, heads - first);
		const uint8_t *bytes = reader.read(first * sizes.head, count * sizes.head);
		if (bytes == nullptr)
			return false;
		query_->products(bytes, sizes.head, count, products);
		if (first == 0)
			segment_product = products[0];
		for (uint32_t i = first == 0 ? 1 : 0; i < count; i++) {
			const auto head = read_as<ListHead>(bytes + i * sizes.head + sizes.code);
			const auto [key, stretch] = best_place(head, weight * (products[i] - segment_product), query_->sign());
			const float doubt = bounded(unit_doubt * stretch * std::sqrt(head.mean_square));
			(head.has_outliers != 0 ? outliers_ : waiting_)
				.push_back({key, doubt, products[i], head.mean_square, head.error, head.first_block, head.blocks});
		}
	}
	reader.close();
	if (waiting_.empty())
		std::swap(waiting_, outliers_);
	std::ranges::make_heap(waiting_, ranks_later);
	if (!waiting_.empty())
		first_ = waiting_[0];
	return true;
}

bool SegmentScan::is_tied(float deviations) const
{
	return waiting_[0].key - first_.key < deviations * (waiting_[0].doubt + first_.doubt);
}

bool SegmentScan::scan(uint32_t count, ScanBounds bounds, RowTest &test, ArenaVector<NearEntry> &near)
{
	for (uint32_t i = 0; i < count; i++) {
		std::ranges::pop_heap(waiting_, ranks_later);
		waiting_.pop_back();
	}
	std::span<const RankedList> lists(waiting_.end(), count);
	if (scanned_ == 0 && !outliers_.empty()) {
		for (const RankedList &list : lists)
			outliers_.push_back(list);
		lists = outliers_;
	}
	if (postings::PageReader &reader = segment_.source.reader(); reader.waits_for_disk()) {
		ahead_.clear();
		for (const RankedList &list : lists)
			if (!lists_->list_blocks(list.first_block * segment_.sizes.block, list.blocks * segment_.sizes.block,
									 ahead_))
				return false;
		reader.read_ahead(ahead_);
	}
	scanned_ += count;
	return std::ranges::all_of(lists, [&](const RankedList &list) { return scan_list(list, bounds, test, near); });
}

/* A 1-bit code estimates the fine code, and not the row. In a tight list, the error of that one is the larger. */
float SegmentScan::least_error_of(const RankedList &list, float square_to_mean) const
{
	constexpr float kMargin = 2, kQueryRounding = 0.1F, kFloatRounding = 1e-6F;
	const float unit = kMargin * kErrorOfFourBits * query_->coder()->product_weight() *
					   std::sqrt(list.mean_square / static_cast<float>(query_->coarse().padded));
	return unit * (std::sqrt(square_to_mean) + kQueryRounding * query_->fine().norm) +
		   kFloatRounding * (std::fabs(query_->fine().base) + list.mean_square);
}

/* The rounding of the query makes errors as if it were farther from the list's mean. Scales are negative. */
bool SegmentScan::scan_list(const RankedList &list, ScanBounds bounds, RowTest &test, ArenaVector<NearEntry> &near)
{
	constexpr float kRoundingPerStep = 0.48F;
	const Sizes &sizes = segment_.sizes;
	const CodeQuery &coarse = query_->coarse();
	const float length = query_->fine().norm, rounding = kRoundingPerStep * coarse.step;
	const float square = std::max(length * length + list.mean_square - 2 * list.product, 0.0F);
	const float error = -list.error * std::sqrt(square + rounding * rounding * static_cast<float>(coarse.padded));
	const float base = query_->sign() * (query_->fine().base - query_->coder()->product_weight() * list.product);
	const float least_error = least_error_of(list, square);
	const size_t at_once = std::max<size_t>(2 * kBytesAtOnce / sizes.block, 1);
	const uint8_t *block = nullptr;
	uint64_t leads = 0;
	for (uint64_t i = 0; i < list.blocks; i++, block += sizes.block) {
		if (i % at_once == 0) {
			block = lists_->read((list.first_block + i) * sizes.block,
								 std::min<uint64_t>(at_once, list.blocks - i) * sizes.block);
			if (block == nullptr)
				return false;
		}
		const auto &entries = *reinterpret_cast<const BlockEntries *>(block + sizes.block_codes);
		float estimates[kBlockSlots];
		scan_code_block(coarse, reinterpret_cast<const uint64_t *>(block), entries.add, entries.scale, estimates);
		if (query_->sign() < 0)
			for (float &estimate : estimates)
				estimate = estimate < HUGE_VALF ? -estimate : estimate; /* a free slot stays last */
		float errors[kBlockSlots];
		uint32_t nearer = 0;
		for (uint32_t slot = 0; slot < kBlockSlots; slot++) {
			errors[slot] = std::max(error * entries.scale[slot], least_error);
			nearer += base + estimates[slot] - bounds.deviations * errors[slot] < bounds.limit ? 1 : 0;
		}
		for (uint32_t slot = 0; nearer > 0 && slot < kBlockSlots; slot++) {
			if (!(base + estimates[slot] - bounds.deviations * errors[slot] < bounds.limit))
				continue;
			nearer--;
			leads += base + estimates[slot] + errors[slot] < bounds.limit ? 1 : 0;
			const uint32_t document = entries.documents[slot];
			const Row row = postings::read_row(entries.rows, slot).row();
			if (document >= segment_.coded_documents() || row.offset == 0)
				return segment_.source.corrupt("an entry has no document");
			const bool may_pass = test.may_pass(row);
			if (!may_pass && !(base + estimates[slot] > bounds.max_distance))
				continue;
			NearEntry entry = {0, 0, row, document, place_, false, false};
			entry.set_estimate({bounded(base + estimates[slot]), bounded(errors[slot], 1e37F)}, bounds.deviations);
			if ((may_pass || entry.is_beyond(bounds.max_distance)) && !is_met(document))
				near.push_back(entry);
		}
	}
	blocks_scanned_ += list.blocks;
	if (leads > list.blocks * kBlockSlots / 4)
		last_near_list_ = scanned_;
	return true;
}

/* Afterwards it is. */
bool SegmentScan::is_met(uint32_t document)
{
	uint64_t &word = met_[document / 64];
	const uint64_t bit = uint64_t{1} << document % 64;
	return (std::exchange(word, word | bit) & bit) != 0;
}

bool SegmentScan::estimate(uint32_t document, Estimate &estimate)
{
	const uint8_t *code = codes_->read(document * segment_.sizes.code, segment_.sizes.code);
	if (code != nullptr)
		estimate = query_->of_code(code);
	return code != nullptr;
}

bool SegmentScan::read_codes_ahead(std::span<const NearEntry> entries)
{
	postings::PageReader &reader = segment_.source.reader();
	if (codes_ == nullptr || !reader.waits_for_disk())
		return true;
	ahead_.clear();
	for (const NearEntry &entry : entries)
		if (entry.segment == place_ && !entry.is_fine &&
			!codes_->list_blocks(entry.document * segment_.sizes.code, segment_.sizes.code, ahead_))
			return false;
	reader.read_ahead(ahead_);
	return true;
}

bool SegmentScan::find_row(uint32_t document, RowEntry &entry, RowPlace &place)
{
	Source &source = segment_.source;
	if (map_blocks_ == nullptr) {
		const uint32_t pages = postings::row_map_pages(source.segment());
		auto *blocks = arena_.allocate<Block>(pages);
		if (!postings::list_row_map_blocks(source, blocks))
			return false;
		map_blocks_ = blocks;
		if (has_lost_rows()) {
			map_copies_ = arena_.allocate<const uint8_t *>(pages);
			std::fill_n(map_copies_, pages, nullptr);
		}
	}
	const uint32_t page = document / postings::kRowsPerPage;
	place = {source.segment().number, map_blocks_[page], document % postings::kRowsPerPage};
	if (map_copies_ != nullptr && map_copies_[page] != nullptr) {
		entry = postings::read_row(map_copies_[page], place.slot);
		return true;
	}
	uint8_t *copy = map_copies_ != nullptr ? arena_.allocate<uint8_t>(kPageBytes) : nullptr;
	return source.with_page(place.map_block, PageKind::kRowMap, [&](const uint8_t *content) {
		entry = postings::read_row(content, place.slot);
		if (copy != nullptr)
			map_copies_[page] = static_cast<const uint8_t *>(memcpy(copy, content, kPageBytes));
		return true;
	});
}

} /* namespace vecext::ivf */
