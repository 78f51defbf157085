/*
 * replica_sql.h: what the statements of a replica have in common.
 */
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <vector>

#include "model/error.h"
#include "postgres/connection.h"
#include "shard/journal/journal_codec.h"
#include "shard/local_replicas.h"
#include "shard/sql/shard_row.h"

namespace vecext::shard {

struct ReplicaTables {
	std::string points; /* the table, with its schema */
	std::string key;    /* of its rows in the catalog: "17, 0" */
	std::string own;    /* the condition for them: "collection = 17 AND shard = 0" */
	std::string row;    /* for its row in `shards`; false once another table has taken its place */
	uint64_t collection = 0, shard = 0, stamp = 0;
};

/* The collection's columns as this peer has adopted them. */
struct AdoptedSchema {
	const ShardSchema &schema;
	uint32_t last_column = 0; /* lower ones that the schema lacks are dropped */
};

using Statements = std::vector<postgres::Statement>;

/* SQLSTATEs that our statements raise by qdrant_storage.fail(). */
inline constexpr char kStaleState[] = "VX001";   /* the transaction was made for another state */
inline constexpr char kRowsDiverged[] = "VX002"; /* the table is not as its history says */

inline constexpr std::chrono::seconds kLockPatience{2};
inline constexpr std::chrono::seconds kRequestMemory = 2 * kRepeatWindow;

inline model::Error replica_busy(const std::string &why)
{
	return {model::ErrorKind::kUnavailable, why};
}

/* Like the functions of Parameters, these return a placeholder. */
inline std::string add_list(postgres::Parameters *parameters, std::string_view list, const std::string &type)
{
	return parameters->add(array_of(list, type), type + "[]");
}

inline std::string add_id(postgres::Parameters *parameters, std::string_view id)
{
	return parameters->add(std::string(id), "point_id");
}

inline std::string add_unsigned(postgres::Parameters *parameters, uint64_t value)
{
	return parameters->add_integer(static_cast<int64_t>(value));
}

/* A FROM item with the elements of arrays of that length, and then their place. One row goes without unnest(), which
 * sets up a store for each array. */
inline std::string elements_sql(const std::vector<std::string> &arrays, size_t length)
{
	return length == 1 ? fmt::format("(SELECT ({})[1], 1)", fmt::join(arrays, ")[1], ("))
					   : fmt::format("unnest({}) WITH ORDINALITY", fmt::join(arrays, ", "));
}

/* ReplicaTables::own and row with parameters. All shards can then share one prepared statement. */
inline std::string add_own(postgres::Parameters *parameters, const ReplicaTables &tables)
{
	const std::string collection = add_unsigned(parameters, tables.collection);
	return fmt::format("collection = {} AND shard = {}", collection, add_unsigned(parameters, tables.shard));
}

inline std::string add_row(postgres::Parameters *parameters, const ReplicaTables &tables)
{
	const std::string own = in_last_lap(add_own(parameters, tables));
	return own + " AND stamp = " + add_unsigned(parameters, tables.stamp);
}

inline uint64_t unsigned_at(const postgres::Result &result, int row, int column)
{
	return static_cast<uint64_t>(result.integer(row, column));
}

/* Of two columns: the epoch, and then the operation. */
inline replica::Position position_at(const postgres::Result &result, int row, int column)
{
	return {unsigned_at(result, row, column), unsigned_at(result, row, column + 1)};
}

} /* namespace vecext::shard */
