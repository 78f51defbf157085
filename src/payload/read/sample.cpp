/*
 * sample.cpp: random rows, and counts that are estimated from them. See reads.h.
 *
 * Rows are drawn from the table until the indexes have listed the candidates, and then from that list.
 * A single condition needs no list: its entries are counted.
 */
#include <algorithm>
#include <cmath>

#include "payload/read/reads.h"

#include "payload/jsonb_view.h"
#include "payload/read/entry_sample.h"
#include "pg/error.h"

namespace vecext::payload {

namespace {

/* Draws addresses with replacement. Pages count as equally long, so rows of short pages are not preferred. */
class AddressDraws {
public:
	AddressDraws(PayloadTable &table, pg_prng_state *random) : table_(table), random_(random) {}

	/* False once reading the whole table would have cost about as much. */
	bool next(Row *row)
	{
		constexpr int kPagesForLength = 16, kDrawsPerScannedRow = 4;
		if (table_.blocks() <= kPagesForLength)
			return false;
		for (int i = 0; draws_ == 0 && i < kPagesForLength; i++)
			draw_block();
		const BlockNumber block = draw_block();
		*row = row_at(block, pg_prng_uint64_range(random_, FirstOffsetNumber, longest_));
		return ++draws_ * kDrawsPerScannedRow < addresses();
	}

	double addresses() const { return static_cast<double>(table_.blocks()) * longest_; }
	double draws() const { return draws_; }

private:
	BlockNumber draw_block()
	{
		const BlockNumber block = pg_prng_uint64_range(random_, 0, table_.blocks() - 1);
		longest_ = std::max(longest_, table_.last_offset(block));
		return block;
	}

	PayloadTable &table_;
	pg_prng_state *random_;
	OffsetNumber longest_ = FirstOffsetNumber;
	double draws_ = 0;
};

/* Visits the rows in random order while `visit` returns true. The set may change meanwhile. */
template <class Visit> void shuffle_rows(const RowSet &rows, pg_prng_state *random, Visit visit)
{
	auto left = new_vector<Row>();
	left.reserve(rows.count());
	rows.for_each([&](Row row) { left.push_back(row); });
	for (; !left.empty(); left.pop_back()) {
		CHECK_FOR_INTERRUPTS();
		std::swap(left.back(), left[pg_prng_uint64_range(random, 0, left.size() - 1)]);
		if (!visit(left.back()))
			return;
	}
}

uint64 estimate_listed(Matches &matches, pg_prng_state *random)
{
	const RowSet doubtful = matches.doubtful();
	const auto open = static_cast<double>(doubtful.count());
	const double sure = matches.candidates() - open;
	double tried = 0, hits = 0;
	shuffle_rows(doubtful, random, [&](Row row) {
		tried++;
		hits += matches.passes(row);
		return hits <= kHitsForEstimate;
	});
	return std::llround(sure + open * hits / std::max(tried, 1.0));
}

/* Of the row that was fetched last. */
std::span<filter::IndexKey> keys_of_row(PayloadTable &table, const filter::FieldIndex &index)
{
	const JsonbView payload(table.payload());
	ArenaVector<filter::IndexKey> keys;
	pg::raise_if_error(pg::guarded([&] {
		const Arena arena = pg::throwing_arena(CurrentMemoryContext);
		keys.init(arena, 0);
		filter::collect_keys(index, payload, arena, &keys);
		return Status::ok();
	}));
	return {keys.begin(), keys.size()};
}

/* Its cost rises with the matches, and that of drawing from the table falls. The two meet at a multiple of the root
 * of the index's size. */
std::optional<double> estimate_by_entries(PayloadTable &table, const filter::Condition &leaf, const PayloadIndex &index,
										  const filter::Lookup &lookup)
{
	constexpr uint32 kOneIn = 64;
	const double budget = 80 * kPayloadCost * std::sqrt(RelationGetNumberOfBlocks(index.relation));
	GinScan scan(table, index);
	scan.expect(lookup);
	scan.thin_out(kOneIn);
	EntrySample sample;
	uint64 keys = 0;
	bool is_exact = lookup.exact, pays = true;
	for (uint32 i = 0; i < lookup.size && pays; i++)
		for (scan.seek(lookup.keys[i]); pays && scan.next_key(); keys++) {
			is_exact &= lookup.keys[i].exact && lookup.keys[i].kind != filter::LookupKey::kCaution;
			sample.add_key(scan, [](Row) { return true; });
			pays = scan.cost() + scan.cost_ahead() < budget;
		}
	const auto worth = [&](Posting posting) -> double {
		if (is_exact && keys == 1)
			return posting.is_visible() || table.fetch(posting.row());
		if (!table.fetch(posting.row()) || (!is_exact && !table.satisfies(leaf)))
			return 0;
		return 1.0 / std::max(scan.times_found(lookup, keys_of_row(table, index.field)), 1U);
	};
	const std::optional<double> estimate = pays ? sample.estimate(worth) : std::nullopt;
	scan.end();
	return estimate;
}

std::optional<double> estimate_single_condition(PayloadTable &table, const filter::Condition &condition)
{
	using enum filter::ConditionKind;
	if ((condition.kind == kAll || condition.kind == kAny) && condition.n_children == 1)
		return estimate_single_condition(table, *condition.children);
	for (const PayloadIndex &index : table.indexes()) {
		if (condition.kind != kField || index.field.type == filter::FieldType::kText)
			continue;
		const filter::Lookup lookup = lookup_of(index.field, condition);
		if (lookup.possible && !lookup.takes_keyless && (!lookup.needs_all || lookup.size == 1))
			return estimate_by_entries(table, condition, index, lookup);
	}
	return std::nullopt;
}

} /* namespace */

uint64 estimate_count(PayloadTable &table, const filter::Condition &condition)
{
	if (const std::optional<double> estimate = estimate_single_condition(table, condition))
		return std::llround(*estimate);
	pg_prng_state random;
	pg_prng_seed(&random, 0); /* the same rows give the same estimate */
	Matches matches(table, condition, kHitsForEstimate);
	AddressDraws draws(table, &random);
	double hits = 0, sum = 0;
	for (Row row; !matches.is_listed() && draws.next(&row);) {
		if (!matches.passes(row))
			continue;
		sum += draws.addresses();
		hits++;
		/* The relative variance is the share of misses over the hits. */
		if (hits > kHitsForEstimate * std::max(1 - hits / draws.draws(), 0.5))
			return std::llround(sum / draws.draws());
	}
	return matches.is_listed() ? estimate_listed(matches, &random) : matches.all().count();
}

RowSet sample_rows(PayloadTable &table, const filter::Condition &condition, uint64 wanted)
{
	Matches matches(table, condition, wanted, Visibility::kUnknown);
	RowSet taken(table.blocks());
	const auto offer = [&](Row row) {
		if (!taken.has(row) && matches.passes(row)) {
			taken.add(row);
			wanted--;
		}
		return wanted > 0;
	};
	AddressDraws draws(table, &pg_global_prng_state);
	for (Row row; wanted > 0 && !matches.is_listed() && draws.next(&row);)
		offer(row);
	if (wanted > 0)
		shuffle_rows(matches.is_listed() ? matches.listed() : matches.all(), &pg_global_prng_state, offer);
	return taken;
}

} /* namespace vecext::payload */
