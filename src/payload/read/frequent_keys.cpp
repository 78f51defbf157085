/*
 * frequent_keys.cpp: see frequent_keys.h.
 *
 * One pass ranks all keys by the index alone. The table can only lower a count, so it is asked about the leading
 * key until enough keys have stayed in the lead. For an estimate, both steps read only a part of the rows.
 */
#include <cmath>
#include <tuple>

#include "payload/read/frequent_keys.h"

#include "payload/read/entry_sample.h"

namespace vecext::payload {

namespace {

class FrequentKeys {
public:
	FrequentKeys(PayloadTable &table, const PayloadIndex &index, Matches &matches, const FacetWants &wants)
		: table_(table), index_(index), matches_(matches), limit_(wants.limit),
		  estimates_(!wants.exact && matches.candidates() >= kFewestMatches),
		  by_lengths_(!matches.is_listed() && (estimates_ || matches.known().rows.count() == 0)),
		  unvacuumed_(table.unvacuumed_blocks())
	{
	}

	/* A pass that decodes all rows must be cheaper than their payloads, and than the pages that it may spare. */
	bool may_pay() const
	{
		const double pass = cost_of_all_keys(index_), rows = matches_.candidates();
		return limit_ < kSpareKeys && pass < rows * kPayloadCost &&
			   (estimates_ || by_lengths_ || (unvacuumed_ > 0 && pass < 4 * cost_of_pages(rows)));
	}

	/* False if the keys do not rank like their values, or if the leading ones have most of the rows. */
	bool rank()
	{
		GinScan scan(table_, index_, by_lengths_ ? GinScan::Gives::kCounts : GinScan::Gives::kUnseenRows);
		if (!by_lengths_ && estimates_)
			scan.thin_out(static_cast<uint32>(matches_.candidates() / kSampledMatches));
		double sum = 0;
		bool works = true;
		scan.seek_first();
		seek_cost_ = 4 * kDescentCost + scan.cost(); /* each seek reads the pending list */
		while (works && scan.next_key() && !filter::is_slot_key(index_.field, scan.key())) {
			if (is_no_value(index_.field.type, scan.key()))
				continue;
			const double count = by_lengths_ ? static_cast<double>(scan.count_entries()) : count_candidates(scan);
			offer(scan.key(), count);
			sum += count;
			works = !may_share_value(scan.key());
		}
		scan.end();
		estimates_ &= sum >= kFewestMatches || !by_lengths_;
		budget_ = 2 * seek_cost_ + cost_of_all_keys(index_) + cost_of_pages(sum);
		std::ranges::sort(keys_, is_more_frequent); /* which makes a heap too */
		double cost = 0;
		for (const KeyCount &key : std::span(keys_.begin(), std::min(limit_, keys_.size())))
			cost += cost_of(key);
		return works && 2 * cost < budget_;
	}

	/* None if the table lowers too many counts. */
	std::span<const KeyCount> take_leading()
	{
		auto leading = new_vector<KeyCount>();
		GinScan scan(table_, index_);
		while (leading.size() < limit_ && !keys_.empty() && is_above_dropped(keys_[0]) && budget_ > 0) {
			std::ranges::pop_heap(keys_, is_rarer);
			if (KeyCount &key = keys_.back(); key.is_final) {
				leading.push_back(key);
				keys_.pop_back();
			} else {
				budget_ -= cost_of(key);
				key = {key.key, count_matches(scan, key), true};
				std::ranges::push_heap(keys_, is_rarer);
				if (estimates_)
					discount_if_slow();
			}
		}
		scan.end();
		const bool is_complete = leading.size() == limit_ || (budget_ > 0 && dropped_.count == 0);
		return {leading.begin(), is_complete ? leading.size() : 0};
	}

private:
	static constexpr double kSampledMatches = 5000, kFewestMatches = 2 * kSampledMatches;
	static constexpr uint64 kSpareKeys = 1024;

	static bool is_more_frequent(const KeyCount &first, const KeyCount &second) { return is_rarer(second, first); }
	bool is_above_dropped(const KeyCount &key) const { return key.count > 0 && is_rarer(dropped_, key); }

	/* Keys come in their order, so a later one loses a tie. */
	void offer(const filter::IndexKey &key, double count)
	{
		if (count <= dropped_.count)
			return;
		keys_.push_back({lasting_key(key), count, false});
		if (const uint64 kept = limit_ + kSpareKeys; keys_.size() > 2 * kept) {
			std::ranges::nth_element(keys_, keys_.begin() + kept, is_more_frequent);
			dropped_ = keys_[kept];
			keys_.resize(kept);
		}
	}

	/* Replaced rows can lift thousands of keys a little above the true leaders. An estimate need not try them all. */
	void discount_if_slow()
	{
		constexpr uint64 kSpareTries = 16;
		constexpr double kDiscount = 0.9;
		if (++tries_ != limit_ + kSpareTries)
			return;
		dropped_.count *= kDiscount;
		for (KeyCount &key : keys_)
			key.count *= key.is_final ? 1 : kDiscount;
		std::ranges::make_heap(keys_, is_rarer);
	}

	double cost_of_fetches(double rows) const { return rows * unvacuumed_ / Max(table_.blocks(), 1) * kFetchCost; }

	/* Of learning which of so many rows are visible, if no page is read twice. */
	double cost_of_pages(double rows) const { return std::min(2 * unvacuumed_ * kFetchCost, cost_of_fetches(rows)); }

	double cost_of(const KeyCount &key) const
	{
		constexpr double kUsualDraws = 64;
		const double rows = estimates_ ? std::min(key.count, kUsualDraws) : key.count;
		return seek_cost_ + rows * kPostingCost + cost_of_fetches(rows);
	}

	static bool is_rarer(const KeyCount &a, const KeyCount &b)
	{
		return std::tie(a.count, b.key.bytes, b.key.integer) < std::tie(b.count, a.key.bytes, a.key.integer);
	}

	/* With another key, like 1.0 with 1. */
	bool may_share_value(const filter::IndexKey &key) const
	{
		int64_t ignored;
		if (index_.field.type == filter::FieldType::kInteger)
			return filter::owner_of_key(key.integer, &ignored) == filter::KeyOwner::kSeveral;
		return index_.field.type == filter::FieldType::kUuid && filter::is_outdated_key(key.bytes);
	}

	/* A key of which rows were skipped never gets 0, because those may match. */
	double count_candidates(GinScan &scan) const
	{
		double count = 0;
		for (auto rows = scan.next_rows(); !rows.empty(); rows = scan.next_rows()) {
			uint32 found = 0;
			for (const Posting posting : rows)
				found += matches_.may_pass(posting.row());
			count += found * scan.weight();
		}
		return std::max(count, scan.weight() - 1);
	}

	double count_matches(GinScan &scan, const KeyCount &key)
	{
		constexpr double kMostThinning = 64;
		const filter::LookupKey lookup = {filter::LookupKey::kEqual, key.key, {}, true, true, true};
		const auto may_pass = [&](Row row) { return matches_.may_pass(row); };
		const auto passes = [&](Posting posting) {
			return (posting.is_visible() && !matches_.needs_test(posting.row())) || matches_.passes(posting.row());
		};
		sample_.clear();
		scan.thin_out(static_cast<uint32>(std::min(key.count / (2 * kHitsForEstimate), kMostThinning)));
		if (estimates_ && key.count >= kHitsForEstimate)
			for (scan.seek(lookup); scan.next_key();)
				sample_.add_key(scan, may_pass);
		if (const auto estimate = sample_.size() >= kHitsForEstimate ? sample_.estimate(passes) : std::nullopt)
			return std::round(*estimate);
		double count = 0;
		scan.thin_out(1);
		for (scan.seek(lookup); scan.next_key();)
			scan.for_each_row([&](Posting posting) { count += may_pass(posting.row()) && passes(posting); });
		return count;
	}

	PayloadTable &table_;
	const PayloadIndex &index_;
	Matches &matches_;
	uint32 limit_, tries_ = 0;
	bool estimates_, by_lengths_;
	double seek_cost_ = 0;
	double unvacuumed_, budget_ = 0;                      /* pages; the cost of counting all keys instead */
	KeyCount dropped_ = {};                               /* the most frequent key that is not in keys_ */
	ArenaVector<KeyCount> keys_ = new_vector<KeyCount>(); /* a heap */
	EntrySample sample_;
};

} /* namespace */

bool is_no_value(filter::FieldType type, const filter::IndexKey &key)
{
	int64_t ignored = 0;
	if (type == filter::FieldType::kInteger)
		return filter::owner_of_key(key.integer, &ignored) == filter::KeyOwner::kFractions;
	return type == filter::FieldType::kUuid && filter::is_mark_of_spelling(key.bytes);
}

double cost_of_all_keys(const PayloadIndex &index)
{
	constexpr double kIndexPageCost = 1000 * kPostingCost;
	return RelationGetNumberOfBlocks(index.relation) * kIndexPageCost;
}

std::span<const KeyCount> find_frequent_keys(PayloadTable &table, const PayloadIndex &index, Matches &matches,
											 const FacetWants &wants)
{
	if (!matches.is_decided_by_indexes())
		return {};
	FrequentKeys keys(table, index, matches, wants);
	return keys.may_pay() && keys.rank() ? keys.take_leading() : std::span<const KeyCount>();
}

} /* namespace vecext::payload */
