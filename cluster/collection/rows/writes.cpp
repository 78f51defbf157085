/*
 * writes.cpp: see writes.h.
 */
#include "collection/rows/writes.h"

#include <fmt/core.h>

#include "model/error.h"
#include "model/json_writer.h"
#include "postgres/nul_escape.h"
#include "shard/sql/row_columns.h"
#include "shard/sql/vector_sql.h"
#include "vecext/kernels.h"

namespace vecext::collection {

namespace {

using WrittenRow = model::RowWrites::Row;
using WrittenColumns = std::vector<shard::TableColumn>;

std::vector<float> read_halves(std::string_view bytes)
{
	std::vector<uint16_t> halves(bytes.size() / 2);
	for (size_t i = 0; i < halves.size(); i++)
		halves[i] = static_cast<uint8_t>(bytes[2 * i]) << 8 | static_cast<uint8_t>(bytes[2 * i + 1]);
	std::vector<float> values(halves.size());
	kernels().f16_to_f32(halves.data(), values.data(), values.size());
	return values;
}

/* The column's type may lack its modifier in the caller's table, so the value tells its precision. */
model::MultiVector read_any_multivec(std::string_view bytes, uint64_t size)
{
	const std::string_view elements = bytes.substr(postgres::kMultivecHeadBytes);
	const size_t row_bytes = size * sizeof(uint16_t);
	if (elements.size() % row_bytes == 0 &&
		bytes.starts_with(postgres::multivec_head(elements.size() / row_bytes, size, true)))
		return {static_cast<uint32_t>(size), read_halves(elements)};
	return postgres::read_multi_vector(bytes);
}

/* Throws for bytes that are too few. */
model::Vector read_written_vector(const shard::TableColumn &column, std::string_view bytes)
{
	constexpr size_t kDenseHeadBytes = 4;
	const model::VectorParams &params = column.vector->params;
	if (column.vector->sparse)
		return postgres::read_sparse_vector(bytes);
	if (params.multivector)
		return read_any_multivec(bytes, params.size);
	if (shard::is_wide(params))
		return postgres::read_vector_pieces(bytes);
	return column.type.starts_with("halfvec") ? read_halves(bytes.substr(kDenseHeadBytes))
											  : postgres::read_vector(bytes);
}

model::Point written_point(const WrittenColumns &columns, const WrittenRow &row)
{
	model::Point point{postgres::read_point_id(row.id), {}, {}};
	if (row.payload)
		point.payload = postgres::unescape_json(*row.payload);
	rows::Reader values(row.values);
	for (const shard::TableColumn &column : columns) {
		try {
			if (const rows::Field bytes = values.field(); bytes && column.vector)
				point.vectors.emplace_back(column.vector->name, read_written_vector(column, *bytes));
		} catch (const std::exception &) {
			throw model::wrong_input(fmt::format("Column `{}` of point {} is not a {}", column.name,
												 model::to_string(point.id), column.type));
		}
	}
	return point;
}

std::shared_ptr<const model::RowGuard> guard_for(rows::Write kind, const WrittenColumns &columns,
												 std::span<const WrittenRow *> rows)
{
	auto guard = std::make_shared<model::RowGuard>();
	guard->are_new = kind == rows::Write::kInsertNew;
	for (const WrittenRow *row : rows)
		guard->read[postgres::read_point_id(row->id)] = {row->version, row->stamp};
	for (const shard::TableColumn &column : columns)
		if (column.vector)
			guard->vectors.push_back(column.vector->name);
		else if (column.name == "payload")
			guard->sets_payload = true;
	return guard;
}

model::UpdateOperation row_operation(rows::Write kind, const WrittenColumns &columns, const WrittenColumns &assigned,
									 std::span<const WrittenRow *> rows)
{
	const auto key = written_key(rows.front()->key);
	const auto guard = kind != rows::Write::kInsert ? guard_for(kind, assigned, rows) : nullptr;
	if (kind == rows::Write::kDelete) {
		model::DeletePoints deletion{{{}, std::nullopt, true}, key, guard};
		for (const auto &point : guard->read)
			deletion.selection.ids.push_back(point.first);
		return deletion;
	}
	const auto mode = kind == rows::Write::kInsertNew ? model::UpdateMode::kInsertOnly : model::UpdateMode::kUpsert;
	model::UpsertPoints upsert{{}, std::nullopt, mode, key, guard};
	for (const WrittenRow *row : rows)
		upsert.points.push_back(written_point(columns, *row));
	return upsert;
}

} /* namespace */

std::optional<model::ShardKeySelector> written_key(const rows::Field &bytes)
{
	if (!bytes)
		return std::nullopt;
	if (const auto key = shard::key_of_jsonb(*bytes))
		return model::ShardKeySelector{{*key}, std::nullopt};
	throw model::wrong_input("A shard key is a string or an unsigned integer, not " +
							 model::json_bytes(bytes->substr(bytes->empty() ? 0 : 1, 100)));
}

std::vector<model::UpdateOperation> row_operations(const shard::ShardSchema &schema, const model::RowWrites &writes,
												   uint64_t most_points)
{
	const WrittenColumns all = shard::table_columns(schema, false);
	WrittenColumns columns;
	for (const model::RowColumn &column : writes.columns) {
		columns.push_back(shard::fitting_column(all, column.name, column.type));
		if (!columns.back().vector && column.name != "payload")
			throw model::wrong_input("Column `" + column.name + "` cannot be assigned");
		if (std::ranges::count(columns, columns.back().stored, &shard::TableColumn::stored) > 1)
			throw model::wrong_input("Column `" + column.name + "` is assigned twice");
	}
	std::map<rows::Field, std::vector<const WrittenRow *>> by_key;
	for (const WrittenRow &row : writes.rows)
		by_key[row.key].push_back(&row);
	std::vector<model::UpdateOperation> operations;
	for (auto &group : by_key)
		for (std::span<const WrittenRow *> rest = group.second; !rest.empty();) {
			const size_t count = std::clamp<uint64_t>(most_points, 1, rest.size());
			operations.push_back(
				row_operation(writes.kind, columns, writes.replaces ? all : columns, rest.first(count)));
			rest = rest.subspan(count);
		}
	return operations;
}

} /* namespace vecext::collection */
