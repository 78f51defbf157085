/*
 * candidates.cpp: see candidates.h.
 *
 * A condition yields an upper bound of its rows. Under NOT it yields a lower bound, whose complement is an
 * upper bound again. The two differ only in the unsure rows.
 */
#include <algorithm>

#include "payload/read/candidates.h"

#include "payload/read/gin_scan.h"
#include "payload/read/partial_index.h"

namespace vecext::payload {

namespace {

using filter::Condition;
using filter::ConditionKind;
using filter::LookupKey;

/* Consumes both. */
SignedSet intersection(SignedSet a, SignedSet b)
{
	if (a.is_inverted && !b.is_inverted)
		std::swap(a, b);
	if (a.is_inverted)
		a.rows.unite(b.rows);
	else if (b.is_inverted)
		a.rows.subtract(b.rows);
	else
		a.rows.intersect(b.rows);
	b.rows.release();
	return a;
}

/* One condition in one index. */
class IndexLookup {
public:
	IndexLookup(PayloadTable &table, const PayloadIndex &index, double budget, RowSet *unseen)
		: rows(table.blocks()), unsure(table.blocks()),
		  scan_(table, index, unseen != nullptr ? GinScan::Gives::kRows : GinScan::Gives::kUnseenRows),
		  blocks_(table.blocks()), budget_(budget), unseen_(unseen)
	{
		scan_.join_keys();
	}

	/* As vecext_payload_consistent() judges a row. False if the budget is not enough. */
	bool run(const filter::Lookup &lookup)
	{
		scan_.expect(lookup);
		for (uint32 i = 0; i < lookup.size && is_affordable(); i++) {
			const LookupKey &key = lookup.keys[i];
			scan_.seek(key);
			if (key.kind == LookupKey::kCaution)
				add_found(unsure, true);
			else if (lookup.needs_all && i > 0 && key.kind != LookupKey::kOutdated)
				keep_found(key.exact);
			else
				add_found(rows, key.exact);
		}
		if (lookup.takes_keyless) {
			scan_.seek_keyless();
			add_found(rows, false);
		}
		if (!lookup.exact)
			unsure.unite(rows);
		scan_.end();
		return !gave_up_;
	}

	/* The same for a condition that is_typed_except(). It tests every key. */
	bool run(const filter::FieldIndex &index, const filter::Test &except)
	{
		using enum filter::KeyOwner;
		for (scan_.seek_first(); is_affordable() && scan_.next_key() && !filter::is_slot_key(index, scan_.key());) {
			filter::FieldValue value = {.text = scan_.key().bytes};
			const bool is_one_value = index.type == filter::FieldType::kKeyword
										  ? !filter::is_cut_key(value.text)
										  : filter::owner_of_key(scan_.key().integer, &value.integer) == kInteger;
			if (!is_one_value || filter::passes_indexed(except, value))
				add_rows(rows, is_one_value);
		}
		scan_.end();
		return !gave_up_;
	}

	RowSet rows, unsure;

private:
	bool is_affordable()
	{
		gave_up_ |= scan_.cost() + scan_.cost_ahead() > budget_;
		return !gave_up_;
	}

	void add_found(RowSet &into, bool exact)
	{
		while (!gave_up_ && scan_.next_key())
			add_rows(into, exact);
	}

	void add_rows(RowSet &into, bool exact)
	{
		for (auto found = scan_.next_rows(); !found.empty() && is_affordable(); found = scan_.next_rows())
			for (const Posting posting : found) {
				into.add(posting.row());
				if (!exact)
					unsure.add(posting.row());
				if (unseen_ != nullptr && !posting.is_visible())
					unseen_->add(posting.row());
			}
	}

	void keep_found(bool exact)
	{
		RowSet found(blocks_);
		add_found(found, exact);
		rows.intersect(found);
		found.release();
	}

	GinScan scan_;
	BlockNumber blocks_;
	double budget_;
	RowSet *unseen_; /* or null */
	bool gave_up_ = false;
};

/* An empty field has no keys, but neither has one with values of another type. */
filter::Lookup lookup_for(const filter::FieldIndex &index, const Condition &leaf)
{
	if (leaf.kind == ConditionKind::kPathEmpty && leaf.wanted && leaf.path == index.path &&
		index.type != filter::FieldType::kText)
		return {
			.possible = true, .needs_all = false, .exact = false, .keys = nullptr, .size = 0, .takes_keyless = true};
	return lookup_of(index, leaf);
}

/* Without a type, `except` also passes values that have no key. */
bool is_typed_except(const filter::FieldIndex &index, const Condition &leaf)
{
	if (leaf.kind != ConditionKind::kField || leaf.n_tests != 1 || leaf.tests->indexed_as != index.type ||
		leaf.path != index.path)
		return false;
	return (index.type == filter::FieldType::kKeyword && leaf.tests->kind == filter::TestKind::kExceptText) ||
		   (index.type == filter::FieldType::kInteger && leaf.tests->kind == filter::TestKind::kExceptInteger);
}

bool is_empty_list(const Condition &leaf)
{
	return leaf.kind == ConditionKind::kField && leaf.n_tests == 1 && leaf.tests->count == 0 &&
		   (leaf.tests->kind == filter::TestKind::kAnyText || leaf.tests->kind == filter::TestKind::kAnyInteger);
}

struct Finder {
	PayloadTable &table;
	Candidates &result;
	MemoryContext scratch;
	double full_budget;
	Visibility visibility;

	SignedSet everything() const { return {RowSet(table.blocks()), true}; }

	SignedSet bound(const Condition &condition, bool upper, double budget)
	{
		check_stack_depth();
		switch (condition.kind) {
		case ConditionKind::kNot:
			return bound(*condition.children, !upper, budget).inverted();
		case ConditionKind::kAll:
			return of_children(condition, false, upper, budget);
		case ConditionKind::kAny:
			return of_children(condition, true, upper, budget);
		case ConditionKind::kAtLeast:
			return at_least(condition, upper, budget);
		default:
			return of_leaf(condition, upper, budget);
		}
	}

	/* OR is AND on the complements. No lookup is worth more than testing the rows that are left. */
	SignedSet of_children(const Condition &parent, bool any, bool upper, double budget)
	{
		SignedSet all = everything();
		for (const Condition &child : std::span(parent.children, parent.n_children)) {
			if (upper && !any && !all.is_inverted)
				budget = std::min(budget, static_cast<double>(all.rows.count()) * kPayloadCost);
			all = intersection(all, bound(child, upper, budget).inverted(any));
		}
		return all.inverted(any);
	}

	SignedSet at_least(const Condition &condition, bool upper, double budget)
	{
		if (condition.least == 0 || condition.least > condition.n_children)
			return everything().inverted(condition.least > 0);
		if (condition.least == 1 || condition.least == condition.n_children)
			return of_children(condition, condition.least == 1, upper, budget);
		result.all_unsure = true;
		return of_children(condition, upper, upper, budget);
	}

	/* A nested condition is narrowed down by the indexes of all its fields. */
	SignedSet of_leaf(const Condition &leaf, bool upper, double budget)
	{
		if (is_empty_list(leaf))
			return everything().inverted();
		if (Relation index = partial_index_for(table, leaf))
			return of_partial_index(index, upper == leaf.wanted, budget).inverted(!leaf.wanted);
		SignedSet all = everything();
		for (const PayloadIndex &index : table.indexes()) {
			if (!all.is_inverted && leaf.kind != ConditionKind::kNested)
				break;
			MemoryContext caller = MemoryContextSwitchTo(scratch);
			const filter::Lookup lookup = lookup_for(index.field, leaf);
			if (lookup.possible || is_typed_except(index.field, leaf)) {
				IndexLookup found(table, index, budget,
								  visibility == Visibility::kFromIndex ? &result.unseen : nullptr);
				if (lookup.possible ? found.run(lookup) : found.run(index.field, *leaf.tests))
					narrow_by(found, upper, all);
				else
					result.is_cut_short |= budget == full_budget;
			}
			MemoryContextSwitchTo(caller);
			MemoryContextReset(scratch);
		}
		result.all_unsure |= all.is_inverted;
		return {all.rows, all.is_inverted && upper};
	}

	SignedSet of_partial_index(Relation index, bool upper, double budget)
	{
		RowSet rows(table.blocks());
		if (read_partial_index(table, index, budget, rows, result.unseen))
			return {rows, false};
		result.is_cut_short |= budget == full_budget;
		result.all_unsure = true;
		return everything().inverted(!upper);
	}

	void narrow_by(IndexLookup &found, bool upper, SignedSet &all)
	{
		result.unsure.unite(found.unsure);
		if (!upper)
			found.rows.subtract(found.unsure);
		if (all.is_inverted)
			all.rows.unite(found.rows);
		else
			all.rows.intersect(found.rows);
		all.is_inverted = false;
	}
};

} /* namespace */

Candidates find_candidates(PayloadTable &table, const Condition &condition, double budget, Visibility visibility)
{
	Candidates result;
	result.unsure = RowSet(table.blocks());
	result.unseen = RowSet(table.blocks());
	MemoryContext scratch = AllocSetContextCreate(CurrentMemoryContext, "payload lookup", ALLOCSET_DEFAULT_SIZES);
	const SignedSet found = Finder{table, result, scratch, budget, visibility}.bound(condition, true, budget);
	MemoryContextDelete(scratch);
	result.rows = found.rows;
	if (visibility == Visibility::kUnknown)
		result.unseen = found.rows;
	result.is_inverted = found.is_inverted;
	return result;
}

} /* namespace vecext::payload */
