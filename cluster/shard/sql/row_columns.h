/*
 * row_columns.h: the columns that SQL sees of a collection, in its views and through vecext_fdw.
 */
#pragma once

#include "shard/shard_schema.h"

namespace vecext::shard {

struct TableColumn {
	std::string name, type;
	std::string stored;                   /* its name in a shard's table; "" for the shard key */
	const VectorColumn *vector = nullptr; /* points into the schema */
	std::string foreign_name{};           /* differs for "xmin" and other names that only a view can have */
};

/* The default vector is named "vector", and no name hides another column. The shard key comes last. */
std::vector<TableColumn> table_columns(const ShardSchema &schema, bool has_keys);

/* By either name. `type` may lack its modifier. Throws wrong_input with kColumnMismatch. */
const TableColumn &fitting_column(const std::vector<TableColumn> &columns, std::string_view name,
								  std::string_view type);

model::JsonText key_json(const model::ShardKey &key);

/* Of a jsonb in binary form. Unset unless it is a string or an unsigned integer. */
std::optional<model::ShardKey> key_of_jsonb(std::string_view bytes);

} /* namespace vecext::shard */
