/*
 * row_sql.cpp: see row_sql.h.
 */
#include "shard/sql/row_sql.h"

#include <fmt/format.h>

#include "model/error.h"
#include "model/json_writer.h"
#include "postgres/own_names.h"
#include "postgres/sql_text.h"
#include "shard/sql/read_statements.h"
#include "shard/sql/text_sql.h"
#include "shard/sql/tree_sql.h"

namespace vecext::shard {

using model::RowTree;
using rows::Read;

namespace {

/* Groups, counts of texts and snapshots have no id, but a row without one has another meaning. */
std::string any_id()
{
	return "'0'::" + postgres::type_sql("point_id");
}

std::string sort_sql(const std::string &key, rows::Direction direction)
{
	return fmt::format("{} {} NULLS {}", key, direction.descending ? "DESC" : "ASC",
					   direction.nulls_first ? "FIRST" : "LAST");
}

class RowStatementWriter {
public:
	RowStatementWriter(const OwnTarget &target, const RowRead &read, const RowIndexes &indexes, unsigned attempt)
		: target_(target), read_(read), query_(*read.query), indexes_(indexes), attempt_(attempt),
		  filter_(indexes.filter()), parameters_(target.extension.types), trees_(target, read, &parameters_)
	{
	}

	RowStatement write()
	{
		std::string sql = query_.kind == Read::kNearest      ? search_sql()
						  : query_.kind == Read::kCount      ? count_sql()
						  : query_.kind == Read::kGroups     ? groups_sql()
						  : query_.kind == Read::kTextCounts ? text_counts_sql()
						  : query_.kind == Read::kSnapshot   ? snapshot_sql()
						  : query_.kind == Read::kWriters    ? writers_sql()
															 : first_rows_sql();
		return {{std::move(parameters_), std::move(sql)}, is_last_};
	}

private:
	/* ---- as the planner likes ---- */

	/* Ids sort by their type, so the outermost one tells whether all fit. */
	std::string id_check() const
	{
		if (!query_.id_type)
			return "";
		return fmt::format(" AND coalesce((SELECT id::{} IS NOT NULL FROM {} AS o ORDER BY o.id {} LIMIT 1), true)",
						   *query_.id_type, target_.table, query_.id_type == "uuid" ? "ASC" : "DESC");
	}

	/* Unless it searches, it hides the conditions without an index from the planner. That would guess that few rows
	 * pass them, and read the whole table for each page. It could also answer a bound on a distance from the graph.
	 * A condition beside its implied filter is hidden so that it does not count twice, or it is left to `deferred`. */
	std::string from_matching_rows(std::string *deferred = nullptr)
	{
		std::string open = from_matches(target_, read_.filter.get(), &parameters_) + id_check(), hidden;
		if (!filter_.must.empty())
			open += " AND " + filter_sql(filter_, target_.schema, &parameters_);
		for (size_t i = 0; i < query_.conditions.size() && !indexes_.is_exact(); i++) {
			const RowTree &condition = query_.conditions[i];
			const bool is_guarded = !hidden.empty() && may_fail(condition);
			const bool is_searched = query_.kind == Read::kNearest && condition.kind != rows::Node::kAll;
			if (indexes_.implied_by(i))
				(deferred ? *deferred : hidden) += " AND " + trees_.of(condition);
			else if (!is_guarded && (is_searched || may_use_index(condition)))
				open += " AND " + trees_.of(condition, TreeSql::Lists::kAsArrays);
			else
				hidden += " AND " + trees_.of(condition);
		}
		if (read_.from)
			open += fmt::format(" AND t.id{}{}", postgres::own_operator(query_.kind == Read::kScanDown ? "<=" : ">="),
								parameters_.add_point_id(*read_.from));
		return hidden.empty() ? open : fmt::format("{} AND coalesce(true{}, false)", open, hidden);
	}

	/* The id is NULL unless the conditions of `is_right` hold. Each begins with AND. */
	std::string select_sql(const std::string &is_right)
	{
		const std::string head = fmt::format("SELECT CASE WHEN true{} THEN t.id END, {}::float8", is_right,
											 query_.distance ? trees_.of(*query_.distance) : "NULL");
		return head + columns_sql();
	}

	/* Each begins with a comma. */
	std::string columns_sql()
	{
		std::string sql;
		for (const model::RowColumn &column : query_.columns)
			sql += ", " + trees_.column(column.name, column.type);
		return sql;
	}

	/* A search is faster if indexes decide its whole filter. So it first tests the conditions that imply that filter
	 * only on the rows that it finds. They can then guard nothing. The filter of a date is a little too wide, so such
	 * a search tries more rows, of which the last has no id. */
	std::string search_sql()
	{
		bool defers = attempt_ == 0 && !may_fail(*query_.distance);
		for (size_t i = 0; i < query_.conditions.size(); i++)
			defers = defers && (indexes_.implied_by(i) || !may_fail(query_.conditions[i]));
		is_last_ = !defers;
		std::string deferred;
		const std::string rows = from_matching_rows(defers ? &deferred : nullptr);
		const std::string search = select_sql(deferred) + rows + " ORDER BY " + sort_sql("2", query_.direction);
		if (deferred.empty() || !indexes_.has_wide_filter())
			return search + limit_sql(read_.limit);
		const uint64_t tried = read_.limit * 3 / 2 + 2;
		std::string names;
		for (size_t i = 0; i <= query_.columns.size(); i++)
			names += fmt::format(", f{}", i);
		return fmt::format(
			"SELECT CASE WHEN place < {0} THEN id END{1} FROM (SELECT *, row_number() OVER (ROWS CURRENT ROW) AS place"
			" FROM ({2}{3}) AS s (id{1})) AS s WHERE id IS NOT NULL OR place = {0}{4}",
			tried, names, search, limit_sql(tried), limit_sql(read_.limit));
	}

	/* ---- through the functions that read payload indexes ---- */

	/* A condition with an index of its own is better left to the planner. */
	bool may_read_indexes() const
	{
		for (size_t i = 0; i < query_.conditions.size(); i++)
			if (!indexes_.implied_by(i) && may_use_index(query_.conditions[i]))
				return false;
		return !read_.filter && target_.extension.reads_indexes && payload_query(filter_, target_.schema);
	}

	bool indexes_decide() const { return indexes_.is_exact() && may_read_indexes(); }

	/* The query for the points of the filter that also pass `more`. */
	std::string query_with(model::Filter more)
	{
		more.must.insert(more.must.end(), filter_.must.begin(), filter_.must.end());
		return parameters_.add_jsonb(payload_query(more, target_.schema).value().json);
	}

	/* These give addresses that include the first `wanted` points. */
	std::string first_by_key(const model::Filter &more, uint64_t wanted)
	{
		const std::string start = read_.from ? parameters_.add_point_id(*read_.from) : "";
		return first_by_key_sql(target_, query_with(more), std::to_string(wanted), start);
	}

	std::string first_by_value(const IndexedField &field, bool descending, uint64_t wanted)
	{
		return first_by_value_sql(target_, query_with({}), std::to_string(wanted), field, descending, "NULL");
	}

	/* The index lacks the points without a value. As a jsonb, a null and a missing key sort at opposite ends. */
	std::string first_by_order(const IndexedField &field, const model::RowOrder &order, uint64_t wanted)
	{
		const model::Condition empty = model::IsEmptyCondition{field.path}, null = model::IsNullCondition{field.path};
		std::string addresses = first_by_value(field, order.direction.descending, wanted);
		if (!order.is_json)
			return addresses + " || " + first_by_key({{empty}, {}, {}, {}}, wanted);
		addresses += " || " + first_by_key({{null}, {}, {}, {}}, wanted);
		return addresses + " || " + first_by_key({{empty}, {}, {null}, {}}, wanted);
	}

	/* OFFSET 0 keeps the planner from serving an order by a scan of the whole primary key. */
	std::string rows_at(const std::string &addresses)
	{
		return fmt::format(
			" FROM (SELECT *{} WHERE ctid = ANY ((SELECT {})::tid[]){} OFFSET 0) AS t", target_.from, addresses,
			read_.from ? " AND t.id" + postgres::own_operator(">=") + parameters_.add_point_id(*read_.from) : "");
	}

	/* A window from the first row in the index's order up to the last that SQL may sort before the current one. */
	std::string window_of_rivals() const
	{
		if (query_.kind == Read::kScan)
			return "ORDER BY t.id";
		const FieldOrder &order = *indexes_.order();
		const model::RowOrder &first = query_.orders.front();
		const std::string json = field_value_sql("t.payload", order.field.path);
		if (order.slack == 0)
			return "ORDER BY " +
				   sort_sql(first.is_json ? json : fmt::format("nullif({}, 'null')", json), first.direction);
		const std::string instant =
			fmt::format("coalesce(({})[1], CASE WHEN {} AND {} = 'null' THEN {} END)",
						postgres::own_call("payload_datetimes(jsonb, text)",
										   {"t.payload", postgres::quote_literal(order.field.path)}),
						first.is_json, json, INT64_MIN / 2);
		return fmt::format("ORDER BY {} RANGE BETWEEN UNBOUNDED PRECEDING AND {} FOLLOWING",
						   sort_sql(instant, first.direction), order.slack);
	}

	/* ---- scans and first rows ---- */

	/* Two strings or containers in a jsonb compare by the database's collation. Other values sort alike everywhere. */
	std::string order_sql(std::string *is_right)
	{
		if (query_.kind != Read::kFirst)
			return query_.kind == Read::kScan ? " ORDER BY t.id" : " ORDER BY t.id DESC";
		std::vector<std::string> keys;
		for (const model::RowOrder &order : query_.orders) {
			const std::string key = trees_.of(order.key);
			keys.push_back(sort_sql(key, order.direction));
			if (order.is_json && !(query_.by_code_point && target_.extension.by_code_point))
				*is_right += fmt::format(" AND (jsonb_typeof({}) IN ('string', 'array', 'object')) IS NOT TRUE", key);
		}
		return fmt::format(" ORDER BY {}", fmt::join(keys, ", "));
	}

	/* It takes the first points from an index. If they may not suffice, it takes more than the limit, and eight times as
	 * many in each attempt. A row is right if all its rivals were taken, and a short result if all points were. */
	std::string first_rows_sql()
	{
		constexpr uint64_t kSpareRows = 32, kLeastPointsPerRow = 4, kMostAttempts = 10;
		std::string is_right;
		const std::string order = order_sql(&is_right), limit = limit_sql(read_.limit);
		const FieldOrder *by_field = indexes_.order();
		const bool suffices = indexes_.is_exact() && (!by_field || (by_field->slack == 0 && query_.orders.size() == 1));
		const uint64_t wanted =
			suffices ? read_.limit : (2 * read_.limit + kSpareRows) << 3 * std::min<uint64_t>(attempt_, kMostAttempts);
		const bool has_index = by_field != nullptr || (query_.kind == Read::kScan && !filter_.must.empty());
		if (!has_index || !may_read_indexes() || !can_find_first_by_key() ||
			(!suffices && wanted > target_.points / kLeastPointsPerRow))
			return select_sql(is_right) + from_matching_rows() + order + limit;
		const std::string rows = rows_at(by_field ? first_by_order(by_field->field, query_.orders.front(), wanted)
												  : first_by_key({}, wanted));
		if (suffices)
			return select_sql(is_right) + rows + order + limit;
		is_last_ = false;
		std::string conditions, nulls;
		for (const RowTree &condition : query_.conditions)
			conditions += " AND " + trees_.of(condition);
		for (size_t i = 0; i <= query_.columns.size(); i++)
			nulls += ", NULL";
		return fmt::format("WITH taken AS MATERIALIZED (SELECT *, count(*) OVER ({0}) AS rivals{1})"
						   " ({2} FROM taken AS t WHERE coalesce(true{3}, false){4}{5})"
						   " UNION ALL (SELECT NULL{6} FROM taken WHERE rivals >= {7} LIMIT 1){5}",
						   window_of_rivals(), rows, select_sql(fmt::format("{} AND rivals < {}", is_right, wanted)),
						   conditions, order, limit, nulls, wanted);
	}

	/* ---- counts and groups ---- */

	std::string count_sql()
	{
		if (filter_.must.empty() || !indexes_decide())
			return "SELECT count(*)" + from_matching_rows();
		const auto filter = std::make_shared<const model::Filter>(filter_);
		postgres::Statement statement = count_statement(target_, {filter}, {filter});
		parameters_ = std::move(statement.parameters);
		return std::move(statement.sql);
	}

	std::string aggregate_sql(const model::RowAggregate &aggregate, bool has_weights)
	{
		const std::vector<RowTree> &arguments = aggregate.arguments;
		const std::string value = arguments.empty() ? "" : trees_.of(arguments[0]);
		const std::string filter = arguments.size() > 1 ? trees_.of(arguments[1]) : "true";
		if (has_weights)
			return fmt::format("coalesce(sum(weight) FILTER (WHERE CASE WHEN {} THEN {} IS NOT NULL END), 0)::bigint",
							   filter, value.empty() ? "1" : value);
		const std::string type = arguments.empty() ? "" : type_of_tree(arguments[0]);
		const std::string call = aggregate.name != "count" && postgres::is_own_type(type)
									 ? postgres::own_call(fmt::format("{}({})", aggregate.name, type), {value})
									 : fmt::format("{}({})", aggregate.name, value.empty() ? "*" : value);
		return arguments.size() > 1 ? call + " FILTER (WHERE " + filter + ")" : call;
	}

	std::string from_grouped_rows(bool has_weights)
	{
		if (has_weights)
			return from_counted_values(target_, *indexes_.counted(), filter_, &parameters_);
		if (!indexes_.order() || !indexes_decide())
			return from_matching_rows();
		const std::string least = first_by_value(indexes_.order()->field, false, 1);
		return rows_at(least + " || " + first_by_value(indexes_.order()->field, true, 1));
	}

	/* Each value of the index is then a group. The caller merges the two kinds of NULL. */
	bool counts_by_bare_field() const
	{
		const RowTree &key = query_.keys.front();
		return query_.keys.size() == 1 && key.kind == rows::Node::kOperator &&
			   (key.name.starts_with("->") || key.name.starts_with("#>")) &&
			   (query_.aggregates.empty() ||
				(query_.aggregates.size() == 1 && query_.aggregates.front().arguments.empty()));
	}

	/* The first group beyond the limit of bytes has no id, and ends the result. */
	std::string groups_sql()
	{
		const bool has_weights = attempt_ == 0 && indexes_.counted() != nullptr && indexes_decide();
		is_last_ = !has_weights;
		if (has_weights && counts_by_bare_field())
			return fmt::format("SELECT CASE WHEN weight > 0 THEN {} END, NULL::float8, {}{}{}", any_id(),
							   trees_.of(query_.keys.front()), query_.aggregates.empty() ? "" : ", weight",
							   from_grouped_rows(true));
		std::string fields, places;
		for (size_t i = 0; i < query_.keys.size(); i++) {
			fields += fmt::format(", {} AS k{}", trees_.of(query_.keys[i]), i);
			places += fmt::format("{}k{}", i == 0 ? " GROUP BY " : ", ", i);
		}
		for (size_t i = 0; i < query_.aggregates.size(); i++)
			fields += fmt::format(", {} AS a{}", aggregate_sql(query_.aggregates[i], has_weights), i);
		std::string groups = fmt::format("SELECT CASE WHEN {} THEN {} END AS id, NULL::float8 AS distance{}{}{}",
										 has_weights ? "count(weight) = count(*)" : "true", any_id(), fields,
										 from_grouped_rows(has_weights), places);
		if (has_weights || query_.keys.empty())
			return groups;
		std::string names;
		for (size_t i = 0; i < query_.keys.size() + query_.aggregates.size(); i++)
			names += i < query_.keys.size() ? fmt::format(", k{}", i) : fmt::format(", a{}", i - query_.keys.size());
		return fmt::format(
			"SELECT CASE WHEN bytes <= {0} THEN id END, distance{1} FROM (SELECT *, pg_column_size(g) AS own,"
			" sum(pg_column_size(g)) OVER (ROWS UNBOUNDED PRECEDING) AS bytes FROM ({2}) AS g) AS g"
			" WHERE bytes - own <= {0}",
			read_.limit, names, groups);
	}

	std::string text_counts_sql()
	{
		const std::string field(*query_.values[0].bytes);
		const auto found = target_.schema.payload_indexes.find(field);
		if (found == target_.schema.payload_indexes.end() || !found->second.schema.text.scoring)
			throw model::wrong_input("The field " + model::json_bytes(field) + " has no text index with `scoring`");
		if (found->second.key_version < kKeyVersion)
			throw model::Error(model::ErrorKind::kUnavailable,
							   "The text index on " + model::json_bytes(field) + " is still being built");
		const std::string index = postgres::quote_literal(target_.table + "_" + found->second.suffix + kScoringIndex);
		const std::string words = parameters_.add(std::string(*query_.values[1].bytes), "text");
		return fmt::format("SELECT {}, NULL::float8, q::text, {}::text FROM {} AS q", any_id(),
						   postgres::own_call("textquery_counts(textquery, regclass)", {"q", index}),
						   postgres::own_call("to_textquery(text, regclass, double precision, double precision)",
											  {words, index, "1.2", "0.75"}));
	}

	/* ---- for the isolation levels ---- */

	/* With an older extension, it answers as an older peer does. */
	static std::string new_call(std::string_view signature, const std::vector<std::string> &arguments)
	{
		if (!postgres::has_own(signature))
			throw model::bad_request("The extension is too old: " + std::string(rows::kUnknownSnapshotVersion));
		return postgres::own_call(signature, arguments);
	}

	/* It reads no row, so all columns but the shard key are NULL. */
	std::string snapshot_sql()
	{
		return fmt::format("SELECT {}, NULL::float8, {}{} FROM (SELECT) AS one LEFT JOIN {} AS t ON false", any_id(),
						   new_call("vecext_shard_snapshot()", {}), columns_sql(), target_.table);
	}

	std::string writers_sql()
	{
		const std::string select =
			"SELECT t.id, NULL::float8, " + new_call("vecext_row_writer(xid)", {"t.xmin"}) + columns_sql();
		return select + from_matching_rows() + limit_sql(read_.limit);
	}

	const OwnTarget &target_;
	const RowRead &read_;
	const model::RowQuery &query_;
	const RowIndexes &indexes_;
	const unsigned attempt_;
	const model::Filter filter_;
	postgres::Parameters parameters_;
	TreeSql trees_;
	bool is_last_ = true;
};

} /* namespace */

RowStatement row_statement(const OwnTarget &target, const RowRead &read, const RowIndexes &indexes, unsigned attempt)
{
	return RowStatementWriter(target, read, indexes, attempt).write();
}

} /* namespace vecext::shard */
