/*
 * refusals.cpp: see refusals.h.
 */
#include "collection/attached/refusals.h"

#include <fmt/core.h>

#include "postgres/sql_text.h"
#include "shard/attached/table.h"
#include "vecext/filter/field_value.h"

namespace vecext::collection {

namespace {

void refuse_for_table(const StoredCollection &stored, const std::string &advice)
{
	if (stored.attached)
		throw model::wrong_input(fmt::format("Collection `{}` is the attached table {}. {}", stored.name,
											 stored.attached->relation, advice));
}

std::string index_advice(const shard::AttachedTable &table, const CreateFieldIndex &request)
{
	const shard::FieldPlace place = table.place_of(request.path);
	const shard::AttachedColumn &column = place.column ? *place.column : table.payload;
	const std::string name = postgres::quote_identifier(column.name);
	if (column.name.empty())
		return fmt::format("It has no column for `{}`. Use ALTER TABLE {} ADD COLUMN", request.path, table.relation);
	if (column.type != shard::ColumnType::kJsonb || (place.column && !place.rest.starts_with('.')))
		return fmt::format("The type of `{}` follows from its column, which is {}. Use ALTER TABLE {} ALTER {} TYPE",
						   request.path, column.sql_type, table.relation, name);
	return fmt::format("Use CREATE INDEX ON {} USING gin ({} payload_{}_ops (path = {}))", table.relation, name,
					   filter::name_of(shard::field_type(request.schema.type)),
					   postgres::quote_literal(place.column ? place.rest.substr(1) : request.path));
}

bool changes_storage(const model::UpdateCollection &request)
{
	return !request.vectors.empty() || !request.sparse_vectors.empty() || request.optimizers || request.params ||
		   request.hnsw || request.quantization || request.rescoring_strategy;
}

} /* namespace */

void refuse_drop_of_table(const StoredCollection &stored)
{
	refuse_for_table(stored, "The API does not remove it. Use SELECT qdrant_admin.detach_table(" +
								 postgres::quote_literal(stored.name) + ")");
}

void refuse_snapshot_of_table(const StoredCollection &stored)
{
	refuse_for_table(stored, "It has no snapshots. Use pg_dump and pg_restore");
}

void refuse_rows_of_table(const StoredCollection &stored)
{
	refuse_for_table(stored, "SQL uses the table itself");
}

void refuse_edit_of_table(const StoredCollection &stored, const CollectionEdit &edit)
{
	if (!stored.attached)
		return;
	if (const auto *update = std::get_if<model::UpdateCollection>(&edit)) {
		if (changes_storage(*update))
			refuse_for_table(stored,
							 "The API changes only its strict mode and metadata. Use CREATE INDEX or ALTER INDEX");
	} else if (const auto *index = std::get_if<CreateFieldIndex>(&edit)) {
		const shard::ShardSchema schema = schema_of(stored);
		if (const auto *known = schema.payload_index(index->path); !known || known->type != index->schema.type)
			refuse_for_table(stored, index_advice(*stored.attached, *index));
	} else if (std::holds_alternative<DeleteFieldIndex>(edit)) {
		refuse_for_table(stored, "The API does not change its indexes. Use DROP INDEX");
	} else {
		refuse_for_table(stored, "The API does not change its vectors. Use ALTER TABLE, and attach it again");
	}
}

} /* namespace vecext::collection */
