/*
 * first_rows.cpp: the first matches in the order of the primary key or of a field. See reads.h.
 *
 * Both walk an index in order. They give up when the walk has cost as much as sorting all candidates would.
 */
#include <cmath>
#include <utility>

#include "payload/read/reads.h"

extern "C" {
#include "utils/lsyscache.h"
}

#include "payload/jsonb_view.h"
#include "payload/read/gin_scan.h"

namespace vecext::payload {

namespace {

/* The caller fetches each row again, and sorts it. */
constexpr double kSortedRowCost = 4 * kFetchCost;

class FirstRows {
public:
	FirstRows(PayloadTable &table, const filter::Condition &condition, uint64 wanted)
		: table_(table), matches_(table, condition, wanted, Visibility::kUnknown), taken_(table.blocks()),
		  wanted_(wanted)
	{
	}

	RowSet by_key(NullableDatum start)
	{
		const auto candidates = [&] { return matches_.candidates(); };
		return walk_primary_key(start, false, candidates, [](Row) { return true; }) ? taken_ : matches_.all();
	}

	RowSet by_value(const ValueOrder &order)
	{
		const PayloadIndex *index = table_.index_of(order.field);
		if (index == nullptr || matches_.candidates() <= static_cast<double>(wanted_))
			return matches_.all();
		GinScan scan(table_, *index, GinScan::Gives::kUnseenRows);
		scan.narrow_to(matches_.known());
		if (order.field.type == filter::FieldType::kDatetime)
			for (scan.seek(filter::kOutdatedTimesLookup); scan.next_key();)
				take_uncounted(scan);
		const bool ended = walk_values(scan, index->field, order);
		scan.end();
		return ended ? taken_ : matches_.all();
	}

private:
	bool take(Row row)
	{
		if (taken_.has(row) || !matches_.passes(row))
			return false;
		taken_.add(row);
		return true;
	}

	void take_counted(Row row)
	{
		if (take(row) && wanted_ > 0)
			wanted_--;
	}

	/* For a key whose rows may or may not have a value after the start. */
	void take_uncounted(GinScan &scan)
	{
		scan.for_each_row([&](Posting posting) { take(posting.row()); });
	}

	double primary_keys() const
	{
		constexpr double kKeysPerPage = 250;
		return RelationGetNumberOfBlocks(table_.primary_key()) * kKeysPerPage;
	}

	/* Assumes that the candidates are spread evenly over the keys. */
	bool walk_pays(double candidates) const
	{
		if (table_.primary_key() == nullptr || candidates <= 2 * static_cast<double>(wanted_))
			return false;
		return primary_keys() * static_cast<double>(wanted_) / candidates * kKeyCost < candidates * kSortedRowCost;
	}

	IndexScanDesc scan_primary_key(NullableDatum start) const
	{
		Relation index = table_.primary_key();
		const Oid type = index->rd_opcintype[0];
		const Oid at_least = get_opfamily_member(index->rd_opfamily[0], type, type, BTGreaterEqualStrategyNumber);
		ScanKeyData key;
		ScanKeyEntryInitialize(&key, 0, 1, BTGreaterEqualStrategyNumber, InvalidOid, index->rd_indcollation[0],
							   get_opcode(at_least), start.value);
		const int keys = start.isnull ? 0 : 1;
		IndexScanDesc scan = pg::begin_index_scan(table_.relation(), index, GetActiveSnapshot(), keys, 0);
		index_rescan(scan, &key, keys, nullptr, 0);
		return scan;
	}

	/* False if it gives up. */
	template <class Count, class Belongs>
	bool walk_primary_key(NullableDatum start, bool backward, Count candidates, Belongs belongs)
	{
		if (!walk_pays(candidates()))
			return false;
		IndexScanDesc scan = scan_primary_key(start);
		bool has_more = true;
		for (uint64 keys = 0;
			 has_more && wanted_ > 0 && static_cast<double>(keys) * kKeyCost < candidates() * kSortedRowCost; keys++) {
			CHECK_FOR_INTERRUPTS();
			const ItemPointerData *tid =
				index_getnext_tid(scan, backward ? BackwardScanDirection : ForwardScanDirection);
			has_more = tid != nullptr;
			if (has_more && table_.may_have(row_at(*tid)) && belongs(row_at(*tid)))
				take_counted(row_at(*tid));
		}
		index_endscan(scan);
		return !has_more || wanted_ == 0;
	}

	/* False if it gives up. Keys of equal rank are taken together. */
	bool walk_values(GinScan &scan, const filter::FieldIndex &index, const ValueOrder &order)
	{
		filter::KeyRank last = {};
		scan.seek_from(filter::first_key_from(index, order.start, order.descending), order.descending);
		while (scan.next_key() && !filter::is_slot_key(index, scan.key())) {
			const filter::KeyRank rank = filter::rank_of_key(index, scan.key());
			if (rank.kind == filter::KeyRank::kNoValue)
				continue;
			if (rank.value != last.value)
				take_ties(last, order.descending);
			last = rank;
			if (wanted_ == 0)
				return true;
			if (scan.cost() > matches_.candidates() * (kSortedRowCost + kPayloadCost))
				return false;
			if (rank.surely_follows(order.start, order.descending))
				collect_ties(scan, rank, order);
			else
				take_uncounted(scan);
		}
		take_ties(last, order.descending);
		return true;
	}

	/* For a very frequent value, it is cheaper to look for it in the first rows than to list all that have it. */
	void collect_ties(GinScan &scan, const filter::KeyRank &rank, const ValueOrder &order)
	{
		bool may_probe = rank.kind == filter::KeyRank::kOneValue && table_.primary_key() != nullptr;
		for (auto rows = scan.next_rows(); !rows.empty(); rows = scan.next_rows()) {
			if (scan.cost_ahead() > 0 && std::exchange(may_probe, false) &&
				probe_for_value(rank.value, order, scan.cost_ahead() / kPostingCost))
				return ties_.clear();
			for (const Posting posting : rows)
				if (matches_.may_pass(posting.row()))
					ties_.push_back(posting.row());
		}
	}

	/* False if it gives up. */
	bool probe_for_value(double value, const ValueOrder &order, double rows)
	{
		const double affordable = 3 * rows * kPostingCost / kPayloadCost; /* a tie is decoded, listed and marked */
		if (primary_keys() / rows * static_cast<double>(wanted_) > affordable)
			return false;
		const auto is_wanted = [&](const filter::FieldValue &found) {
			return value ==
				   (order.field.type == filter::FieldType::kFloat ? found.number : static_cast<double>(found.integer));
		};
		double probes = 0;
		const auto has_value = [&](Row row) {
			if (!matches_.may_pass(row))
				return false;
			probes++;
			return table_.fetch(row) && filter::any_indexed_value(order.field.type, order.field.path,
																  JsonbView(table_.payload()), is_wanted);
		};
		const auto candidates = [&] { return probes < 2 * affordable ? Min(rows, matches_.candidates()) : 0; };
		return walk_primary_key({0, true}, order.descending, candidates, has_value);
	}

	void take_ties(const filter::KeyRank &rank, bool descending)
	{
		if (rank.kind != filter::KeyRank::kOneValue || !take_first_ties(descending))
			for (const Row row : ties_)
				take_counted(row);
		ties_.clear();
	}

	/* Sorting them would read their payloads too. */
	bool take_first_ties(bool descending)
	{
		const auto weight = [&] { return ties_.size() * (1 + kPayloadCost / kSortedRowCost); };
		if (ties_.size() <= wanted_ || !walk_pays(weight()))
			return false;
		RowSet ties(table_.blocks());
		for (const Row row : ties_)
			ties.add(row);
		const bool ended = walk_primary_key({0, true}, descending, weight, [&](Row row) { return ties.has(row); });
		ties.release();
		return ended;
	}

	PayloadTable &table_;
	Matches matches_;
	RowSet taken_;
	uint64 wanted_; /* still */
	ArenaVector<Row> ties_ = new_vector<Row>();
};

} /* namespace */

RowSet first_by_key(PayloadTable &table, const filter::Condition &condition, uint64 wanted, NullableDatum start)
{
	return FirstRows(table, condition, wanted).by_key(start);
}

RowSet first_by_value(PayloadTable &table, const filter::Condition &condition, uint64 wanted, const ValueOrder &order)
{
	return FirstRows(table, condition, wanted).by_value(order);
}

} /* namespace vecext::payload */
