/*
 * update_selection.cpp: see update_selection.h.
 */
#include "shard/sql/update_selection.h"

#include <fmt/format.h>

#include <algorithm>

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
	Parameters parameters(table.extension.types);
	const std::string sql =
		"SELECT " + index_count_sql(table, parameters.add_jsonb(query.json), false) + from_lock_on(table.table);
	return target.pool.updates().execute(model::kNoDeadline, sql, parameters).integer(0, 0) <= kMostListedPoints;
}

/* The array of the ids that pass the conjuncts about the payload. None if the planner is to find them. */
std::optional<std::string> listed_ids_sql(const UpdateTarget &target, Filter conjuncts, Parameters *parameters)
{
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
	return fmt::format("ARRAY(SELECT id FROM {} WHERE ctid = ANY ((SELECT {})::tid[]))", name, rows);
}

/* An array with the ids of all matches, and perhaps of other points. It removes a conjunct that the array settles. */
std::optional<std::string> candidate_ids_sql(const UpdateTarget &target, Filter *conjuncts, Parameters *parameters)
{
	const auto by_id = std::ranges::find_if(
		conjuncts->must, [](const Condition &one) { return std::holds_alternative<model::HasIdCondition>(one); });
	if (by_id == conjuncts->must.end())
		return listed_ids_sql(target, *conjuncts, parameters);
	std::string ids = parameters->add_point_ids(std::get<model::HasIdCondition>(*by_id).ids);
	conjuncts->must.erase(by_id);
	return ids;
}

} /* namespace */

std::string selection_sql(const UpdateTarget &target, const FilteredPoints &points, const std::string &further,
						  Parameters *parameters)
{
	Filter conjuncts;
	add_conjuncts(points.filter, &conjuncts);
	std::optional<std::string> ids = candidate_ids_sql(target, &conjuncts, parameters);
	std::string test = filter_sql(ids ? conjuncts : points.filter, target.schema, parameters);
	if (!points.also.empty()) {
		const std::string named = parameters->add_point_ids(points.also);
		test = fmt::format("({} OR {})", has_id_in(named), test);
		if (ids)
			ids = fmt::format("array_cat({}, {})", *ids, named);
	}
	if (!ids && further.empty())
		return test;
	return fmt::format("{} AND CASE WHEN {} THEN {} END", ids ? has_id_in(*ids) : test, test,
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
