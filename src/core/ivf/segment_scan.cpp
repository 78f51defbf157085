/* segment_scan.cpp: see segment_scan.h. */
#include "core/ivf/segment_scan.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <new>
#include <optional>

#include "core/quantizer/vectors.h"

namespace vecext::ivf {
namespace {

/* The standard deviation of a product with a 4-bit code, for vectors of length 1 and times the root of the dimensions. */
constexpr float kErrorOfFourBits = 0.1F;

/* A table lets the compiler vectorize the loop that collects them. */
constexpr auto kSlotBits = [] {
	std::array<uint32_t, kBlockSlots> bits = {};
	for (uint32_t slot = 0; slot < kBlockSlots; slot++)
		bits[slot] = 1U << slot;
	return bits;
}();

/* An entry that may be near enough, as it was copied from its page. */
struct NearSlot {
	Estimate estimate;
	uint32_t document;
	Row row;
};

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
	constexpr size_t kMostHeadsOnPage = kPageBytes / sizeof(ListHead);
	const Sizes &sizes = segment_.sizes;
	const uint32_t heads = segment_.source.segment().terms + 1;
	const float weight = query_->coder()->product_weight();
	std::optional<float> segment_product;
	float home_square = query_->sign() < 0 ? HUGE_VALF : 0; /* of the query's part along the home's mean */
	const auto rank = [&](const uint8_t *bytes, uint32_t count) {
		float products[kMostHeadsOnPage];
		query_->products(bytes, sizes.head, count, products);
		const uint32_t first = segment_product ? 0 : 1;
		segment_product = segment_product.value_or(products[0]);
		for (uint32_t i = first; i < count; i++) {
			const auto head = read_as<ListHead>(bytes + i * sizes.head + sizes.code);
			const auto [key, stretch] = best_place(head, weight * (products[i] - *segment_product), query_->sign());
			const RankedList list = {key,        stretch,          products[i], head.mean_square,
									 head.error, head.first_block, head.blocks};
			(head.has_outliers != 0 ? outliers_ : waiting_).push_back(list);
			if (list.product * std::fabs(list.product) > home_square * list.mean_square && head.has_outliers == 0) {
				home_square = list.product * list.product / list.mean_square;
				home_ = list;
			}
		}
	};
	/* Nothing may be allocated while a page is held. */
	const auto make_room = [&] {
		outliers_.reserve(std::bit_ceil(outliers_.size() + static_cast<uint32_t>(kPageBytes / sizes.head) + 1));
		return true;
	};
	waiting_.reserve(heads);
	make_room();
	StreamReader reader(arena_, segment_.source, segment_.header.heads);
	if (!reader.visit_records(0, sizes.head, heads, rank, make_room))
		return false;
	reader.close();
	if (waiting_.empty())
		std::swap(waiting_, outliers_);
	std::ranges::make_heap(waiting_, ranks_later);
	if (!waiting_.empty())
		first_ = waiting_[0];
	return true;
}

bool SegmentScan::put_home_next()
{
	if (!home_ || waiting_.empty() || home_->key < waiting_[0].key)
		return false;
	RankedList *home = std::ranges::find(waiting_, home_->first_block, &RankedList::first_block);
	if (home == waiting_.end())
		return false;
	home->key = -HUGE_VALF;
	std::push_heap(waiting_.begin(), home + 1, ranks_later);
	return true;
}

/* A doubt is the standard deviation of a list's key. */
bool SegmentScan::is_tied(float deviations) const
{
	const float unit_doubt = kErrorOfFourBits * query_->coder()->product_weight() * query_->fine().norm /
							 std::sqrt(static_cast<float>(query_->coarse().padded));
	const auto doubt = [&](const RankedList &list) {
		return bounded(unit_doubt * list.stretch * std::sqrt(list.mean_square));
	};
	return waiting_[0].key - first_.key < deviations * (doubt(waiting_[0]) + doubt(first_));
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
	bool has_near_list = false;
	for (size_t i = 0; i < lists.size(); i++) {
		Leads leads;
		if (!scan_list(lists[i], bounds, test, near, leads))
			return false;
		if (leads.all <= lists[i].blocks * kBlockSlots / 4)
			continue;
		const bool is_ranked = i + count >= lists.size();
		lost_ += leads.are_lost() && is_ranked ? 1 : 0;
		has_near_list |= !leads.are_lost();
	}
	if (has_near_list)
		last_near_list_ = lists_scanned();
	if (lists_scanned() == 0 && !waiting_.empty())
		first_ = waiting_[0];
	return true;
}

/* A 1-bit code estimates the fine code, and not the row. In a tight list, the error of that one is the larger. Signs
 * also follow the mean wherever a row has its level. That error grows with the part of the query's offset that lies
 * along the mean, and does not shrink with the dimensions. Its factor is fitted. */
float SegmentScan::least_error_of(const RankedList &list, float square_to_mean) const
{
	constexpr float kMargin = 2, kQueryRounding = 0.1F, kFloatRounding = 1e-6F, kErrorAlongMean = 0.065F;
	const float weight = query_->coder()->product_weight();
	const float unit =
		kMargin * kErrorOfFourBits * weight * std::sqrt(list.mean_square / static_cast<float>(query_->coarse().padded));
	const float of_fine_code = unit * (std::sqrt(square_to_mean) + kQueryRounding * query_->fine().norm) +
							   kFloatRounding * (std::fabs(query_->fine().base) + list.mean_square);
	return std::max(of_fine_code, kErrorAlongMean * weight * std::fabs(list.product - list.mean_square));
}

/* The rounding of the query makes errors as if it were farther from the list's mean. Scales are negative. */
bool SegmentScan::scan_list(const RankedList &list, ScanBounds bounds, RowTest &test, ArenaVector<NearEntry> &near,
							Leads &leads)
{
	constexpr float kRoundingPerStep = 0.48F;
	const Sizes &sizes = segment_.sizes;
	const CodeQuery &coarse = query_->coarse();
	const float length = query_->fine().norm, rounding = kRoundingPerStep * coarse.step;
	const float square = std::max(length * length + list.mean_square - 2 * list.product, 0.0F);
	const float error = -list.error * std::sqrt(square + rounding * rounding * static_cast<float>(coarse.padded));
	const float base = query_->sign() * (query_->fine().base - query_->coder()->product_weight() * list.product);
	const float least_error = least_error_of(list, square);
	NearSlot slots[(kPageBytes / sizeof(BlockEntries) + 1) * kBlockSlots], *end = slots;
	const auto scan_blocks = [&](const uint8_t *block, uint32_t count) {
		for (; count > 0; count--, block += sizes.block) {
			const auto &entries = *reinterpret_cast<const BlockEntries *>(block + sizes.block_codes);
			float estimates[kBlockSlots];
			scan_code_block(coarse, reinterpret_cast<const uint64_t *>(block), entries.add, entries.scale, estimates);
			if (query_->sign() < 0)
				for (float &estimate : estimates)
					estimate = estimate < HUGE_VALF ? -estimate : estimate; /* a free slot stays last */
			float errors[kBlockSlots];
			uint32_t nearer = 0;
			for (uint32_t slot = 0; slot < kBlockSlots; slot++) {
				estimates[slot] += base;
				errors[slot] = std::max(error * entries.scale[slot], least_error);
				const bool is_near = estimates[slot] - bounds.deviations * errors[slot] < bounds.limit;
				nearer |= kSlotBits[slot] & -static_cast<uint32_t>(is_near);
			}
			for (; nearer != 0; nearer &= nearer - 1) {
				const int slot = std::countr_zero(nearer);
				*end++ = {{estimates[slot], errors[slot]},
						  entries.documents[slot],
						  postings::read_row(entries.rows, slot).row()};
			}
		}
	};
	const auto keep_near_slots = [&] {
		for (const auto &[estimate, document, row] : std::span(slots, std::exchange(end, slots))) {
			if (document >= segment_.coded_documents() || row.offset == 0)
				return segment_.source.corrupt("an entry has no document");
			if (estimate.distance + estimate.error < bounds.limit && !count_lead(document, leads))
				return false;
			if (!(estimate.distance > bounds.max_distance) && !test.may_pass(row))
				continue;
			NearEntry entry = {0, 0, row, document, place_, false, false};
			entry.set_estimate({bounded(estimate.distance), bounded(estimate.error, 1e37F)}, bounds.deviations);
			/* A bias needs no wider margin for a range (NearEntry::is_beyond). */
			if (list.error > kErrorOfCloseRows && entry.lower > bounds.max_distance) {
				const float of_chance = std::max(estimate.error * kErrorOfCloseRows / list.error, least_error);
				entry.set_estimate({bounded(estimate.distance), bounded(of_chance, 1e37F)}, bounds.deviations);
			}
			if (!is_met(document))
				near.push_back(entry);
		}
		return true;
	};
	if (!lists_->visit_records(list.first_block * sizes.block, sizes.block, list.blocks, scan_blocks, keep_near_slots))
		return false;
	blocks_scanned_ += list.blocks;
	return true;
}

bool SegmentScan::count_lead(uint32_t document, Leads &leads)
{
	leads.all++;
	if (!has_lost_rows() || !leads.is_in_doubt())
		return true;
	RowEntry entry = {};
	RowPlace place = {};
	if (!find_row(document, entry, place))
		return false;
	(entry.is_removed() ? leads.removed : leads.present)++;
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
