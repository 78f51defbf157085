/*
 * row_indexes.cpp: see row_indexes.h.
 */
#include "shard/sql/row_indexes.h"

#include <fmt/format.h>

#include "postgres/own_names.h"
#include "vecext/filter/field_value.h"

namespace vecext::shard {

namespace {

/* A scan of so few costs about as much as the probe and the index. */
constexpr uint64_t kFewScannedPoints = 500;

bool names_ids(const model::RowTree &condition)
{
	return condition.name == "=" && (condition.kind == rows::Node::kOperator || condition.kind == rows::Node::kAny) &&
		   condition.arguments[0].is_column("id") && condition.arguments[1].value != nullptr;
}

std::string irregular_sql(const std::string &path, const PayloadIndex &index)
{
	return "NOT " + postgres::own_call("payload_is_plain(pg_catalog.jsonb, pg_catalog.text)",
									   {field_value_sql("payload", path), field_type_sql(index.schema.type)});
}

} /* namespace */

RowIndexes::RowIndexes(const OwnTarget &target, const model::RowQuery &query) : target_(target), query_(query)
{
	for (const model::RowTree &condition : query.conditions)
		implied_.push_back(implied_filter(condition, query, target.schema));
	if (!target.extension.has_lists || !target.extension.reads_indexes || target.points < kFewScannedPoints ||
		std::ranges::any_of(query.conditions, names_ids))
		return;
	/* A search tests only the rows that it finds, so it gains nothing from an exact filter. */
	for (const std::optional<ImpliedFilter> &implied : implied_)
		if (implied && (implied->needs_plain || query.kind != rows::Read::kNearest))
			probed_.insert(implied->fields.begin(), implied->fields.end());
	if (query.kind == rows::Read::kFirst)
		order_ = field_order(query.orders.front().key, query, target.schema);
	if (query.kind == rows::Read::kGroups)
		query.keys.empty() ? find_extremes() : find_counted();
	if (order_ || counted_)
		probed_.insert(order_ ? order_->field.path : counted_->path);
}

void RowIndexes::find_extremes()
{
	for (const model::RowAggregate &aggregate : query_.aggregates) {
		const bool is_extreme = (aggregate.name == "min" || aggregate.name == "max") && aggregate.arguments.size() == 1;
		const auto order = is_extreme ? field_order(aggregate.arguments[0], query_, target_.schema) : std::nullopt;
		if (!order || order->slack > 0 || (order_ && order_->field.path != order->field.path))
			return order_.reset();
		order_ = order;
	}
}

void RowIndexes::find_counted()
{
	std::set<std::string> fields;
	const auto add = [&](const model::RowTree &tree) { return add_read_fields(tree, target_.schema, &fields); };
	const auto add_count = [&](const model::RowAggregate &aggregate) {
		return aggregate.name == "count" && std::ranges::all_of(aggregate.arguments, add);
	};
	if (!std::ranges::all_of(query_.keys, add) || !std::ranges::all_of(query_.aggregates, add_count) ||
		fields.size() != 1)
		return;
	using enum model::PayloadFieldType;
	if (const auto type = target_.schema.payload_index(*fields.begin())->type;
		type == kKeyword || type == kInteger || type == kBool)
		counted_ = {*fields.begin(), type};
}

std::map<std::string, std::string> RowIndexes::partial_indexes() const
{
	if (probed_.empty())
		return {};
	model::Filter tests;
	for (const std::optional<ImpliedFilter> &implied : implied_)
		if (implied)
			tests.must.push_back(implied->condition);
	if (order_ && query_.kind == rows::Read::kFirst)
		tests.must.emplace_back(model::IsEmptyCondition{order_->field.path});
	if (counted_ || (order_ && query_.kind == rows::Read::kFirst && query_.orders.front().is_json))
		tests.must.emplace_back(model::IsNullCondition{counted_ ? counted_->path : order_->field.path});
	std::map<std::string, std::string> definitions = shard::partial_indexes(tests, target_.schema);
	for (const std::string &path : probed_) {
		const PayloadIndex &index = target_.schema.payload_indexes.at(path);
		definitions[index.suffix + kIrregularIndex] = "USING btree (id) WHERE " + irregular_sql(path, index);
	}
	return definitions;
}

/* Without the order, the planner would expect a scan of the table to find such a point at once. */
std::string RowIndexes::probe_sql() const
{
	std::vector<std::string> letters;
	for (const std::string &path : probed_) {
		const PayloadIndex &index = target_.schema.payload_indexes.at(path);
		letters.push_back(
			fmt::format("CASE WHEN to_regclass('{0}_{1}{2}') IS NULL THEN 'n'"
						" WHEN (SELECT id FROM {0} WHERE {3} ORDER BY id LIMIT 1) IS NULL THEN 'y' ELSE 'n' END",
						target_.table, index.suffix, kIrregularIndex, irregular_sql(path, index)));
	}
	return letters.empty() ? "" : fmt::format("SELECT {}", fmt::join(letters, " || "));
}

void RowIndexes::take_probe(std::string_view result)
{
	size_t place = 0;
	for (const std::string &path : probed_)
		if (result.at(place++) == 'y')
			plain_.insert(path);
}

bool RowIndexes::are_plain(const ImpliedFilter &implied) const
{
	return std::ranges::includes(plain_, implied.fields);
}

const model::Condition *RowIndexes::implied_by(size_t condition) const
{
	const std::optional<ImpliedFilter> &implied = implied_[condition];
	return implied && (!implied->needs_plain || are_plain(*implied)) ? &implied->condition : nullptr;
}

model::Filter RowIndexes::filter() const
{
	model::Filter all;
	for (size_t i = 0; i < implied_.size(); i++)
		if (const model::Condition *condition = implied_by(i))
			all.must.push_back(*condition);
	return all;
}

bool RowIndexes::is_exact() const
{
	return std::ranges::all_of(
		implied_, [this](const auto &implied) { return implied && implied->is_exact && are_plain(*implied); });
}

bool RowIndexes::has_wide_filter() const
{
	return std::ranges::any_of(implied_, [](const auto &implied) { return implied && !implied->is_exact; });
}

} /* namespace vecext::shard */
