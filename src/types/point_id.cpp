/*
 * point_id.cpp: the SQL type point_id, which names a point of a Qdrant collection:
 * an unsigned 64-bit number or a UUID.
 *
 * A value is 17 bytes, passed by reference: a tag (0 number, 1 UUID), then 16 bytes
 * big-endian. Comparing the bytes gives Qdrant's order: numbers, then UUIDs, each
 * ascending. The binary form is the value itself.
 */
#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cstring>
#include <span>
#include <string_view>
#include <tuple>

#include "pg/compat.h"

extern "C" {
#include "catalog/pg_type.h"
#include "common/hashfn.h"
#include "libpq/pqformat.h"
#include "utils/array.h"
#include "utils/lsyscache.h"
#include "utils/sortsupport.h"
#include "utils/uuid.h"
}

#include "vecext/filter/field_index.h"
#include "vecext/hash_ring.h"
#include "vecext/sip_hash.h"

using namespace vecext;

namespace {

constexpr int kBytes = 17;
constexpr unsigned char kNumber = 0, kUuid = 1;

struct PointId {
	unsigned char tag;
	unsigned char bytes[16];
};
static_assert(sizeof(PointId) == kBytes);

const PointId *argument(FunctionCallInfo fcinfo, int i)
{
	return reinterpret_cast<const PointId *>(PG_GETARG_POINTER(i));
}

PointId *new_id(unsigned char tag)
{
	auto *id = static_cast<PointId *>(palloc0(kBytes));
	id->tag = tag;
	return id;
}

void set_number(PointId *id, uint64 number)
{
	for (int i = 15; i >= 8; i--, number >>= 8)
		id->bytes[i] = static_cast<unsigned char>(number);
}

uint64 number_of(const PointId &id)
{
	uint64 number = 0;
	for (int i = 8; i < 16; i++)
		number = number << 8 | id.bytes[i];
	return number;
}

bool is_digits(std::string_view text)
{
	return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

PointId *parse_number(std::string_view text)
{
	uint64 number = 0;
	if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc())
		ereport(ERROR, (errcode(ERRCODE_NUMERIC_VALUE_OUT_OF_RANGE),
						errmsg("value \"%s\" is out of range for type point_id", text.data())));
	PointId *id = new_id(kNumber);
	set_number(id, number);
	return id;
}

PointId *parse_uuid(std::string_view text)
{
	PointId *id = new_id(kUuid);
	if (!filter::read_uuid(text, id->bytes))
		ereport(ERROR, (errcode(ERRCODE_INVALID_TEXT_REPRESENTATION),
						errmsg("invalid input syntax for type point_id: \"%s\"", text.data()),
						errhint("An id is an unsigned 64-bit number or a UUID.")));
	return id;
}

char *uuid_text(const PointId &id)
{
	constexpr char digits[] = "0123456789abcdef";
	char *text = static_cast<char *>(palloc(37)), *at = text;
	for (int i = 0; i < 16; i++) {
		if (i == 4 || i == 6 || i == 8 || i == 10)
			*at++ = '-';
		*at++ = digits[id.bytes[i] >> 4];
		*at++ = digits[id.bytes[i] & 15];
	}
	*at = 0;
	return text;
}

/* As memcmp() orders them, without its call. */
int compare_ids(const PointId &a, const PointId &b)
{
	const auto words = [](const PointId &id) {
		const auto halves = std::bit_cast<std::array<uint64, 2>>(id.bytes);
		return std::tuple(id.tag, pg_ntoh64(halves[0]), pg_ntoh64(halves[1]));
	};
	const auto order = words(a) <=> words(b);
	return std::is_gt(order) - std::is_lt(order);
}

int compare(FunctionCallInfo fcinfo)
{
	return compare_ids(*argument(fcinfo, 0), *argument(fcinfo, 1));
}

int compare_for_sort(Datum a, Datum b, SortSupport)
{
	return compare_ids(*reinterpret_cast<const PointId *>(DatumGetPointer(a)),
					   *reinterpret_cast<const PointId *>(DatumGetPointer(b)));
}

/* ---- integers and uuid ---- */

/* A negative number keeps its sign in the upper half, so it equals no id. */
PointId key_of_number(int64 number)
{
	PointId key{kNumber, {}};
	memset(key.bytes, number < 0 ? 0xFF : 0, sizeof(key.bytes));
	set_number(&key, number);
	return key;
}

PointId key_of_uuid(Datum uuid)
{
	PointId key{kUuid, {}};
	memcpy(key.bytes, DatumGetUUIDP(uuid)->data, UUID_LEN);
	return key;
}

Datum id_datum(const PointId &id)
{
	return PointerGetDatum(memcpy(palloc(kBytes), &id, kBytes));
}

char *id_text(const PointId &id)
{
	if (id.tag == kUuid)
		return uuid_text(id);
	return id.bytes[0] ? psprintf(INT64_FORMAT, static_cast<int64>(number_of(id)))
					   : psprintf(UINT64_FORMAT, number_of(id));
}

Datum id_of_number(int64 number)
{
	if (number < 0)
		ereport(ERROR, (errcode(ERRCODE_NUMERIC_VALUE_OUT_OF_RANGE),
						errmsg("value \"" INT64_FORMAT "\" is out of range for type point_id", number)));
	return id_datum(key_of_number(number));
}

bool is_number_up_to(const PointId &id, uint64 most)
{
	return id.tag == kNumber && number_of(id) <= most;
}

int64 checked_number(const PointId &id, uint64 most, const char *type)
{
	if (!is_number_up_to(id, most))
		ereport(ERROR, (errcode(ERRCODE_NUMERIC_VALUE_OUT_OF_RANGE),
						errmsg("id \"%s\" is out of range for type %s", id_text(id), type)));
	return static_cast<int64>(number_of(id));
}

Datum uuid_of(const PointId &id)
{
	if (id.tag != kUuid)
		ereport(ERROR, (errcode(ERRCODE_INVALID_TEXT_REPRESENTATION), errmsg("id \"%s\" is not a UUID", id_text(id))));
	return PointerGetDatum(memcpy(palloc(UUID_LEN), id.bytes, UUID_LEN));
}

/* One argument is an id, and the other a bigint or a uuid. The planner replaces most such calls. */
bool equals_other(FunctionCallInfo fcinfo)
{
	auto *types = static_cast<Oid *>(fcinfo->flinfo->fn_extra);
	if (!types) {
		MemoryContext before = MemoryContextSwitchTo(fcinfo->flinfo->fn_mcxt);
		int count;
		get_func_signature(fcinfo->flinfo->fn_oid, &types, &count);
		fcinfo->flinfo->fn_extra = types;
		MemoryContextSwitchTo(before);
	}
	const int other = types[0] == INT8OID || types[0] == UUIDOID ? 0 : 1;
	const PointId key =
		types[other] == INT8OID ? key_of_number(PG_GETARG_INT64(other)) : key_of_uuid(PG_GETARG_DATUM(other));
	return memcmp(argument(fcinfo, 1 - other), &key, kBytes) == 0;
}

/* ---- the ring of shards ---- */

constexpr int kMostRingShards = 4096;

/* The ring that a call site used last. One allocation holds it and both arrays. */
struct CachedRing {
	hash_ring::Version version;
	std::span<hash_ring::Place> places;
	std::span<uint32_t> shards;
};

hash_ring::Version ring_version(int32 ring)
{
	if (ring != static_cast<int32>(hash_ring::Version::kOriginal) &&
		ring != static_cast<int32>(hash_ring::Version::kQdrant))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("ring must be 1 or 2, not %d", ring)));
	return static_cast<hash_ring::Version>(ring);
}

/* Negative numbers are left to new_ring(), so that only the first row looks for them. */
std::span<const uint32_t> ring_shards(ArrayType *array)
{
	if (ARR_NDIM(array) == 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("a ring must have at least one shard")));
	if (ARR_NDIM(array) > 1)
		ereport(ERROR, (errcode(ERRCODE_ARRAY_SUBSCRIPT_ERROR), errmsg("the array of shards must be one-dimensional")));
	if (array_contains_nulls(array))
		ereport(ERROR, (errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED), errmsg("the array of shards must not contain nulls")));
	if (ARR_DIMS(array)[0] > kMostRingShards)
		ereport(ERROR, (errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
						errmsg("a ring cannot have more than %d shards", kMostRingShards)));
	return {reinterpret_cast<const uint32_t *>(ARR_DATA_PTR(array)), static_cast<size_t>(ARR_DIMS(array)[0])};
}

CachedRing *new_ring(MemoryContext context, hash_ring::Version version, std::span<const uint32_t> shards)
{
	for (const uint32_t shard : shards)
		if (static_cast<int32>(shard) < 0)
			ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
							errmsg("shard %d is negative", static_cast<int32>(shard))));
	const size_t place_count = shards.size() * hash_ring::kPlacesPerShard;
	const size_t bytes = sizeof(CachedRing) + place_count * sizeof(hash_ring::Place) + shards.size_bytes();
	auto *ring = static_cast<CachedRing *>(MemoryContextAlloc(context, bytes));
	auto *places = reinterpret_cast<hash_ring::Place *>(ring + 1);
	*ring = {version, {places, place_count}, {reinterpret_cast<uint32_t *>(places + place_count), shards.size()}};
	std::ranges::copy(shards, ring->shards.begin());
	hash_ring::lay_out(version, shards, ring->places);
	return ring;
}

const CachedRing &ring_of_call(FmgrInfo *call, hash_ring::Version version, std::span<const uint32_t> shards)
{
	auto *last = static_cast<CachedRing *>(call->fn_extra);
	if (last && last->version == version && std::ranges::equal(last->shards, shards))
		return *last;
	CachedRing *ring = new_ring(call->fn_mcxt, version, shards);
	call->fn_extra = ring;
	if (last)
		pfree(last);
	return *ring;
}

} /* namespace */

VECEXT_FUNCTION(vecext_point_id_in)
{
	const std::string_view text = PG_GETARG_CSTRING(0);
	PG_RETURN_POINTER(is_digits(text) ? parse_number(text) : parse_uuid(text));
}

VECEXT_FUNCTION(vecext_point_id_out)
{
	PG_RETURN_CSTRING(id_text(*argument(fcinfo, 0)));
}

VECEXT_FUNCTION(vecext_point_id_recv)
{
	auto *message = reinterpret_cast<StringInfo>(PG_GETARG_POINTER(0));
	auto *id = static_cast<PointId *>(palloc(kBytes));
	memcpy(id, pq_getmsgbytes(message, kBytes), kBytes);
	const bool padded = id->tag == kUuid || (id->tag == kNumber && memcmp(id->bytes, "\0\0\0\0\0\0\0", 8) == 0);
	if (!padded)
		ereport(ERROR, (errcode(ERRCODE_INVALID_BINARY_REPRESENTATION), errmsg("invalid binary form of a point_id")));
	PG_RETURN_POINTER(id);
}

VECEXT_FUNCTION(vecext_point_id_send)
{
	StringInfoData message;
	pq_begintypsend(&message);
	pq_sendbytes(&message, reinterpret_cast<const char *>(argument(fcinfo, 0)), kBytes);
	PG_RETURN_BYTEA_P(pq_endtypsend(&message));
}

VECEXT_FUNCTION(vecext_point_id_lt)
{
	PG_RETURN_BOOL(compare(fcinfo) < 0);
}

VECEXT_FUNCTION(vecext_point_id_le)
{
	PG_RETURN_BOOL(compare(fcinfo) <= 0);
}

VECEXT_FUNCTION(vecext_point_id_eq)
{
	PG_RETURN_BOOL(compare(fcinfo) == 0);
}

VECEXT_FUNCTION(vecext_point_id_ne)
{
	PG_RETURN_BOOL(compare(fcinfo) != 0);
}

VECEXT_FUNCTION(vecext_point_id_ge)
{
	PG_RETURN_BOOL(compare(fcinfo) >= 0);
}

VECEXT_FUNCTION(vecext_point_id_gt)
{
	PG_RETURN_BOOL(compare(fcinfo) > 0);
}

VECEXT_FUNCTION(vecext_point_id_cmp)
{
	PG_RETURN_INT32(compare(fcinfo));
}

VECEXT_FUNCTION(vecext_point_id_sortsupport)
{
	reinterpret_cast<SortSupport>(PG_GETARG_POINTER(0))->comparator = compare_for_sort;
	PG_RETURN_VOID();
}

VECEXT_FUNCTION(vecext_point_id_hash)
{
	return hash_any(reinterpret_cast<const unsigned char *>(argument(fcinfo, 0)), kBytes);
}

VECEXT_FUNCTION(vecext_point_id_hash_extended)
{
	return hash_any_extended(reinterpret_cast<const unsigned char *>(argument(fcinfo, 0)), kBytes, PG_GETARG_INT64(1));
}

VECEXT_FUNCTION(vecext_point_id_eq_other)
{
	PG_RETURN_BOOL(equals_other(fcinfo));
}

VECEXT_FUNCTION(vecext_point_id_ne_other)
{
	PG_RETURN_BOOL(!equals_other(fcinfo));
}

VECEXT_FUNCTION(vecext_point_id_key_int8)
{
	return id_datum(key_of_number(PG_GETARG_INT64(0)));
}

/* point_id_bound(number, is_after): the first id that is not less than the number, or that is greater. */
VECEXT_FUNCTION(vecext_point_id_bound)
{
	const int64 number = PG_GETARG_INT64(0);
	PointId *id = new_id(kNumber);
	set_number(id, number < 0 ? 0 : static_cast<uint64>(number) + (PG_GETARG_BOOL(1) ? 1 : 0));
	PG_RETURN_POINTER(id);
}

VECEXT_FUNCTION(vecext_point_id_min)
{
	return PG_GETARG_DATUM(compare(fcinfo) <= 0 ? 0 : 1);
}

VECEXT_FUNCTION(vecext_point_id_max)
{
	return PG_GETARG_DATUM(compare(fcinfo) >= 0 ? 0 : 1);
}

VECEXT_FUNCTION(vecext_int2_to_point_id)
{
	return id_of_number(PG_GETARG_INT16(0));
}

VECEXT_FUNCTION(vecext_int4_to_point_id)
{
	return id_of_number(PG_GETARG_INT32(0));
}

VECEXT_FUNCTION(vecext_int8_to_point_id)
{
	return id_of_number(PG_GETARG_INT64(0));
}

VECEXT_FUNCTION(vecext_uuid_to_point_id)
{
	return id_datum(key_of_uuid(PG_GETARG_DATUM(0)));
}

VECEXT_FUNCTION(vecext_point_id_to_int4)
{
	PG_RETURN_INT32(static_cast<int32>(checked_number(*argument(fcinfo, 0), INT32_MAX, "integer")));
}

VECEXT_FUNCTION(vecext_point_id_to_int8)
{
	PG_RETURN_INT64(checked_number(*argument(fcinfo, 0), INT64_MAX, "bigint"));
}

VECEXT_FUNCTION(vecext_point_id_to_uuid)
{
	return uuid_of(*argument(fcinfo, 0));
}

VECEXT_FUNCTION(vecext_point_number)
{
	const PointId &id = *argument(fcinfo, 0);
	if (!is_number_up_to(id, id.bytes[0] ? UINT64_MAX : INT64_MAX)) /* the key of a negative number passes */
		PG_RETURN_NULL();
	PG_RETURN_INT64(static_cast<int64>(number_of(id)));
}

VECEXT_FUNCTION(vecext_point_uuid)
{
	if (argument(fcinfo, 0)->tag != kUuid)
		PG_RETURN_NULL();
	return uuid_of(*argument(fcinfo, 0));
}

/* point_slice(id, total): the slice, 0 to total - 1, that the point belongs to. */
VECEXT_FUNCTION(vecext_point_slice)
{
	const PointId *id = argument(fcinfo, 0);
	const int64 total = PG_GETARG_INT64(1);
	if (total <= 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("the number of slices must be positive")));
	unsigned char number[8];
	for (int i = 0; i < 8; i++)
		number[i] = id->bytes[15 - i]; /* little-endian */
	const uint64 hash = id->tag == kNumber ? sip_hash(number, 8) : sip_hash(id->bytes, 16);
	PG_RETURN_INT64(static_cast<int64>(hash % static_cast<uint64>(total)));
}

/* point_ring(id, ring, shards): the shard that the hash ring of these shards gives the point to. */
VECEXT_FUNCTION(vecext_point_ring)
{
	const PointId *id = argument(fcinfo, 0);
	const hash_ring::Version version = ring_version(PG_GETARG_INT32(1));
	const CachedRing &ring = ring_of_call(fcinfo->flinfo, version, ring_shards(PG_GETARG_ARRAYTYPE_P(2)));
	const uint64 hash = id->tag == kNumber ? hash_ring::hash_of_number(version, number_of(*id))
										   : hash_ring::hash_of_uuid(version, id->bytes);
	PG_RETURN_INT32(static_cast<int32>(hash_ring::shard_at(ring.places, hash)));
}
