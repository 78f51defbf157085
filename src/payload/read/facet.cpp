/*
 * facet.cpp: counts the values of a field by the keys of its index. See reads.h.
 *
 * Some keys do not stand for one value: cut strings, very large integers, and integers that are written as floats.
 * Rows with such a key are counted from their payloads.
 */
#include "payload/read/reads.h"

#include "payload/jsonb_view.h"
#include "payload/read/gin_scan.h"
#include "pg/error.h"

namespace vecext::payload {

namespace {

class FacetCounter {
public:
	FacetCounter(PayloadTable &table, const Field &field) : table_(table), field_(field) { clear(); }

	void add_payloads(const RowSet &rows)
	{
		rows.for_each([&](Row row) {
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
			if (field_.type == filter::FieldType::kUuid && filter::is_mark_of_spelling(scan.key().bytes))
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

} /* namespace */

filter::FacetCounts count_values(PayloadTable &table, const filter::Condition &condition, const Field &field)
{
	constexpr double kIndexPageCost = 1000 * kPostingCost;
	FacetCounter counter(table, field);
	Matches matches(table, condition, Matches::Need::kAll);
	const PayloadIndex *index = table.index_of(field);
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
	if (index != nullptr &&
		RelationGetNumberOfBlocks(index->relation) * kIndexPageCost < static_cast<double>(rows.count()) * kPayloadCost)
		counter.add_index(*index, [&](Posting posting) { return rows.has(posting.row()); });
	else
		counter.add_payloads(rows);
	return counter.counts;
}

} /* namespace vecext::payload */
