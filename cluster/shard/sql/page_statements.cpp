/*
 * page_statements.cpp: the statements of pages and samples.
 *
 * `rows` is always a query without its select list, from the FROM clause on.
 */
#include <fmt/format.h>

#include <functional>

#include <algorithm>

#include "postgres/nul_escape.h"
#include "postgres/own_names.h"
#include "postgres/sql_text.h"
#include "shard/attached/column_filter.h"
#include "shard/sql/read_statements.h"

namespace vecext::shard {

using postgres::Parameters;

namespace {

struct StartSql {
	Parameters *parameters;

	std::string operator()(int64_t value) const { return parameters->add_integer(value); }
	std::string operator()(double value) const { return parameters->add_number(value); }
	std::string operator()(const std::string &datetime) const
	{
		const std::string object = "jsonb_build_object('at', " + parameters->add_text(datetime) + ")";
		return "(" + postgres::own_call("payload_datetimes(jsonb, text)", {object, "'at'"}) + ")[1]";
	}
};

/* The parts of an OrderedPage as SQL. */
struct ValueOrder {
	std::string values;     /* the array of a row's values */
	std::string start;      /* may be NULL */
	std::string from_start; /* the comparison with it; empty without one */
	const char *direction;
};

const char *values_function(model::PayloadFieldType type)
{
	if (type == model::PayloadFieldType::kFloat)
		return "payload_distinct_floats(jsonb, text)";
	return type == model::PayloadFieldType::kDatetime ? "payload_distinct_datetimes(jsonb, text)"
													  : "payload_distinct_integers(jsonb, text)";
}

bool descends(const OrderedPage &page)
{
	return page.order_by.direction != model::OrderDirection::kAscending;
}

ValueOrder value_order(const ReadTarget &target, const OrderedPage &page, Parameters *parameters)
{
	const model::OrderBy &order = page.order_by;
	const std::string start = order.start_from ? std::visit(StartSql{parameters}, *order.start_from) : "NULL";
	return {.values = postgres::own_call(values_function(page.type), {target.schema.shape.payload_for(order.key),
																	  postgres::path_literal(order.key)}),
			.start = start,
			.from_start = order.start_from ? (descends(page) ? "<= " : ">= ") + start : "",
			.direction = descends(page) ? "DESC" : "ASC"};
}

/* Each row once for each of its values, in their order. */
std::string rows_by_value(const std::string &rows, const ValueOrder &order)
{
	return fmt::format(" FROM (SELECT *, unnest({0}) AS value FROM (SELECT t.*{1} OFFSET 0) AS t) AS t{2}"
					   " ORDER BY t.value {3}, t.id {3}",
					   order.values, rows, order.from_start.empty() ? "" : " WHERE t.value " + order.from_start,
					   order.direction);
}

/* So many matches of `rest` are likely to hold `limit` points that pass the wide conditions too. */
uint64_t matches_to_try(const SplitFilter &filter, uint64_t limit)
{
	return filter.wide.must.empty() ? limit : (limit * 3 / 2 + 20) * filter.one_in;
}

/* A call of a function of the extension that returns the addresses of rows. Empty if it has none. */
using RowChoice = std::function<std::string(const std::string &query, const std::string &wanted)>;

/* Matches of `rest` that include the chosen ones. OFFSET 0 keeps the planner from serving the order by a scan of the
 * whole primary key. */
std::string chosen_rows(const OwnTarget &target, const RowChoice &choice, const SplitFilter &filter, uint64_t limit,
						Parameters *parameters)
{
	const std::optional<PayloadQuery> query = direct_query(target, filter.rest);
	if (!query || !choice)
		return from_matches(target, filter.rest.get(), parameters);
	const uint64_t wanted = std::min<uint64_t>(matches_to_try(filter, limit), INT64_MAX / 2) + query->excluded.size();
	const std::string json = parameters->add_jsonb(query->json);
	const std::string call = choice(json, parameters->add_integer(static_cast<int64_t>(wanted)));
	return fmt::format(" FROM (SELECT *{} WHERE ctid = ANY ((SELECT {})::tid[]) OFFSET 0) AS t WHERE {}", target.from,
					   call,
					   query->excluded.empty() ? "true"
											   : "t.id" + postgres::own_operator("<>") + "ALL (" +
													 parameters->add_point_ids(query->excluded) + ")");
}

/* The matches of a filter that names no more ids than the page holds. Unset for other filters. IS TRUE keeps the other
 * conditions from their indexes, because the planner may take two wide ones for rare. */
std::optional<std::string> listed_rows(const ReadTarget &target, const ScrollPage &page, Parameters *parameters)
{
	const auto fits_page = [&](const model::Condition &condition) {
		const auto *has_id = std::get_if<model::HasIdCondition>(&condition);
		return has_id && has_id->ids.size() <= page.limit;
	};
	if (!page.filter || std::ranges::none_of(page.filter->must, fits_page))
		return std::nullopt;
	model::Filter ids, rest = *page.filter;
	const auto list = std::ranges::find_if(rest.must, fits_page);
	ids.must.push_back(std::move(*list));
	rest.must.erase(list);
	const std::string rows = from_matches(target, &ids, parameters);
	return rows + " AND (" + filter_sql(rest, target.schema, parameters) + ") IS TRUE";
}

/* The first of the ordered `rows` that pass the wide conditions. The outer query turns only these into text.
 * The last row that is tried passes too, but loses its id. So a page without it is full or has all matches. */
PointStatement select_page(PointStatement statement, const ReadTarget &target, std::string rows,
						   const SplitFilter &filter, uint64_t limit, std::string_view more_columns = "")
{
	const uint64_t tried = matches_to_try(filter, limit);
	std::string id = target.schema.shape.point_id();
	rows += limit_sql(tried);
	if (!filter.wide.must.empty()) {
		id = "CASE WHEN NOT is_last_tried THEN " + id + " END";
		rows =
			fmt::format(" FROM (SELECT *, row_number() OVER () = {} AS is_last_tried FROM (SELECT *{}) AS t) AS t"
						" WHERE is_last_tried OR {}{}",
						tried, rows, filter_sql(filter.wide, target.schema, &statement.parameters), limit_sql(limit));
	}
	statement.sql =
		fmt::format("SELECT {}{}{} FROM (SELECT *{}) AS t", id, statement.columns.sql(), more_columns, rows);
	return statement;
}

} /* namespace */

PointStatement page_statement(const OwnTarget &target, const ScrollPage &page, const SplitFilter &filter)
{
	PointStatement statement(target, page.selection);
	const std::string start = page.from ? statement.parameters.add_point_id(*page.from) : "";
	RowChoice choice;
	if (can_find_first_by_key())
		choice = [&](const std::string &query, const std::string &wanted) {
			return first_by_key_sql(target, query, wanted, start);
		};
	std::string rows = target.from + " WHERE true";
	if (std::optional<std::string> listed = listed_rows(target, page, &statement.parameters))
		rows = *std::move(listed);
	else if (filter.rest)
		rows = chosen_rows(target, choice, filter, page.limit, &statement.parameters);
	if (page.from)
		rows += " AND t.id" + postgres::own_operator(">=") + start;
	return select_page(std::move(statement), target, rows + " ORDER BY t.id", filter, page.limit);
}

PointStatement page_statement(const AttachedTarget &target, const ScrollPage &page)
{
	PointStatement statement(target, page.selection);
	const std::optional<std::string> listed = listed_rows(target, page, &statement.parameters);
	std::string rows = listed ? *listed : from_matches(target, page.filter.get(), &statement.parameters);
	if (page.from)
		rows += " AND " + target.schema.shape.has_id_from(*page.from, &statement.parameters);
	return select_page(std::move(statement), target, rows + " ORDER BY t.id", {}, page.limit);
}

PointStatement page_statement(const OwnTarget &target, const OrderedPage &page, const SplitFilter &filter)
{
	PointStatement statement(target, page.selection);
	const ValueOrder order = value_order(target, page, &statement.parameters);
	const RowChoice choice = [&](const std::string &query, const std::string &wanted) {
		return first_by_value_sql(target, query, wanted, {page.order_by.key, page.type}, descends(page), order.start);
	};
	const std::string rows = chosen_rows(target, choice, filter, page.limit, &statement.parameters);
	return select_page(std::move(statement), target, rows_by_value(rows, order), filter, page.limit, ", t.value");
}

PointStatement page_statement(const AttachedTarget &target, const OrderedPage &page)
{
	PointStatement statement(target, page.selection);
	const ValueOrder order = value_order(target, page, &statement.parameters);
	std::string rows = from_matches(target, page.filter.get(), &statement.parameters);
	if (const std::optional<std::string> column = ordered_column(target.schema.shape, page.order_by.key))
		rows += fmt::format(" AND {0} IS NOT NULL AND ({1})[1] {2} ORDER BY {0} {3}, t.id {3}{4}", *column,
							order.values, order.from_start.empty() ? "IS NOT NULL" : order.from_start, order.direction,
							limit_sql(page.limit));
	return select_page(std::move(statement), target, rows_by_value(rows, order), {}, page.limit, ", t.value");
}

PointStatement page_statement(const OwnTarget &target, const Sample &sample, const SplitFilter &filter)
{
	PointStatement statement(target, sample.selection);
	const RowChoice choice = [&](const std::string &query, const std::string &wanted) {
		return postgres::own_call("payload_sample(regclass, jsonb, bigint, name)",
								  {postgres::quote_literal(target.table), query, wanted, "'payload'"});
	};
	const std::string rows = chosen_rows(target, choice, filter, sample.limit, &statement.parameters);
	return select_page(std::move(statement), target, rows + " ORDER BY random()", filter, sample.limit);
}

PointStatement page_statement(const AttachedTarget &target, const Sample &sample)
{
	PointStatement statement(target, sample.selection);
	const std::string rows = from_matches(target, sample.filter.get(), &statement.parameters);
	return select_page(std::move(statement), target, rows + " ORDER BY random()", {}, sample.limit);
}

} /* namespace vecext::shard */
