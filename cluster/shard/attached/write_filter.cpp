/*
 * write_filter.cpp: see write_filter.h.
 */
#include "shard/attached/write_filter.h"

#include <fmt/core.h>

#include <algorithm>
#include <type_traits>

#include "shard/attached/table.h"

namespace vecext::shard {

namespace {

/* Null if the operation has no filter, or ignores it. */
template <class Request> const model::Filter *deciding_filter(const Request &request)
{
	if constexpr (requires { request.mode; })
		if (request.mode == model::UpdateMode::kInsertOnly)
			return nullptr;
	if constexpr (requires { request.update_filter; }) {
		return request.update_filter ? &*request.update_filter : nullptr;
	} else {
		const bool counts = !request.selection.has_ids || std::is_same_v<Request, model::DeleteVectors>;
		return counts && request.selection.filter ? &*request.selection.filter : nullptr;
	}
}

bool holds_without_value(const model::FieldCondition &field)
{
	if (const auto &count = field.values_count)
		return !count->gt && count->gte.value_or(0) == 0 && count->lt.value_or(1) > 0;
	return field.is_empty.value_or(!field.is_null.value_or(true));
}

/* Whether a condition can have the result that selects a row. That result is false below must_not. */
struct Prospect {
	bool is_possible = true;
	std::string absence{}; /* describes the absent key that helps it to that result; "" for none */
};

/* Of a clause that holds if at least `least` of its parts do. */
Prospect joint_prospect(const std::vector<Prospect> &parts, size_t least, bool wanted)
{
	if (least > parts.size())
		return {!wanted};
	const size_t possible = std::ranges::count(parts, true, &Prospect::is_possible);
	if (possible < (wanted ? least : parts.size() - least + 1))
		return {false};
	const auto helped = std::ranges::find_if(parts, [](const Prospect &part) { return !part.absence.empty(); });
	return helped == parts.end() ? Prospect() : *helped;
}

Prospect of_absent(const std::string &absence, bool absence_selects)
{
	return {absence_selects, absence_selects ? absence : ""};
}

struct FilterProspects {
	postgres::Pool &pool;
	const ShardSchema &schema;
	model::Deadline deadline;
	std::map<std::string, bool> members{}; /* the answers of some_row_has() */

	Prospect of(const model::Filter &filter, bool wanted)
	{
		std::vector<Prospect> clauses = of_each(filter.must, wanted);
		clauses.push_back(joint_prospect(of_each(filter.must_not, !wanted), filter.must_not.size(), wanted));
		if (!filter.should.empty())
			clauses.push_back(joint_prospect(of_each(filter.should, wanted), 1, wanted));
		if (const auto &some = filter.min_should)
			clauses.push_back(joint_prospect(of_each(some->conditions, wanted), some->min_count, wanted));
		return joint_prospect(clauses, clauses.size(), wanted);
	}

	Prospect of(const std::shared_ptr<const model::Filter> &filter, bool wanted) { return of(*filter, wanted); }
	Prospect of(const model::IsEmptyCondition &empty, bool wanted) { return of_path(empty.key, wanted); }
	Prospect of(const model::IsNullCondition &null, bool wanted) { return of_path(null.key, !wanted); }
	Prospect of(const model::NestedCondition &nested, bool wanted) { return of_path(nested.key + "[]", !wanted); }
	Prospect of(const auto & /* about the point */, bool) { return {}; }

	Prospect of(const model::FieldCondition &field, bool wanted)
	{
		return of_path(field.key, holds_without_value(field) == wanted);
	}

	Prospect of(const model::HasVectorCondition &vector, bool wanted)
	{
		if (schema.find(vector.name))
			return {};
		return of_absent("vector `" + vector.name + "` is not among the vectors", !wanted);
	}

	std::vector<Prospect> of_each(const std::vector<model::Condition> &conditions, bool wanted)
	{
		std::vector<Prospect> all;
		all.reserve(conditions.size());
		for (const model::Condition &condition : conditions)
			all.push_back(std::visit([&](const auto &kind) { return this->of(kind, wanted); }, condition));
		return all;
	}

	Prospect of_path(const std::string &path, bool absence_selects)
	{
		return is_served(path) ? Prospect() : of_absent("key `" + path + "` is not in the payload", absence_selects);
	}

	/* The payload column may get any member. But a column's name means that column, unless such a member exists. */
	bool is_served(const std::string &path)
	{
		const AttachedTable &table = *schema.shape.attached;
		const auto [column, rest] = table.place_of(path);
		if (column)
			return rest.empty() || may_have_members(column->type) || (column->is_array && rest.find('.') == rest.npos);
		if (table.is_id(path))
			return true;
		const std::string key(first_key(path));
		return table.has_payload_column() && (!table.column_names.contains(key) || some_row_has(key));
	}

	bool some_row_has(const std::string &key)
	{
		if (!members.contains(key)) {
			postgres::Parameters parameters(pool.types());
			const std::string sql = fmt::format("SELECT FROM {} AS t WHERE {} ? {} LIMIT 1", schema.shape.subquery(),
												schema.shape.members(), parameters.add_text(key));
			members[key] = pool.updates().execute(deadline, sql, parameters).rows() > 0;
		}
		return members[key];
	}
};

} /* namespace */

void check_write_filter(postgres::Pool &pool, const ShardSchema &schema, const model::UpdateOperation &operation,
						model::Deadline deadline)
{
	const model::Filter *filter = std::visit([](const auto &request) { return deciding_filter(request); }, operation);
	if (!filter)
		return;
	const std::string absence = FilterProspects{pool, schema, deadline}.of(*filter, true).absence;
	if (!absence.empty())
		throw model::wrong_input(fmt::format("The filter's {} of {}, and its absence would "
											 "widen this write. Check the name and the grants of qdrant_api",
											 absence, schema.shape.attached->relation));
}

} /* namespace vecext::shard */
