/*
 * facet.cpp: counts the values of a field by the keys of its index. See reads.h.
 *
 * Some keys do not stand for one value: cut strings, very large integers, and integers that are written as floats.
 * Rows with such a key are counted from their payloads.
 *
 * GIN has at least one entry for each payload. So if it has no more than there are visible payloads, all are visible.
 */
#include <cmath>

#include "payload/read/reads.h"

#include "payload/jsonb_view.h"
#include "payload/read/frequent_keys.h"
#include "payload/read/gin_scan.h"
#include "pg/error.h"

namespace vecext::payload {

namespace {

class FacetCounter {
public:
	FacetCounter(PayloadTable &table, const Field &field) : table_(table), field_(field) { clear(); }

	void add_payloads(const RowSet &rows)
	{
		table_.for_each_of(rows, [&](Row row) {
			if (!table_.fetch(row))
				return;
			const JsonbView payload(table_.payload());
			change([&] { counts.add(field_.path, payload); });
		});
	}

	template <class Passes> void add_index(const PayloadIndex &index, Passes passes)
	{
		RowSet odd(table_.blocks());
		add_keys(index, passes, odd);
		if (odd.count() == 0)
			return;
		clear();
		const auto is_ordinary = [&](Posting posting) { return !odd.has(posting.row()) && passes(posting); };
		add_keys(index, is_ordinary, odd);
		add_payloads(odd);
	}

	/* Needs neither rows nor the table. False, with nothing counted, unless each payload has just one entry. */
	bool add_lengths(const PayloadIndex &index, uint64 total, uint32 limit)
	{
		constexpr uint64 kLeastRowsPerKey = 32;    /* with fewer it saves little, and may be in vain */
		constexpr uint64 kMostKeysPerWanted = 200; /* with more, add_leading() is cheaper */
		const uint64 most_keys = std::min(total / kLeastRowsPerKey, kMostKeysPerWanted * limit);
		GinScan scan(table_, index, GinScan::Gives::kCounts);
		scan.seek_keyless();
		uint64 entries = scan.next_key() ? scan.count_entries() : 0;
		bool works = index.field.nested.size == 0;
		for (scan.seek_first(); works && scan.next_key();) {
			filter::FacetValue value = {};
			value.count = scan.count_entries();
			entries += value.count;
			works = read_key(scan.key(), &value) && entries <= total && counts.size() <= most_keys;
			if (works && value.count > 0)
				change([&] { counts.add(value); });
		}
		scan.end();
		if (works && entries == total)
			return true;
		clear();
		return false;
	}

	/* False, with nothing counted, where that saves little. */
	bool add_leading(const PayloadIndex &index, Matches &matches, const FacetWants &wants)
	{
		const std::span<const KeyCount> keys = find_frequent_keys(table_, index, matches, wants);
		for (const KeyCount &key : keys) {
			filter::FacetValue value = {};
			value.count = std::llround(key.count);
			const bool may_tie_with_cut_key = key.key.bytes.size() > filter::kMaxKeyBytes / 2; /* in the wrong order */
			if (may_tie_with_cut_key || !read_key(key.key, &value)) {
				clear();
				return false;
			}
			change([&] { counts.add(value); });
		}
		return !keys.empty();
	}

	filter::FacetCounts counts = {};

private:
	template <class Change> static void change(Change work)
	{
		pg::raise_if_error(pg::guarded([&] {
			work();
			return Status::ok();
		}));
	}

	void clear()
	{
		change([&] { counts.init(field_.type, pg::throwing_arena(CurrentMemoryContext)); });
	}

	template <class Passes> void add_keys(const PayloadIndex &index, Passes passes, RowSet &odd)
	{
		GinScan scan(table_, index);
		for (scan.seek_first(); scan.next_key() && !filter::is_slot_key(index.field, scan.key());) {
			if (is_no_value(field_.type, scan.key()))
				continue;
			filter::FacetValue value = {};
			uint64 count = 0;
			if (read_key(scan.key(), &value))
				scan.for_each_row([&](Posting posting) { count += passes(posting); });
			else
				scan.for_each_row([&](Posting posting) {
					if (passes(posting))
						odd.add(posting.row());
				});
			value.count = count;
			if (count > 0)
				change([&] { counts.add(value); });
		}
		scan.end();
	}

	/* False unless the key stands for exactly one value. */
	bool read_key(const filter::IndexKey &key, filter::FacetValue *value) const
	{
		switch (field_.type) {
		case filter::FieldType::kInteger:
			return filter::owner_of_key(key.integer, &value->integer) == filter::KeyOwner::kInteger;
		case filter::FieldType::kBool:
			value->integer = key.integer;
			return true;
		case filter::FieldType::kUuid:
			value->bytes = filter::uuid_of_key(key.bytes);
			return !value->bytes.empty();
		default:
			value->bytes = key.bytes;
			return !filter::is_cut_key(key.bytes);
		}
	}

	PayloadTable &table_;
	Field field_;
};

void learn_visible_rows(PayloadTable &table, const PayloadIndex &index, uint64 total)
{
	RowSet rows(table.blocks()), doubtful(table.blocks());
	GinScan scan(table, index);
	const auto add_rows = [&] {
		while (scan.next_key())
			scan.for_each_row([&](Posting posting) { (posting.is_visible() ? rows : doubtful).add(posting.row()); });
	};
	scan.seek_first();
	add_rows();
	scan.seek_keyless();
	add_rows();
	scan.end();
	rows.unite(doubtful);
	if (const uint64 indexed = rows.count(); indexed >= total)
		table.learn_visible(rows, doubtful, indexed - total);
}

/* Whether a further pass over the index is cheaper than asking the table which matches are visible. */
bool total_pays(const PayloadTable &table, const PayloadIndex &index, const Matches &matches, uint64 total)
{
	const double unvacuumed = static_cast<double>(table.unvacuumed_blocks()) / Max(table.blocks(), 1);
	const auto rows = static_cast<double>(total);
	const double fetches = unvacuumed * Min(matches.candidates(), rows / 2);
	return matches.is_decided_by_indexes() &&
		   fetches * kFetchCost > 2 * Max(cost_of_all_keys(index), rows * kPostingCost);
}

} /* namespace */

filter::FacetCounts count_values(PayloadTable &table, const filter::Condition &condition, const Field &field,
								 const FacetWants &wants)
{
	const std::optional<uint64> total = wants.total;
	FacetCounter counter(table, field);
	const PayloadIndex *index = table.index_of(field);
	const bool is_unfiltered = condition.kind == filter::ConditionKind::kAll && condition.n_children == 0;
	if (index != nullptr && total && is_unfiltered && counter.add_lengths(*index, *total, wants.limit))
		return counter.counts;
	Matches matches(table, condition, Matches::kAll);
	if (index != nullptr && counter.add_leading(*index, matches, wants))
		return counter.counts;
	if (index != nullptr && total && total_pays(table, *index, matches, *total))
		learn_visible_rows(table, *index, *total);
	if (index != nullptr && !matches.is_listed() && matches.is_decided_by_indexes()) {
		counter.add_index(*index, [&](Posting posting) {
			const Row row = posting.row();
			if (matches.needs_test(row))
				return matches.passes(row);
			return matches.may_pass(row) && (posting.is_visible() || table.is_visible(row));
		});
		return counter.counts;
	}
	const RowSet rows = matches.all();
	if (index != nullptr && cost_of_all_keys(*index) < static_cast<double>(rows.count()) * kPayloadCost)
		counter.add_index(*index, [&](Posting posting) { return rows.has(posting.row()); });
	else
		counter.add_payloads(rows);
	return counter.counts;
}

} /* namespace vecext::payload */
