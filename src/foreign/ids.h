/*
 * ids.h: the column id, which a table may declare as point_id, bigint or uuid. Messages always have a point_id.
 *
 * Ids sort as point_id does: numbers, and then UUIDs. So an id that does not fit bigint follows all that do, and one
 * that does not fit uuid precedes them.
 */
#pragma once

#include <array>
#include <span>

#include "vecext/row_format.h"

#include "pg/compat.h"

namespace vecext::foreign {

/* The binary form of a point_id, which sorts as the id does. */
using IdBytes = std::array<unsigned char, rows::kIdBytes>;

inline std::string_view view_of_id(const IdBytes &id)
{
	return {reinterpret_cast<const char *>(id.data()), id.size()};
}

/* `bytes` has the right length. */
IdBytes id_of_bytes(std::string_view bytes);

char *text_of_id(const IdBytes &id);

/* Sorts them in place. */
std::span<IdBytes> sorted_once(std::span<IdBytes> ids);

/* An id under a shard key. It has no padding, so its bytes can be hashed. */
struct PointName {
	PointName() = default;
	PointName(const IdBytes &own, uint64 hash) : key_hash(hash), id(own) {}
	PointName(const IdBytes &own, rows::Field key)
		: PointName(own, key ? std::hash<std::string_view>()(*key) : 0) {} /* a jsonb */

	bool operator==(const PointName &) const = default;

	uint64 key_hash = 0;
	IdBytes id{};
	std::array<char, MAXALIGN(rows::kIdBytes) - rows::kIdBytes> unused{};
};

/* What a value stands for in a message. */
enum class ValueForm : uint8_t {
	kItself,
	kId,      /* the same id; raises 22003 for a negative number */
	kIdKey,   /* the same, but a negative number equals no id */
	kIdFrom,  /* the first id that is not less than the number */
	kIdAfter, /* the first id that is greater */
};

/* `type` is an integer type, uuid or point_id. Only integers have the last two forms. */
IdBytes id_of_value(Oid type, Datum value, ValueForm form);

/* `type` is bigint, uuid or point_id. Raises an error that names the id if it does not fit. */
Datum value_of_id(std::string_view bytes, Oid type);

/* The ids that a value or an array names: ascending, and each once. NULLs and negative numbers name none. */
std::span<IdBytes> named_ids(Oid type, NullableDatum value);

/* The column if the expression is that column, or its cast to bigint or uuid. Else null. */
Var *id_column_in(const void *expression, AttrNumber id);

} /* namespace vecext::foreign */
