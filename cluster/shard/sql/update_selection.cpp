/*
 * update_selection.cpp: see update_selection.h.
 */
#include "shard/sql/update_selection.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "postgres/own_names.h"
#include "shard/sql/read_target.h"

namespace vecext::shard {

using model::Condition;
using model::Filter;
using postgres::Parameters;

namespace {

/* A list is in the backend's memory. Changing more points costs more than any plan that finds them. */
constexpr int64_t kMostListedPoints = 50'000;

/* Adds the filter to `all->must`, as conditions that cannot be split further. */
void add_conjuncts(const Filter &filter, Filter *all)
{
	const auto add = [&](Filter part) { all->must.emplace_back(std::make_shared<const Filter>(std::move(part))); };
	for (const Condition &condition : filter.must)
		if (const auto *inner = std::get_if<SharedFilter>(&condition))
			add_conjuncts(**inner, all);
		else
			all->must.push_back(condition);
	if (!filter.should.empty())
		add({{}, filter.should, {}, {}});
	if (!filter.must_not.empty())
		add({{}, {}, filter.must_not, {}});
	if (filter.min_should)
		add({{}, {}, {}, filter.min_should});
}

/* Whether payload indexes may list the candidates. Otherwise a scan of the table is the fastest way. */
struct HasIndex {
	const ShardSchema &schema;

	bool operator()(const Condition &condition) const { return std::visit(*this, condition); }
	bool operator()(const SharedFilter &filter) const { return (*this)(*filter); }
	bool operator()(const model::FieldCondition &field) const { return schema.payload_index(field.key) != nullptr; }
	bool operator()(const auto & /* other */) const { return false; }

	bool operator()(const model::NestedCondition &nested) const
	{
		return std::ranges::any_of(schema.payload_indexes,
								   [&](const auto &index) { return index.first.starts_with(nested.key + "[]."); });
	}

	bool operator()(const Filter &filter) const
	{
		return std::ranges::any_of(filter.must, *this) ||
			   (!filter.should.empty() && std::ranges::all_of(filter.should, *this)) ||
			   (filter.min_should && std::ranges::all_of(filter.min_should->conditions, *this));
	}
};

bool has_few_matches(const UpdateTarget &target, const OwnTarget &table, const PayloadQuery &query)
{
	if (std::cmp_less_equal(target.points, kMostListedPoints))
		return true;
	Parameters parameters(table.extension.types);
	const std::string sql =
		"SELECT " + index_count_sql(table, parameters.add_jsonb(query.json), false) + from_lock_on(table.table);
	return target.pool.updates().execute(model::kNoDeadline, sql, parameters).integer(0, 0) <= kMostListedPoints;
}

/* The tid[] of the rows that pass the conjuncts about the payload. None if the planner is to find them. With a single
 * field, it has no wrong index to choose. */
std::optional<std::string> listed_rows_sql(const UpdateTarget &target, Filter conjuncts, Parameters *parameters)
{
	if (!target.in_parts && conjuncts.must.size() == 1 &&
		std::holds_alternative<model::FieldCondition>(conjuncts.must[0]))
		return std::nullopt;
	const size_t left_out = std::erase_if(conjuncts.must, [&](const Condition &condition) {
		return !is_whole_filter(payload_query({{condition}, {}, {}, {}}, target.schema));
	});
	if (!HasIndex{target.schema}(conjuncts) || !can_find_first_by_key())
		return std::nullopt;
	const std::string name = target.table.substr(0, target.table.find(' ')); /* without its size_comment() */
	const OwnTarget table({target.schema, name, 0, 0, 0, target.pool.extension()});
	const std::optional<PayloadQuery> query = direct_query(table, std::make_shared<const Filter>(std::move(conjuncts)));
	const bool is_page = target.in_parts && left_out == 0;
	if (!query || (!is_page && !has_few_matches(target, table, *query)))
		return std::nullopt;
	const std::string json = parameters->add_jsonb(query->json);
	const std::string rows = first_by_key_sql(table, json, std::to_string(is_page ? kPartPoints + 1 : INT64_MAX / 2),
											  target.from ? parameters->add_point_id(*target.from) : "");
	return "(SELECT " + rows + ")::tid[]";
}

/* A cheap condition for all of the points, and perhaps for others. It removes a conjunct that it settles. */
std::optional<std::string> candidates_sql(const UpdateTarget &target, Filter *conjuncts, const std::string &also,
										  Parameters *parameters)
{
	const auto by_id = std::ranges::find_if(
		conjuncts->must, [](const Condition &one) { return std::holds_alternative<model::HasIdCondition>(one); });
	if (by_id != conjuncts->must.end()) {
		const std::string ids = parameters->add_point_ids(std::get<model::HasIdCondition>(*by_id).ids);
		conjuncts->must.erase(by_id);
		return has_id_in(also.empty() ? ids : fmt::format("array_cat({}, {})", ids, also));
	}
	std::optional<std::string> rows = listed_rows_sql(target, *conjuncts, parameters);
	if (!rows)
		return std::nullopt;
	if (!also.empty())
		rows = fmt::format("array_cat({}, ARRAY(SELECT ctid FROM {} AS t WHERE {}))", *rows, target.table,
						   has_id_in(also));
	return "t.ctid = ANY (" + *rows + ")";
}

} /* namespace */

std::string selection_sql(const UpdateTarget &target, const FilteredPoints &points, const std::string &further,
						  Parameters *parameters)
{
	Filter conjuncts;
	add_conjuncts(points.filter, &conjuncts);
	const std::string also = points.also.empty() ? "" : parameters->add_point_ids(points.also);
	const std::optional<std::string> candidates = candidates_sql(target, &conjuncts, also, parameters);
	std::string test = filter_sql(candidates ? conjuncts : points.filter, target.schema, parameters);
	if (!also.empty())
		test = fmt::format("({} OR {})", has_id_in(also), test);
	if (!candidates && further.empty())
		return test;
	return fmt::format("{} AND CASE WHEN {} THEN {} END", candidates.value_or(test), test,
					   further.empty() ? "true" : further);
}

std::string row_test_sql(const Filter &filter, const ShardSchema &schema, Parameters *parameters)
{
	return "coalesce(" + filter_sql(filter, schema, parameters) + ", false)";
}

std::string has_id_in(const std::string &ids)
{
	return "t.id" + postgres::own_operator("=") + "ANY (" + ids + ")";
}

} /* namespace vecext::shard */
