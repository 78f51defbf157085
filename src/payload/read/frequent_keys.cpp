/*
 * frequent_keys.cpp: see frequent_keys.h.
 *
 * One pass ranks all keys by the index alone. The table can only lower a count, so it is asked about the leading
 * key until enough keys have stayed in the lead.
 */
#include <cmath>
#include <tuple>

#include "payload/read/frequent_keys.h"

#include "payload/read/entry_sample.h"

namespace vecext::payload {

namespace {

class FrequentKeys {
public:
	FrequentKeys(PayloadTable &table, const PayloadIndex &index, Matches &matches)
		: table_(table), index_(index), matches_(matches)
	{
	}

	/* False if an estimate does not pay. */
	bool rank()
	{
		constexpr uint32 kMostKeys = 4096;
		const bool by_lengths = !matches_.is_listed();
		GinScan scan(table_, index_, by_lengths ? GinScan::Gives::kCounts : GinScan::Gives::kRows);
		scan.thin_out(by_lengths ? 1 : static_cast<uint32>(matches_.candidates() / kSampledMatches));
		double sum = 0;
		bool pays = true;
		for (scan.seek_first(); pays && scan.next_key() && !filter::is_slot_key(index_.field, scan.key());) {
			const double count = by_lengths ? static_cast<double>(scan.count_entries()) : count_candidates(scan);
			keys_.push_back({lasting_key(scan.key()), count, false});
			sum += count;
			pays = keys_.size() <= kMostKeys && !may_share_value(scan.key());
		}
		scan.end();
		std::ranges::make_heap(keys_, is_rarer);
		return pays && sum >= kFewestMatches;
	}

	std::span<const KeyCount> take_leading(uint32 limit)
	{
		auto leading = new_vector<KeyCount>();
		GinScan scan(table_, index_);
		while (leading.size() < limit && !keys_.empty() && keys_[0].count > 0) {
			std::ranges::pop_heap(keys_, is_rarer);
			if (KeyCount &key = keys_.back(); key.is_final) {
				leading.push_back(key);
				keys_.pop_back();
			} else {
				key = {key.key, count_matches(scan, key), true};
				std::ranges::push_heap(keys_, is_rarer);
			}
		}
		scan.end();
		return {leading.begin(), leading.size()};
	}

	static constexpr double kSampledMatches = 5000, kFewestMatches = 2 * kSampledMatches;

private:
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
	ArenaVector<KeyCount> keys_ = new_vector<KeyCount>(); /* a heap */
	EntrySample sample_;
};

} /* namespace */

std::span<const KeyCount> estimate_frequent_keys(PayloadTable &table, const PayloadIndex &index, Matches &matches,
												 uint32 limit)
{
	if (!matches.is_decided_by_indexes() || matches.candidates() < FrequentKeys::kFewestMatches)
		return {};
	FrequentKeys keys(table, index, matches);
	return keys.rank() ? keys.take_leading(limit) : std::span<const KeyCount>();
}

} /* namespace vecext::payload */
