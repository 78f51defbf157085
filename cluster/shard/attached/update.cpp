/*
 * update.cpp: see update.h.
 */
#include "shard/attached/update.h"

#include <fmt/format.h>
#include <simdjson.h>

#include <set>

#include "postgres/own_names.h"
#include "postgres/sql_error.h"
#include "postgres/sql_text.h"
#include "shard/attached/conversion.h"
#include "shard/attached/table.h"
#include "shard/attached/write_filter.h"
#include "shard/sql/filter_sql.h"
#include "shard/sql/point_rows.h"
#include "shard/sql/vector_rows.h"

namespace vecext::shard {

namespace {

using postgres::quote_identifier;

using ColumnSet = std::set<const AttachedColumn *>;

constexpr char kPayloadSet[] = "payload_set(jsonb, jsonb, text)";

/* SQL values by the quoted names of their columns. */
struct Assignments {
	std::vector<std::string> names, values;
	std::vector<const AttachedColumn *> columns;

	void add(const AttachedColumn &column, std::string value)
	{
		if (column.is_generated)
			return;
		names.push_back(quote_identifier(column.name));
		values.push_back(std::move(value));
		columns.push_back(&column);
	}
};

bool can_hold(const AttachedColumn &column, const model::PointId &id)
{
	const auto *number = std::get_if<uint64_t>(&id);
	if (is_integer(column.type))
		return number && *number <= static_cast<uint64_t>(largest_integer(column.type));
	return !number || column.type == ColumnType::kPointId;
}

/* Visits an operation, and collects its statements. Each lists its parameters in the FROM item u, because
 * PostgreSQL refuses one that no assignment happens to use. */
class TableWriter {
public:
	TableWriter(const ShardSchema &schema, postgres::TypeOids types)
		: schema_(schema), table_(*schema.shape.attached), parameters_(types)
	{
	}

	std::vector<postgres::Statement> statements;
	std::vector<model::PointId> required; /* points that must exist */

	/* Only a column that a statement leaves out gets its default. So points with the same columns share one. */
	void operator()(const model::UpsertPoints &upsert)
	{
		std::map<ColumnSet, std::vector<const model::Point *>> groups;
		for (const model::Point *point : unique_by_id(upsert.points)) {
			require_storable(point->id);
			ColumnSet given = point->payload ? columns_in(*point->payload) : ColumnSet();
			for (const auto &vector : point->vectors)
				given.insert(&column_of(vector.first));
			groups[given].push_back(point);
		}
		/* ON CONFLICT tests its condition before the policies, and so would tell of others' rows. Nor does it
		 * see the rows of child tables. */
		const bool is_plain =
			upsert.mode == model::UpdateMode::kUpsert && !upsert.update_filter && !table_.has_children;
		for (const auto &group : groups) {
			if (!is_plain && upsert.mode != model::UpdateMode::kInsertOnly)
				replace_points(group.first, group.second, upsert.update_filter);
			if (upsert.mode != model::UpdateMode::kUpdateOnly)
				insert_points(group.first, group.second, is_plain ? from_excluded(group.first) : Assignments());
		}
	}

	void operator()(const model::DeletePoints &request)
	{
		finish(fmt::format("DELETE FROM {} AS t WHERE {}", table_.relation, selected(request.selection)));
		required.clear();
	}

	void operator()(const model::SetPayload &request)
	{
		if (request.key)
			return set_below(*request.key, request);
		Assignments set;
		for (const AttachedColumn *column : columns_in(request.payload))
			set.add(*column, column == &table_.payload ? postgres::own_call(kPayloadSet, {schema_.shape.members(),
																						  given_value(*column), "NULL"})
													   : given_value(*column));
		update_payload(set, parameters_.add_jsonb(request.payload) + " AS payload", request.selection);
	}

	void operator()(const model::OverwritePayload &request)
	{
		const ColumnSet given = columns_in(request.payload);
		Assignments set;
		for (const AttachedColumn *column : given)
			set.add(*column, given_value(*column));
		reset_payload(given, &set);
		update_payload(set, parameters_.add_jsonb(request.payload) + " AS payload", request.selection);
	}

	void operator()(const model::ClearPayload &request)
	{
		(*this)(model::OverwritePayload{"{}", request.selection, {}});
	}

	void operator()(const model::DeletePayload &request)
	{
		std::map<const AttachedColumn *, std::string> values;
		for (const std::string &path : request.keys) {
			const FieldPlace place = table_.place_of(path);
			const std::string reduced =
				postgres::own_call("payload_delete(jsonb, text[])", {schema_.shape.payload_for(path), "u.paths"});
			if (place.column && place.rest.empty())
				values[place.column] = "DEFAULT";
			else if (place.column)
				values.try_emplace(place.column, converted_member(*place.column, reduced));
			else if (table_.has_payload_column())
				values[&table_.payload] = reduced;
		}
		Assignments set;
		for (const auto &value : values)
			set.add(*value.first, value.second);
		update_payload(set, parameters_.add_texts(request.keys) + " AS paths, NULL::jsonb AS payload",
					   request.selection);
	}

	void operator()(const model::UpdateVectors &request)
	{
		const auto merged = merged_vectors(request, request.points.size());
		ColumnSet given;
		for (const auto &point : merged) {
			require_storable(point.id);
			required.push_back(point.id);
			for (const auto &vector : point.vectors)
				given.insert(&column_of(vector.first));
		}
		Assignments set;
		const std::string rows = point_rows(given, unique_by_id(merged), "NULL::text[]", &set);
		for (size_t i = 0; i < set.names.size(); i++)
			set.values[i] = fmt::format("coalesce({}, t.{})", set.values[i], set.names[i]);
		update(set, rows, joined(request.update_filter));
	}

	/* Only here do both the ids and the filter count. */
	void operator()(const model::DeleteVectors &request)
	{
		Assignments set;
		for (const std::string &name : std::set(request.names.begin(), request.names.end()))
			set.add(column_of(name), "NULL");
		std::string condition = selected(request.selection);
		if (request.selection.filter && request.selection.has_ids)
			condition += " OR " + matching(*request.selection.filter);
		update(set, "(SELECT) AS u", condition);
	}

private:
	const AttachedColumn &column_of(const std::string &vector) const
	{
		return table_.vector(schema_.vector(vector).column);
	}

	void require_storable(const model::PointId &id) const
	{
		if (!can_hold(table_.id, id))
			throw model::wrong_input(fmt::format("The id {} does not fit column `{}` of {}, whose type is {}",
												 model::to_string(id), table_.id.name, table_.relation,
												 table_.id.sql_type));
	}

	const AttachedColumn &payload_column_for(std::string_view key) const
	{
		if (!table_.has_payload_column() || table_.payload.is_generated)
			throw model::wrong_input(fmt::format("The payload key `{}` has no column in {}", key, table_.relation));
		return table_.payload;
	}

	ColumnSet columns_in(const model::Payload &payload)
	{
		ColumnSet given;
		const simdjson::dom::object object = parser_.parse(payload);
		for (const auto member : object) {
			const AttachedColumn *column = table_.find_key(member.key);
			given.insert(column ? column : &payload_column_for(member.key));
		}
		return given;
	}

	/* The column's part of u.payload. */
	std::string given_value(const AttachedColumn &column) const
	{
		if (&column != &table_.payload)
			return converted_member(column, "u.payload");
		std::vector<std::string> keys;
		keys.reserve(table_.keys.size());
		for (const AttachedColumn &key : table_.keys)
			keys.push_back(postgres::quote_literal(key.name));
		return fmt::format("(u.payload - ARRAY[{}]::text[])", fmt::join(keys, ", "));
	}

	void reset_payload(const ColumnSet &given, Assignments *set) const
	{
		for (const AttachedColumn &column : table_.keys)
			if (column.may_update && !given.contains(&column))
				set->add(column, "DEFAULT");
		if (table_.payload.may_update && !given.contains(&table_.payload))
			set->add(table_.payload, "'{}'::jsonb");
	}

	void reset_point(const ColumnSet &given, Assignments *set) const
	{
		reset_payload(given, set);
		for (const AttachedColumn &column : table_.vectors)
			if (column.may_update && !given.contains(&column))
				set->add(column, "DEFAULT");
	}

	Assignments from_excluded(const ColumnSet &given) const
	{
		Assignments set;
		for (const AttachedColumn *column : given)
			set.add(*column, "excluded." + quote_identifier(column->name));
		reset_point(given, &set);
		return set;
	}

	/* The FROM item u. Adds the values of the given columns to `set`. */
	template <class Point>
	std::string point_rows(ColumnSet given, const std::vector<const Point *> &points, const std::string &payloads,
						   Assignments *set)
	{
		std::vector<model::PointId> ids;
		ids.reserve(points.size());
		for (const Point *point : points)
			ids.push_back(point->id);
		std::string arrays = schema_.shape.id_array(ids, &parameters_) + ", " + payloads, names = "id, payload_text";
		for (const VectorColumn &vector : schema_.vectors) {
			if (given.erase(&table_.vector(vector.column)) == 0)
				continue;
			const VectorRows rows = vector_rows(vector, points, &parameters_);
			arrays += ", " + rows.array;
			names += ", " + vector.column;
			set->add(table_.vector(vector.column), rows.value);
		}
		for (const AttachedColumn *column : given)
			set->add(*column, given_value(*column));
		return with_parsed_payload(fmt::format("unnest({}) AS u ({})", arrays, names));
	}

	void insert_points(const ColumnSet &given, const std::vector<const model::Point *> &points,
					   const Assignments &on_conflict)
	{
		const std::string id = quote_identifier(table_.id.name);
		Assignments row{{id}, {"u.id"}, {&table_.id}};
		const std::string rows = point_rows(given, points, payloads_sql(points, &parameters_), &row);
		if (table_.payload.may_update && !given.contains(&table_.payload))
			row.add(table_.payload, "'{}'::jsonb");
		const std::string is_new =
			fmt::format(" WHERE NOT EXISTS (SELECT FROM {} AS t WHERE {})", table_.relation, joined(std::nullopt));
		const std::string sent = fmt::format(
			"((SELECT pg_catalog.jsonb_object_agg(u.id::text, u.payload) FROM {}) -> t.{}::text)", rows, id);
		finish(
			fmt::format("INSERT INTO {} AS t ({}) OVERRIDING SYSTEM VALUE SELECT {} FROM {}{} ON CONFLICT ({}) DO {}",
						table_.relation, fmt::join(row.names, ", "), fmt::join(row.values, ", "), rows,
						table_.has_children ? is_new : "", id,
						on_conflict.names.empty() ? "NOTHING" : "UPDATE SET " + set_list(on_conflict, sent)));
	}

	void replace_points(const ColumnSet &given, const std::vector<const model::Point *> &points,
						const std::optional<model::Filter> &filter)
	{
		Assignments set;
		const std::string rows = point_rows(given, points, payloads_sql(points, &parameters_), &set);
		reset_point(given, &set);
		update(set, rows, joined(filter));
	}

	void set_below(const std::string &path, const model::SetPayload &request)
	{
		const std::string patched =
			postgres::own_call(kPayloadSet, {schema_.shape.payload_for(path), "u.payload", "u.path"});
		Assignments set;
		if (const AttachedColumn *column = table_.place_of(path).column)
			set.add(*column, converted_member(*column, patched));
		else
			set.add(payload_column_for(path), patched);
		const std::string patch = parameters_.add_jsonb(request.payload);
		update_payload(set, patch + " AS payload, " + parameters_.add_text(path) + " AS path", request.selection);
	}

	std::string matching(const model::Filter &filter)
	{
		return schema_.shape.is_point() + " AND " + filter_sql(filter, schema_, &parameters_);
	}

	std::string joined(const std::optional<model::Filter> &filter)
	{
		return schema_.shape.compare_id("=") + "u.id" + (filter ? " AND " + matching(*filter) : "");
	}

	/* Ids go before the filter. */
	std::string selected(const model::PointSelection &selection)
	{
		if (selection.filter && !selection.has_ids)
			return matching(*selection.filter);
		required = selection.ids;
		return schema_.shape.has_id(selection.ids, &parameters_);
	}

	void update_payload(const Assignments &set, const std::string &arguments, const model::PointSelection &selection)
	{
		update(set, "(SELECT " + arguments + ") AS u", selected(selection));
	}

	/* `payload` is what the client has sent for the row. Below a `key`, all of it is for one column. */
	std::string set_list(const Assignments &set, const std::string &payload) const
	{
		std::string list;
		for (size_t i = 0; i < set.names.size(); i++) {
			const AttachedColumn &column = *set.columns[i];
			const std::string sent = &column == &table_.payload ? payload
																: fmt::format("coalesce({0} -> {1}, {0})", payload,
																			  postgres::quote_literal(column.name));
			const bool is_from_json = column.dimensions == 0 && set.values[i] != "DEFAULT";
			list += fmt::format("{}{} = {}", i == 0 ? "" : ", ", set.names[i],
								is_from_json ? guarded_replacement(schema_.shape, column, set.values[i], sent)
											 : set.values[i]);
		}
		return list;
	}

	/* With nothing to assign, FOR UPDATE still asks for the privilege. */
	void update(const Assignments &set, const std::string &from, const std::string &condition)
	{
		finish(set.names.empty() ? fmt::format("SELECT FROM {} AS t, {} WHERE {} LIMIT 0 FOR UPDATE OF t",
											   table_.relation, from, condition)
								 : fmt::format("UPDATE {} AS t SET {} FROM {} WHERE {}", table_.relation,
											   set_list(set, "u.payload"), from, condition));
	}

	void finish(std::string sql)
	{
		statements.push_back({std::exchange(parameters_, postgres::Parameters(parameters_.types())), std::move(sql)});
	}

	const ShardSchema &schema_;
	const AttachedTable &table_;
	postgres::Parameters parameters_; /* of the statement that is being written */
	simdjson::dom::parser parser_;
};

std::optional<model::PointId> first_absent(postgres::Pool &pool, const TableShape &shape,
										   const std::vector<model::PointId> &ids, model::Deadline deadline)
{
	if (ids.empty())
		return std::nullopt;
	postgres::Parameters parameters(pool.types());
	const std::string sql = fmt::format("SELECT {} FROM {} AS t WHERE {}", shape.point_id(), shape.attached->relation,
										shape.has_id(ids, &parameters));
	const postgres::Result rows = pool.updates().execute(deadline, sql, parameters);
	std::set<model::PointId> present;
	for (int row = 0; row < rows.rows(); row++)
		present.insert(postgres::read_point_id(rows.bytes(row, 0)));
	const auto absent = std::ranges::find_if(ids, [&](const model::PointId &id) { return !present.contains(id); });
	return absent == ids.end() ? std::nullopt : std::optional(*absent);
}

} /* namespace */

UpdateOutcome update_attached_table(postgres::Pool &pool, OrderedCommits &commits, ShardSchema schema,
									const model::UpdateOperation &operation, model::Deadline deadline)
{
	if (schema.shape.attached->is_view)
		throw model::wrong_input("The attached view " + schema.shape.attached->relation +
								 " is read-only. Write its tables with SQL");
	if (!schema.shape.attached->has_unique_id)
		throw model::wrong_input("The attached table " + schema.shape.attached->relation +
								 " is read-only, because no index keeps its ids unique. Write it with SQL");
	commits.await_abandoned(pool.updates(), deadline);
	check_write_filter(pool, schema, operation, deadline);
	schema.shape.is_target = true;
	TableWriter writer(schema, pool.types());
	std::visit(writer, operation);
	const UpdateOutcome outcome{0, first_absent(pool, schema.shape, writer.required, deadline)};
	pool.updates().run(deadline, [&](postgres::Connection &connection) {
		try {
			commits.commit(connection, writer.statements, deadline);
		} catch (const postgres::SqlError &error) {
			throw with_refusal_unwrapped(error);
		}
	});
	return outcome;
}

} /* namespace vecext::shard */
