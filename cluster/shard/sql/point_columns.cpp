/*
 * point_columns.cpp: see point_columns.h.
 */
#include "shard/sql/point_columns.h"

#include <algorithm>

#include "postgres/own_names.h"
#include "shard/attached/wide_numbers.h"
#include "shard/sql/vector_sql.h"
#include "postgres/nul_escape.h"

namespace vecext::shard {

using model::PayloadSelection;
using model::VectorSelection;

namespace {

model::Vector read_column(const VectorColumn &vector, std::string_view bytes)
{
	if (vector.sparse)
		return postgres::read_sparse_vector(bytes);
	if (vector.params.multivector)
		return postgres::read_multi_vector(bytes);
	return is_wide(vector.params) ? postgres::read_vector_pieces(bytes) : postgres::read_vector(bytes);
}

} /* namespace */

PointColumns::PointColumns(const ShardSchema &schema, const PayloadSelection &payload, const VectorSelection &vectors,
						   const postgres::Extension &extension, postgres::Parameters *parameters)
{
	add_payload(schema.shape, payload, extension, parameters);
	has_vectors_ = vectors.kind != VectorSelection::kNone;
	for (const std::string &name : vectors.names)
		schema.vector(name);
	for (const VectorColumn &vector : schema.vectors) {
		const bool named = std::find(vectors.names.begin(), vectors.names.end(), vector.name) != vectors.names.end();
		if (vectors.kind != VectorSelection::kAll && !named)
			continue;
		vectors_.push_back(&vector);
		sql_ += ", " + from_column(vector.params, "t." + vector.column);
	}
}

void PointColumns::add_payload(const TableShape &shape, const PayloadSelection &payload,
							   const postgres::Extension &extension, postgres::Parameters *parameters)
{
	is_attached_ = shape.attached != nullptr;
	has_payload_ = payload.kind != PayloadSelection::kNone;
	if (!has_payload_)
		return;
	std::string json = shape.payload();
	if (payload.kind != PayloadSelection::kAll)
		json = postgres::own_call(payload.kind == PayloadSelection::kInclude ? "payload_include(jsonb, text[])"
																			 : "payload_exclude(jsonb, text[])",
								  {json, parameters->add_texts(payload.paths)});
	sql_ += extension.reads_indexes ? ", " + postgres::own_call("payload_json(jsonb)", {json}) : ", " + json + "::text";
}

std::optional<model::Payload> PointColumns::payload(const postgres::Result &result, int row, int first) const
{
	if (!has_payload_)
		return std::nullopt;
	model::Payload payload = postgres::unescape_json(result.bytes(row, first));
	return is_attached_ ? with_readable_numbers(std::move(payload)) : std::move(payload);
}

std::optional<model::NamedVectors> PointColumns::vectors(const postgres::Result &result, int row, int first) const
{
	if (!has_vectors_)
		return std::nullopt;
	model::NamedVectors vectors;
	int column = first + (has_payload_ ? 1 : 0);
	for (const VectorColumn *vector : vectors_) {
		if (!result.is_null(row, column))
			vectors.emplace_back(vector->name, read_column(*vector, result.bytes(row, column)));
		column++;
	}
	return vectors;
}

std::vector<model::Record> PointColumns::records(const postgres::Result &result) const
{
	std::vector<model::Record> records(static_cast<size_t>(result.rows()));
	for (int row = 0; row < result.rows(); row++) {
		model::Record &record = records[static_cast<size_t>(row)];
		record.id = postgres::read_point_id(result.bytes(row, 0));
		record.payload = payload(result, row, 1);
		record.vectors = vectors(result, row, 1);
	}
	return records;
}

} /* namespace vecext::shard */
