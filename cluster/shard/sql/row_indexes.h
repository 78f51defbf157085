/*
 * row_indexes.h: which payload indexes of a shard serve a read from SQL.
 *
 * Most uses need a plain field (implied_filter.h). A partial index lists the points whose value is *irregular*. It is
 * built when a read first wants it, and a field counts as plain while that index exists and is empty.
 */
#pragma once

#include "shard/sql/implied_filter.h"
#include "shard/sql/read_target.h"

namespace vecext::shard {

class RowIndexes {
public:
	/* Both arguments must outlive it. */
	RowIndexes(const OwnTarget &target, const model::RowQuery &query);

	/* Their definitions by suffix, as in filter_sql.h. */
	std::map<std::string, std::string> partial_indexes() const;

	/* A statement that gives one text, which take_probe() reads. "" if none is needed. */
	std::string probe_sql() const;
	void take_probe(std::string_view result);

	/* The rest holds after the probe. Pointers are null where no index serves. */

	const model::Condition *implied_by(size_t condition) const;
	model::Filter filter() const; /* all of those */
	bool is_exact() const;        /* it decides all conditions */
	bool has_wide_filter() const; /* it lets more points pass than a condition does, even if all fields are plain */

	/* Of the first order. Or of all aggregates, if they are minima and maxima of one field, and there is no key. */
	const FieldOrder *order() const { return order_ && plain_.contains(order_->field.path) ? &*order_ : nullptr; }

	/* The one field that all keys and aggregates read, if the aggregates only count. */
	const IndexedField *counted() const { return counted_ && plain_.contains(counted_->path) ? &*counted_ : nullptr; }

private:
	void find_extremes();
	void find_counted();
	bool are_plain(const ImpliedFilter &implied) const;

	const OwnTarget &target_;
	const model::RowQuery &query_;
	std::vector<std::optional<ImpliedFilter>> implied_; /* for each condition */
	std::optional<FieldOrder> order_;
	std::optional<IndexedField> counted_;
	std::set<std::string> probed_, plain_;
};

} /* namespace vecext::shard */
