/*
 * field_index.h: which entries a payload has in the index of a field, and which
 * entries a filter asks for.
 *
 * An index holds, for each payload, keys of the values at its path, elements of a
 * trailing array one by one. A key is bytes (keyword, text, uuid) or a number:
 *   keyword   a string; a long one cut, with a hash of the whole behind it
 *   integer   a number, so that integers, equal floats and fractions differ
 *   float     a number
 *   bool      0 or 1
 *   datetime  microseconds since 1970, and whether nanoseconds follow
 *   uuid      the 16 bytes; one more key says that a spelling differs from PostgreSQL's
 *   geo       a point as its place on a Z-order curve with 26 bits a side
 *   text      the tokens of a string, long ones cut: with a hash, but for prefixes of words
 *
 * Keys tell more than indexed_value() does, because one index answers the tests of
 * the payload as well as those of a typed field (filter.h).
 *
 * Keys carry their version, since an index has no other place that each build
 * writes. Where version 2 differs (datetime, uuid, text), its keys lie apart from
 * those of version 1. A lookup asks for both and has rows with old keys evaluated. So
 * an index may hold any mixture, and rebuilding it only makes it faster.
 *
 * A nested index has each key a second time, with the slot of its element (filter.h).
 * Lookups of one slot in the indexes of several fields thus find values that are likely
 * to be in the same element.
 *
 * A lookup never misses a payload that passes the filter; whether it may find
 * others as well, which then have to be evaluated, it says.
 */
#pragma once

#include <span>
#include <string_view>

#include "vecext/filter/evaluate.h"

namespace vecext::filter {

struct FieldIndex {
	FieldType type;
	PayloadPath path;
	const TextOptions *text; /* kText */
	PayloadPath nested = {}; /* of a nested index: its array with [] */
};

struct IndexKey {
	std::string_view bytes; /* keyword, text, uuid */
	int64_t integer;        /* integer, bool, datetime, geo */
	double number;          /* float */
};

/* A key to be looked up. */
struct LookupKey {
	enum Kind : uint8_t {
		kEqual,
		kPrefix,
		kSubstring, /* the keys that begin with `key`, and whose rest may_hold_substring() `high` */
		kRange,
		kWholeRange, /* the keys of a range that are is_in_whole_range() */
		kOutdated,   /* all bytes that are is_outdated_key(); only as the last key of a lookup */
		kCaution,    /* finds nothing, but a payload that has it must be evaluated; also only last */
	};

	Kind kind;
	IndexKey key;  /* of a range, its low end */
	IndexKey high; /* of a range */
	bool low_belongs, high_belongs;
	bool exact;                             /* false: a payload found by this key has to be evaluated */
	std::span<const int64_t> integers = {}; /* kWholeRange: if any, only these; sorted */
};

struct Lookup {
	bool possible;  /* false: the index cannot narrow the filter down */
	bool needs_all; /* a payload must have all keys (or an outdated one), not one of them */
	bool exact;     /* a payload with exact keys passes the filter */
	const LookupKey *keys;
	uint32_t size;
	bool takes_keyless = false; /* a payload without any key is outdated, too */
};

/* Longest string that is a key as it is. */
inline constexpr size_t kMaxKeyBytes = 256;

/* A string as key. What is allocated lives in the arena. */
std::string_view string_key(std::string_view text, Arena arena);

/* Of a uuid or text index whose keys have version 2: whether a key is older. Such keys
 * sort before the others. */
bool is_outdated_key(std::string_view key) noexcept;

/* The keys of a UUID that a payload spells as `text`. */
void add_uuid_keys(const Uuid &uuid, std::string_view text, Arena arena, ArenaVector<IndexKey> *keys);

/* The 16 bytes in a key of either version; empty for a key that is about a spelling. */
std::string_view uuid_of_key(std::string_view key) noexcept;

/* Whether a key only says that a UUID has an unusual spelling. That UUID has its own key too. */
bool is_mark_of_spelling(std::string_view key) noexcept;

/* Datetimes lie within 2^58 microseconds of 1970. Their keys lie around this one. */
inline constexpr int64_t kKeyOf1970 = INT64_C(1) << 61;

/* The key of a string that is a datetime. */
int64_t datetime_key(std::string_view text) noexcept;

/* Whether a key is of a string that was cut. */
bool is_cut_key(std::string_view key) noexcept;

/* Whether the string of a keyword's key may contain `part`. */
bool may_hold_substring(std::string_view key, std::string_view part) noexcept;

/* A number's key in an integer index. */
int64_t integer_key(JsonNumber number) noexcept;

/* Whose a key of an integer index is: the integer's alone, or of numbers that are no
 * integers; kSeveral where keys and values do not correspond one to one. */
enum class KeyOwner : uint8_t { kInteger, kFractions, kSeveral };
KeyOwner owner_of_key(int64_t key, int64_t *integer) noexcept;

/* Of a key between the ends of the range: whether it is of a whole number that is asked for. */
bool is_in_whole_range(const LookupKey &range, int64_t key) noexcept;

inline bool has_byte_keys(FieldType type)
{
	return type == FieldType::kKeyword || type == FieldType::kUuid || type == FieldType::kText;
}

/* The numbers are those of GIN's comparePartial. */
enum class KeyMatch : int8_t { kSkip = -1, kMatch = 0, kBeyond = 1 };

/* Whether a lookup asks for a key that is not below its own. After kBeyond, no greater key matches. */
KeyMatch match_key(FieldType type, const LookupKey &lookup, const IndexKey &key) noexcept;

/* The keys of version 1 in a datetime index, and the key of payloads without tokens in a text index. */
extern const LookupKey kOutdatedTimesLookup, kTokenlessLookup;

/* Whether a key is one of key_in_slot(). These follow all others. */
bool is_slot_key(const FieldIndex &index, const IndexKey &key) noexcept;

/* Where the values of a key stand in the order of an integer, float or datetime field. */
struct KeyRank {
	enum Kind : uint8_t {
		kNoValue,     /* a fraction in an integer index, or an outdated key */
		kOneValue,    /* exactly `value` */
		kCloseValues, /* integers that a double cannot tell apart */
		kUnknown,     /* at an end of the order; its rows may have no value */
	};

	Kind kind;
	double value; /* never falls as keys rise */

	/* Whether all its rows have a value at or after `start`, which may be a rounded integer. */
	bool surely_follows(double start, bool descending) const noexcept;
};

KeyRank rank_of_key(const FieldIndex &index, const IndexKey &key) noexcept;

/* No value at or after `start` has a key before this one, unless that key is outdated. */
IndexKey first_key_from(const FieldIndex &index, double start, bool descending) noexcept;

/* The place of a point on the curve. */
int64_t geo_key(GeoPoint point) noexcept;

Lookup plan_lookup(const FieldIndex &index, const Condition &condition, Arena arena);

void add_tokens(const TextOptions &options, std::string_view text, Arena arena, ArenaVector<IndexKey> *keys);

/* Gives the keys of a payload's tokens their version. */
void mark_token_keys(const TextOptions &options, Arena arena, ArenaVector<IndexKey> *keys);

/* The keys of one item; none for an item that the index ignores. */
template <class View> void add_keys(const FieldIndex &index, const View &item, Arena arena, ArenaVector<IndexKey> *keys)
{
	/* Fractions have keys, too: a range on a field without a type finds them. */
	const FieldType held = index.type == FieldType::kInteger ? FieldType::kFloat : index.type;
	FieldValue value;
	if (!indexed_value(held, item, &value))
		return;
	switch (index.type) {
	case FieldType::kKeyword:
		return keys->push_back({string_key(value.text, arena), 0, 0});
	case FieldType::kInteger:
		return keys->push_back({{}, integer_key(item.number()), 0});
	case FieldType::kFloat:
	case FieldType::kBool:
		return keys->push_back({{}, value.integer, value.number});
	case FieldType::kDatetime:
		return keys->push_back({{}, datetime_key(item.text()), 0});
	case FieldType::kUuid:
		return add_uuid_keys(value.uuid, item.text(), arena, keys);
	case FieldType::kGeo:
		return keys->push_back({{}, geo_key(value.point), 0});
	case FieldType::kText:
		return add_tokens(*index.text, value.text, arena, keys);
	}
}

/* The second key of a value in a nested index. */
IndexKey key_in_slot(FieldType type, const IndexKey &key, uint32_t slot, Arena arena);

/* Gives the greatest floats one key, which leaves room for the slots. */
void keep_below_slots(ArenaVector<IndexKey> *keys) noexcept;

/* Adds the second keys of a nested index to the ordinary ones. */
template <class View>
void add_slot_keys(const FieldIndex &index, const View &payload, Arena arena, ArenaVector<IndexKey> *keys)
{
	keep_below_slots(keys);
	any_object(index.nested, payload, [&](const View &object, uint32_t slot) {
		const uint32_t first = keys->size();
		any_item(steps_behind(index.path, index.nested), object, [&](const View &value) {
			add_keys(index, value, arena, keys);
			return false;
		});
		for (IndexKey *key = keys->begin() + first; key < keys->end(); key++)
			*key = key_in_slot(index.type, *key, slot, arena);
		return false;
	});
}

/* All keys of a payload, repeated ones included. `keys` begins empty. */
template <class View>
void collect_keys(const FieldIndex &index, const View &payload, Arena arena, ArenaVector<IndexKey> *keys)
{
	any_item(index.path, payload, [&](const View &value) {
		add_keys(index, value, arena, keys);
		return false;
	});
	if (index.type == FieldType::kText)
		mark_token_keys(*index.text, arena, keys);
	if (index.nested.size > 0)
		add_slot_keys(index, payload, arena, keys);
}

} /* namespace vecext::filter */
