/*
 * table.h: how the columns of an application's table form points (docs/server/attached-tables.md).
 *
 * It has only the columns that qdrant_api may select. It never changes: a migration gives a new one.
 */
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace vecext::shard {

/* The types that statements treat in their own way. A domain counts as its base type. */
enum class ColumnType : uint8_t {
	kOther,
	kText,
	kVarchar,
	kInt2,
	kInt4,
	kInt8,
	kFloat4,
	kFloat8,
	kNumeric,
	kBool,
	kUuid,
	kTimestamptz,
	kTimestamp,
	kDate,
	kJson,
	kJsonb,
	kPointId,
};

constexpr bool is_integer(ColumnType type)
{
	return type >= ColumnType::kInt2 && type <= ColumnType::kInt8;
}

constexpr bool is_fraction(ColumnType type)
{
	return type >= ColumnType::kFloat4 && type <= ColumnType::kNumeric;
}

constexpr bool is_time(ColumnType type)
{
	return type >= ColumnType::kTimestamptz && type <= ColumnType::kDate;
}

constexpr bool may_have_members(ColumnType type)
{
	return type == ColumnType::kJson || type == ColumnType::kJsonb || type == ColumnType::kOther;
}

constexpr int64_t largest_integer(ColumnType type)
{
	return type == ColumnType::kInt2 ? INT16_MAX : type == ColumnType::kInt4 ? INT32_MAX : INT64_MAX;
}

/* In TableShape::subquery(), the cast that an index has follows its vector. It has that alias with this ending. */
inline constexpr char kIndexedCast[] = "_cast";

struct AttachedColumn {
	std::string name;
	std::string alias;                    /* in TableShape::subquery() */
	std::string sql_type;                 /* of the base type, with its modifier */
	ColumnType type = ColumnType::kOther; /* of an array, its elements' */
	std::string base;                     /* the name of `type`; "" for a composite, or a domain in an array */
	bool is_array = false, is_nullable = true, is_generated = false, may_update = false;
	uint32_t dimensions = 0;  /* of a vector */
	std::string indexed_as{}; /* "vector" or "halfvec", if only an index on that cast serves its distance */
};

/* Where the values of a payload path are. */
struct FieldPlace {
	const AttachedColumn *column = nullptr; /* null: in the payload column, if there is one */
	std::string rest;                       /* of the path, behind the column's key: "", ".a" or "[].a" */
};

struct AttachedTextIndex {
	std::string relation; /* quoted, with its schema */
	std::string texts;    /* what it holds, in terms of TableShape::subquery(); a text, text[] or varchar[] */
	bool is_array = false;
};

std::string_view first_key(std::string_view path);

struct AttachedTable {
	std::string relation;       /* quoted, with its schema */
	std::string description;    /* the catalog's JSON that all of this was read from */
	size_t fingerprint = 0;     /* of the description */
	std::string problem;        /* why it cannot be used */
	std::string stall;          /* why it is behind its source, or "" */
	bool is_view = false;       /* plain or materialized */
	bool hides_rows = false;    /* a plain view, or a table with row-level security */
	bool has_children = false;  /* by INHERITS */
	bool has_unique_id = false; /* an index of the id alone enforces it */

	AttachedColumn id;
	std::vector<AttachedColumn> vectors, keys;
	AttachedColumn payload;                     /* without a name if there is none */
	std::map<std::string, std::string> indexes; /* names, by a vector's column or a payload index's suffix */
	std::set<std::string> column_names;         /* also of those that qdrant_api may not select */
	/* By what a query's `using` calls them: the column, or for several columns the index. */
	std::map<std::string, AttachedTextIndex> text_indexes;

	bool has_payload_column() const { return !payload.name.empty(); }
	const AttachedColumn &vector(const std::string &alias) const;
	std::string index(const std::string &suffix) const; /* "" for none, or a partitioned one */
	const AttachedColumn *find_key(std::string_view name) const;
	bool is_id(const std::string &path) const;
	FieldPlace place_of(const std::string &path) const;
};

} /* namespace vecext::shard */
