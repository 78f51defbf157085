/*
 * missing.cpp: counts the payloads that lack a field. See reads.h.
 *
 * GIN has an entry for the payloads without keys. So a field that every row has is counted at once.
 */
#include "payload/read/reads.h"

#include "payload/jsonb_view.h"
#include "payload/read/gin_scan.h"

namespace vecext::payload {

namespace {

void add_rows_of_key(GinScan &scan, RowSet &rows)
{
	scan.for_each_row([&](Posting posting) { rows.add(posting.row()); });
}

/* An integer index has keys for other numbers too. */
void add_other_numbers(GinScan &scan, const filter::FieldIndex &index, bool exact, RowSet &rows)
{
	constexpr double kGlance = 100'000;
	const double limit = scan.cost() + kGlance;
	for (scan.seek_first(); scan.next_key() && !filter::is_slot_key(index, scan.key());) {
		const filter::KeyRank::Kind kind = filter::rank_of_key(index, scan.key()).kind;
		if (kind == filter::KeyRank::kNoValue || kind == filter::KeyRank::kUnknown) {
			add_rows_of_key(scan, rows);
			exact = true;
		}
		if (!exact && scan.cost() > limit)
			break;
	}
}

} /* namespace */

uint64 count_missing(PayloadTable &table, const Field &field, bool exact)
{
	uint64 missing = 0;
	const auto test = [&](Row row) {
		missing += table.fetch(row) && !filter::any_indexed_value(field.type, field.path, JsonbView(table.payload()),
																  [](const filter::FieldValue &) { return true; });
	};
	const PayloadIndex *index = table.index_of(field);
	if (index == nullptr) {
		table.for_each(test);
		return missing;
	}
	GinScan scan(table, *index);
	RowSet unsure(table.blocks());
	const bool is_text = field.type == filter::FieldType::kText; /* a text without tokens is still a value */
	for (scan.seek_keyless(); scan.next_key();)
		if (is_text)
			add_rows_of_key(scan, unsure);
		else
			scan.for_each_row([&](Posting posting) { missing += posting.is_visible() || table.fetch(posting.row()); });
	if (is_text)
		for (scan.seek(filter::kTokenlessLookup); scan.next_key();)
			add_rows_of_key(scan, unsure);
	if (field.type == filter::FieldType::kInteger)
		add_other_numbers(scan, index->field, exact, unsure);
	scan.end();
	unsure.for_each(test);
	return missing;
}

} /* namespace vecext::payload */
