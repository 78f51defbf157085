/*
 * field_index.cpp: see field_index.h.
 *
 * A filter is narrowed down by one field: of conditions that must all hold, any
 * one that the index knows is taken; of alternatives, all have to be known. A
 * nested filter is taken for conditions on the whole array, rows to be rechecked.
 */
#include "vecext/filter/field_index.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <span>

#include "core/filter/element_keys.h"

namespace vecext::filter {

namespace {

constexpr size_t kCutKeyBytes = 240;
/* Between the bytes kept and the hash. Occurs in no text, so that no short string
 * has such a key. */
constexpr char kCutMark = static_cast<char>(0xff);

/* FNV-1a; only spreads what the cut made equal. */
uint64_t hash_of(std::string_view text)
{
	uint64_t hash = UINT64_C(0xcbf29ce484222325);
	for (char c : text)
		hash = (hash ^ static_cast<uint8_t>(c)) * UINT64_C(0x100000001b3);
	return hash;
}

/* Begins the keys of version 2 that are bytes. No text has the first byte. */
constexpr std::string_view kVersionMark = "\xff\x02";

std::string_view marked_key(std::string_view key, Arena arena)
{
	const size_t size = kVersionMark.size() + key.size();
	char *marked = arena.allocate<char>(size);
	std::copy(key.begin(), key.end(), std::copy(kVersionMark.begin(), kVersionMark.end(), marked));
	return {marked, size};
}

/* The key of all payloads with a UUID in an unusual spelling. Version 1 has the string
 * itself as the only key of such a UUID, and the bare bytes for any other. */
constexpr std::string_view kUnusualSpelling = kVersionMark;

/* Lower case, with hyphens. */
bool is_usual_spelling(std::string_view uuid)
{
	return uuid.size() == 36 && std::none_of(uuid.begin(), uuid.end(), [](char c) { return c >= 'A' && c <= 'F'; });
}

/* Datetimes lie within 2^58 microseconds of 1970. Version 1 has these as its keys. */
constexpr int64_t kFarthestTime = INT64_C(1) << 58;

int64_t time_key(Instant time)
{
	return kKeyOf1970 + 2 * time.microseconds + (time.nanoseconds > 0);
}

/* The nearest 64-bit integer. */
int64_t saturate(double value)
{
	if (value >= 9223372036854775807.0)
		return INT64_MAX;
	return value <= -9223372036854775808.0 ? INT64_MIN : static_cast<int64_t>(value);
}

/* Keys of integers. Below kOwnKeys an integer has four: of itself, of the float
 * that equals it, and of the fractions above it, so that each test is answered by
 * keys alone; beyond, two integers with all that lies between share one. */
constexpr int64_t kOwnKeys = INT64_C(1) << 60;
enum KeyTag : int64_t { kTagInteger, kTagWholeFloat, kTagFraction, kTagLast };

bool has_own_keys(int64_t integer)
{
	return integer >= -kOwnKeys && integer < kOwnKeys;
}

int64_t tagged_key(int64_t integer, KeyTag tag)
{
	if (has_own_keys(integer))
		return 4 * integer + tag;
	return integer > 0 ? 4 * kOwnKeys + (integer - kOwnKeys) / 2 : -4 * kOwnKeys + ((integer + kOwnKeys) >> 1);
}

/* Whether all integers nearby differ as doubles. */
bool is_exact(double bound)
{
	return std::fabs(bound) < 9007199254740992.0;
}

/* Beyond 2^53 an integer is compared by the double next to it, which may be
 * up to 512 away. */
constexpr double kSlack = 4096;

int64_t low_key(double low, bool belongs)
{
	if (!is_exact(low))
		return tagged_key(saturate(std::floor(low) - kSlack), kTagInteger);
	const auto below = static_cast<int64_t>(std::floor(low));
	const bool whole = std::floor(low) == low;
	return tagged_key(below, whole && belongs ? kTagInteger : kTagFraction);
}

int64_t high_key(double high, bool belongs)
{
	if (!is_exact(high))
		return tagged_key(saturate(std::ceil(high) + kSlack), kTagLast);
	const auto below = static_cast<int64_t>(std::floor(high));
	if (std::floor(high) < high)
		return tagged_key(below, kTagFraction);
	return belongs ? tagged_key(below, kTagWholeFloat) : tagged_key(below - 1, kTagLast);
}

/* The least integer of a key. */
int64_t untagged_key(int64_t key)
{
	if (key >= 4 * kOwnKeys)
		return kOwnKeys + 2 * (key - 4 * kOwnKeys);
	return key < -4 * kOwnKeys ? 2 * (key + 4 * kOwnKeys) - kOwnKeys : key >> 2;
}

constexpr int kGeoBits = 26;

int64_t interleave(uint32_t x, uint32_t y)
{
	uint64_t key = 0;
	for (int bit = 0; bit < kGeoBits; bit++)
		key |= static_cast<uint64_t>((x >> bit) & 1) << (2 * bit) | static_cast<uint64_t>((y >> bit) & 1)
																		<< (2 * bit + 1);
	return static_cast<int64_t>(key);
}

/* The cell of a coordinate on a side of 2^bits cells. */
uint32_t cell_of(double value, double half_circle, int bits)
{
	const double cells = std::ldexp(1.0, bits);
	const double cell = std::floor((value + half_circle) / (2 * half_circle) * cells);
	return static_cast<uint32_t>(std::clamp(cell, 0.0, cells - 1));
}

/* The longer prefixes of a word share a key, their first bytes: a word has a key for
 * each of its prefixes, and a long one would have too many. Where these bytes are a
 * token themselves, the word has that token, too. */
std::string_view token_key(const TextOptions &options, std::string_view token, Arena arena)
{
	return options.tokenizer == Tokenizer::kPrefix ? token.substr(0, kMaxKeyBytes) : string_key(token, arena);
}

/* Adds the keys of one condition's tests to a lookup. */
class LookupPlanner {
public:
	LookupPlanner(const FieldIndex &index, Arena arena) : index_(index), path_(index.path), arena_(arena)
	{
		keys_.init(arena, 4);
	}

	Lookup plan(const Condition &condition)
	{
		Lookup lookup = {false, false, true, nullptr, 0};
		lookup.possible = add_condition(condition, &lookup);
		if (condition.slot && condition.path == index_.nested)
			move_lookup_to_slot(index_.type, *condition.slot, arena_, {keys_.begin(), keys_.end()});
		else if (lookup.possible && !keys_.empty())
			finish_ordinary_keys(&lookup);
		lookup.keys = keys_.begin();
		lookup.size = keys_.size();
		return lookup;
	}

private:
	void finish_ordinary_keys(Lookup *lookup)
	{
		if (index_.type == FieldType::kFloat && index_.nested.size > 0)
			for (LookupKey &range : keys_)
				end_below_slots(&range);
		add_last_key(lookup);
	}

	/* Old keys do not tell which tokens a text has today, or where all spellings of a UUID are. */
	void add_last_key(Lookup *lookup)
	{
		if (index_.type == FieldType::kText && !has_first_version_tokens(*index_.text)) {
			for (LookupKey &key : keys_)
				key.key.bytes = marked_key(key.key.bytes, arena_);
			lookup->takes_keyless = true;
		}
		if (lookup->takes_keyless || wants_all_spellings_) {
			add_inexact(LookupKey::kOutdated)->key.bytes = "";
			lookup->exact &= !wants_one_spelling_;
		} else if (wants_one_spelling_) {
			add(LookupKey::kCaution)->key.bytes = kUnusualSpelling;
		}
	}

	bool add_condition(const Condition &condition, Lookup *lookup)
	{
		if (condition.kind == ConditionKind::kField)
			return condition.path == path_ && add_tests(condition, lookup);
		if (condition.kind == ConditionKind::kAll)
			return add_one_of_all(condition, lookup);
		if (condition.kind == ConditionKind::kNested)
			return add_nested(condition, lookup);
		return condition.kind == ConditionKind::kAny && add_alternatives(condition, lookup);
	}

	/* A substring reads all keys, so any other condition is better. */
	bool add_one_of_all(const Condition &all, Lookup *lookup)
	{
		return add_first_of_all(all, false, lookup) || add_first_of_all(all, true, lookup);
	}

	static bool asks_substring(const Condition &condition)
	{
		return condition.kind == ConditionKind::kField &&
			   std::ranges::count(condition.tests, condition.tests + condition.n_tests, TestKind::kSubstring,
								  &Test::kind) > 0;
	}

	bool add_first_of_all(const Condition &all, bool of_substrings, Lookup *lookup)
	{
		for (uint32_t i = 0; i < all.n_children; i++) {
			const uint32_t before = keys_.size();
			const Lookup lookup_before = *lookup;
			if (asks_substring(all.children[i]) == of_substrings && add_condition(all.children[i], lookup)) {
				lookup->exact &= all.n_children == 1;
				return true;
			}
			keys_.resize(before);
			*lookup = lookup_before;
		}
		return false;
	}

	bool add_alternatives(const Condition &any, Lookup *lookup)
	{
		for (uint32_t i = 0; i < any.n_children; i++)
			if (!add_condition(any.children[i], lookup) || lookup->needs_all)
				return false;
		return true;
	}

	/* What one object has, the whole array has. */
	bool add_nested(const Condition &nested, Lookup *lookup)
	{
		if (!is_below(path_, nested.path))
			return false;
		const PayloadPath whole = path_;
		path_ = steps_behind(whole, nested.path);
		const bool possible = add_condition(*nested.children, lookup);
		path_ = whole;
		lookup->exact = false;
		return possible;
	}

	bool add_tests(const Condition &field, Lookup *lookup)
	{
		for (uint32_t i = 0; i < field.n_tests; i++) {
			if (!add_test(field.tests[i], lookup))
				return false;
			if (lookup->needs_all && field.n_tests > 1)
				return false;
		}
		/* Keys of an alternative must not be taken for a part of this one. */
		return !lookup->needs_all || keys_.size() == field.tests->tokens->size;
	}

	bool add_test(const Test &test, Lookup *lookup)
	{
		switch (index_.type) {
		case FieldType::kKeyword:
			return test.indexed_as != FieldType::kUuid && add_strings(test, lookup);
		case FieldType::kInteger:
			return add_integers(test, lookup);
		case FieldType::kFloat:
			return add_floats(test);
		case FieldType::kBool:
			if (test.kind == TestKind::kEqualsBool)
				add(LookupKey::kEqual)->key.integer = test.boolean;
			return test.kind == TestKind::kEqualsBool;
		case FieldType::kDatetime:
			return add_times(test);
		case FieldType::kUuid:
			return add_uuids(test);
		case FieldType::kGeo:
			return add_region(test, lookup);
		case FieldType::kText:
			return add_text(test, lookup);
		}
		return false;
	}

	LookupKey *add(LookupKey::Kind kind)
	{
		keys_.push_back({kind, {}, {}, true, true, true});
		return &keys_.back();
	}

	LookupKey *add_inexact(LookupKey::Kind kind)
	{
		add(kind)->exact = false;
		return &keys_.back();
	}

	void add_string(std::string_view text, Lookup *lookup)
	{
		add(LookupKey::kEqual)->key.bytes = string_key(text, arena_);
		lookup->exact &= text.size() <= kMaxKeyBytes;
	}

	bool add_strings(const Test &test, Lookup *lookup)
	{
		if (test.kind == TestKind::kEqualsText) {
			add_string(test.text, lookup);
			return true;
		}
		if (test.kind == TestKind::kPrefix) {
			add(LookupKey::kPrefix)->key.bytes = test.text.substr(0, kCutKeyBytes);
			lookup->exact &= test.text.size() <= kCutKeyBytes;
			return true;
		}
		if (test.kind == TestKind::kSubstring) {
			LookupKey *key = add_inexact(LookupKey::kSubstring);
			key->key.bytes = "";
			key->high.bytes = test.text;
			return true;
		}
		for (uint32_t i = 0; test.kind == TestKind::kAnyText && i < test.count; i++)
			add_string(test.texts[i], lookup);
		return test.kind == TestKind::kAnyText;
	}

	bool add_integers(const Test &test, Lookup *lookup)
	{
		if (test.kind == TestKind::kEqualsInteger)
			add_integer(test, test.integer, lookup);
		else if (test.kind == TestKind::kNumberRange)
			add_integer_range(test, lookup);
		else if (test.kind == TestKind::kAnyInteger)
			add_integer_list(test, lookup);
		return test.kind == TestKind::kEqualsInteger || test.kind == TestKind::kNumberRange ||
			   test.kind == TestKind::kAnyInteger;
	}

	/* GIN looks at all keys of a lookup for each row, and a typed field has two for an
	 * integer. Reading the few keys between integers that lie close together is cheaper. */
	void add_integer_list(const Test &test, Lookup *lookup)
	{
		constexpr int64_t kWidestGap = 256, kShortestRun = 4;
		const auto are_close = [](int64_t a, int64_t b) {
			return has_own_keys(a) && has_own_keys(b) && b - a <= kWidestGap;
		};
		const int64_t *end = test.integers + test.count;
		for (const int64_t *first = test.integers, *last; first < end; first = last + 1) {
			last = std::min(std::adjacent_find(first, end, std::not_fn(are_close)), end - 1);
			if (!test.indexed_as || last + 1 - first < kShortestRun) {
				std::for_each(first, last + 1, [&](int64_t integer) { add_integer(test, integer, lookup); });
				continue;
			}
			LookupKey *run = add(LookupKey::kWholeRange);
			run->key.integer = tagged_key(*first, kTagInteger);
			run->high.integer = tagged_key(*last, kTagWholeFloat);
			run->integers = {first, last + 1};
		}
	}

	void add_integer(const Test &test, int64_t integer, Lookup *lookup)
	{
		add(LookupKey::kEqual)->key.integer = tagged_key(integer, kTagInteger);
		if (test.indexed_as && has_own_keys(integer))
			add(LookupKey::kEqual)->key.integer = tagged_key(integer, kTagWholeFloat);
		lookup->exact &= has_own_keys(integer);
	}

	void add_integer_range(const Test &test, Lookup *lookup)
	{
		const Range<JsonNumber> &range = *test.numbers;
		const bool whole = test.indexed_as == FieldType::kInteger;
		const auto is_decided_by_keys = [&](double bound) {
			return is_exact(bound) && (whole || std::floor(bound) == bound);
		};
		lookup->exact &= !range.has_low || is_decided_by_keys(range.low.value);
		lookup->exact &= !range.has_high || is_decided_by_keys(range.high.value);
		int64_t low = range.has_low ? low_key(range.low.value, range.low_belongs) : tagged_key(INT64_MIN, kTagInteger);
		int64_t high =
			range.has_high ? high_key(range.high.value, range.high_belongs) : tagged_key(INT64_MAX, kTagLast);
		/* The outermost keys also stand for all numbers beyond 64 bits, which are no integers. */
		if (whole && !range.has_low)
			add_inexact(LookupKey::kEqual)->key.integer = low++;
		if (whole && !range.has_high)
			add_inexact(LookupKey::kEqual)->key.integer = high--;
		LookupKey *key = add(whole ? LookupKey::kWholeRange : LookupKey::kRange);
		key->key.integer = low;
		key->high.integer = high;
	}

	bool add_floats(const Test &test)
	{
		if (test.kind != TestKind::kNumberRange)
			return false;
		const Range<JsonNumber> &range = *test.numbers;
		LookupKey *key = add(LookupKey::kRange);
		/* Large integers on both sides of a bound may share its key. */
		key->exact = test.indexed_as ? test.indexed_as == FieldType::kFloat
									 : is_exact(range.low.value) && is_exact(range.high.value);
		key->key.number = range.has_low ? range.low.value : -HUGE_VAL;
		key->high.number = range.has_high ? range.high.value : HUGE_VAL;
		key->low_belongs = !range.has_low || range.low_belongs || !key->exact;
		key->high_belongs = !range.has_high || range.high_belongs || !key->exact;
		return true;
	}

	bool add_times(const Test &test)
	{
		if (test.kind != TestKind::kDatetimeRange)
			return false;
		const Range<Instant> &range = *test.times;
		const Instant low = range.has_low ? range.low : Instant{-kFarthestTime, 0};
		const Instant high = range.has_high ? range.high : Instant{kFarthestTime, 0};
		LookupKey *old = add_inexact(LookupKey::kRange);
		old->key.integer = low.microseconds;
		old->high.integer = high.microseconds;

		LookupKey *key = add(LookupKey::kRange);
		key->exact = low.nanoseconds == 0 && high.nanoseconds == 0;
		key->low_belongs = range.low_belongs || !key->exact;
		key->high_belongs = range.high_belongs || !key->exact;
		/* For a typed field both keys of a microsecond equal the bound. */
		key->key.integer = time_key(low) + (test.indexed_as && !range.low_belongs);
		key->high.integer = time_key(high) + (test.indexed_as && range.high_belongs);
		return true;
	}

	bool add_uuids(const Test &test)
	{
		const auto add_one = [&](std::string_view text) {
			if (!test.indexed_as)
				return add_spelled_uuid(text);
			add_all_spellings(text);
			return true;
		};
		if (test.kind == TestKind::kEqualsText)
			return add_one(test.text);
		return test.kind == TestKind::kAnyText && std::all_of(test.texts, test.texts + test.count, add_one);
	}

	/* By its key of each version. A string that is no UUID has no entry. */
	bool add_spelled_uuid(std::string_view text)
	{
		Uuid uuid;
		if (!read_uuid(text, uuid.data()))
			return false;
		const std::string_view key = marked_key(bytes_of(uuid), arena_);
		const bool usual = is_usual_spelling(text);
		(usual ? add(LookupKey::kEqual) : add_inexact(LookupKey::kEqual))->key.bytes = key;
		add(LookupKey::kEqual)->key.bytes = usual ? uuid_of_key(key) : text;
		wants_one_spelling_ = true;
		return true;
	}

	void add_all_spellings(std::string_view bytes)
	{
		add(LookupKey::kEqual)->key.bytes = marked_key(bytes, arena_);
		/* The old keys of the greatest UUIDs sort behind the mark. */
		if (!is_outdated_key(bytes))
			add(LookupKey::kEqual)->key.bytes = bytes;
		wants_all_spellings_ = true;
	}

	bool add_region(const Test &test, Lookup *lookup)
	{
		lookup->exact = false;
		if (test.kind == TestKind::kGeoBox)
			add_box(*test.box);
		else if (test.kind == TestKind::kGeoCircle)
			add_box(bounds(*test.circle));
		else if (test.kind == TestKind::kGeoPolygon)
			add_box(bounds(*test.polygon));
		else
			return false;
		return true;
	}

	void add_box(const GeoBox &box)
	{
		if (box.left > box.right) {
			add_plain_box({box.left, box.top, 180, box.bottom});
			add_plain_box({-180, box.top, box.right, box.bottom});
		} else {
			add_plain_box(box);
		}
	}

	/* At the finest level where a box covers at most 9 cells a side. */
	void add_plain_box(const GeoBox &box)
	{
		if (box.bottom > box.top)
			return;
		int level = kGeoBits;
		while (level > 0 && ((box.right - box.left) / 360 * std::ldexp(1.0, level) > 8 ||
							 (box.top - box.bottom) / 180 * std::ldexp(1.0, level) > 8))
			level--;
		const int shift = kGeoBits - level;
		const uint32_t first = keys_.size();
		const uint32_t right = cell_of(box.right, 180, level), top = cell_of(box.top, 90, level);
		for (uint32_t y = cell_of(box.bottom, 90, level); y <= top; y++)
			for (uint32_t x = cell_of(box.left, 180, level); x <= right; x++) {
				LookupKey *key = add(LookupKey::kRange);
				key->key.integer = interleave(x << shift, y << shift);
				key->high.integer = key->key.integer + (INT64_C(1) << (2 * shift)) - 1;
			}
		merge_neighbours(first);
	}

	/* Cells that follow each other on the curve become one range. */
	void merge_neighbours(uint32_t first)
	{
		LookupKey *at = keys_.begin() + first, *end = keys_.end();
		std::sort(at, end, [](const LookupKey &a, const LookupKey &b) { return a.key.integer < b.key.integer; });
		for (LookupKey *next = at + 1; next < end; next++) {
			if (next->key.integer == at->high.integer + 1)
				at->high.integer = next->high.integer;
			else
				*++at = *next;
		}
		keys_.resize(static_cast<uint32_t>(at + 1 - keys_.begin()));
	}

	bool add_text(const Test &test, Lookup *lookup)
	{
		if (!is_of_tokens(test.kind) || !(*test.tokens->options == *index_.text))
			return false;
		lookup->exact &= test.kind != TestKind::kPhrase;
		lookup->exact &= test.tokens->options->joins_texts || test.kind == TestKind::kAnyToken || test.tokens->size < 2;
		lookup->needs_all = test.kind != TestKind::kAnyToken && test.tokens->size > 0;
		for (uint32_t i = 0; i < test.tokens->size; i++) {
			const std::string_view token = test.tokens->tokens[i];
			add(LookupKey::kEqual)->key.bytes = token_key(*index_.text, token, arena_);
			lookup->exact &= token.size() <= kMaxKeyBytes;
		}
		return true;
	}

	const FieldIndex &index_;
	PayloadPath path_; /* of the index, below the nested conditions around */
	Arena arena_;
	ArenaVector<LookupKey> keys_;
	bool wants_all_spellings_ = false, wants_one_spelling_ = false; /* of some UUID */
};

struct TokenKeys {
	const TextOptions &options;
	Arena arena;
	ArenaVector<IndexKey> *keys;
	std::span<std::string_view> seen; /* some earlier tokens, by their hashes; may be empty */
};

/* Stops with the first that shares its key with longer ones. */
bool add_token_key(void *context, std::string_view token)
{
	auto *into = static_cast<TokenKeys *>(context);
	into->keys->push_back({token_key(into->options, token, into->arena), 0, 0});
	return token.size() > kMaxKeyBytes;
}

/* Of a word cut into prefixes this gets the longest; the keys of all are views into
 * one copy. */
bool add_token(void *context, std::string_view token)
{
	auto *into = static_cast<TokenKeys *>(context);
	std::string_view unused;
	std::string_view &seen =
		into->seen.empty() ? unused : into->seen[std::hash<std::string_view>()(token) % into->seen.size()];
	if (!token.empty() && seen == token)
		return false;
	char *copy = into->arena.allocate<char>(token.size());
	memcpy(copy, token.data(), token.size());
	const std::string_view kept(copy, token.size());
	seen = kept;
	if (into->options.tokenizer == Tokenizer::kPrefix)
		visit_prefixes(into->options, kept, {add_token_key, into});
	else
		add_token_key(into, kept);
	return false;
}

} /* namespace */

std::string_view string_key(std::string_view text, Arena arena)
{
	if (text.size() <= kMaxKeyBytes)
		return text;
	char *key = arena.allocate<char>(kCutKeyBytes + 1 + sizeof(uint64_t));
	const uint64_t hash = hash_of(text);
	memcpy(key, text.data(), kCutKeyBytes);
	key[kCutKeyBytes] = kCutMark;
	memcpy(key + kCutKeyBytes + 1, &hash, sizeof(hash));
	return {key, kCutKeyBytes + 1 + sizeof(hash)};
}

bool is_cut_key(std::string_view key) noexcept
{
	return key.size() == kCutKeyBytes + 1 + sizeof(uint64_t) && key[kCutKeyBytes] == kCutMark;
}

bool may_hold_substring(std::string_view key, std::string_view part) noexcept
{
	return is_cut_key(key) || contains_bytes(key, part);
}

bool is_outdated_key(std::string_view key) noexcept
{
	return key < kVersionMark;
}

void add_uuid_keys(const Uuid &uuid, std::string_view text, Arena arena, ArenaVector<IndexKey> *keys)
{
	keys->push_back({marked_key(bytes_of(uuid), arena), 0, 0});
	if (!is_usual_spelling(text))
		keys->push_back({kUnusualSpelling, 0, 0});
}

/* No spelling is as short as the marked bytes. */
std::string_view uuid_of_key(std::string_view key) noexcept
{
	if (key.size() == kVersionMark.size() + sizeof(Uuid))
		key.remove_prefix(kVersionMark.size());
	return key.size() == sizeof(Uuid) ? key : std::string_view();
}

bool is_mark_of_spelling(std::string_view key) noexcept
{
	return key == kUnusualSpelling;
}

int64_t datetime_key(std::string_view text) noexcept
{
	Instant time = {};
	read_instant(text, &time);
	return time_key(time);
}

int64_t integer_key(JsonNumber number) noexcept
{
	if (number.is_integer)
		return tagged_key(number.integer, kTagInteger);
	const double below = std::floor(number.value);
	return tagged_key(saturate(below), below == number.value ? kTagWholeFloat : kTagFraction);
}

KeyOwner owner_of_key(int64_t key, int64_t *integer) noexcept
{
	if (key < -4 * kOwnKeys || key >= 4 * kOwnKeys || (key & 3) == kTagWholeFloat)
		return KeyOwner::kSeveral;
	*integer = key >> 2;
	return (key & 3) == kTagInteger ? KeyOwner::kInteger : KeyOwner::kFractions;
}

bool is_in_whole_range(const LookupKey &range, int64_t key) noexcept
{
	int64_t ignored;
	return owner_of_key(key, &ignored) != KeyOwner::kFractions &&
		   (range.integers.empty() || std::binary_search(range.integers.begin(), range.integers.end(), key >> 2));
}

const LookupKey kOutdatedTimesLookup = {
	LookupKey::kRange, {{}, -kFarthestTime, 0}, {{}, kFarthestTime, 0}, true, true, false};
const LookupKey kTokenlessLookup = {LookupKey::kEqual, {"\xff\x02\xff\x02", 0, 0}, {}, true, true, false};

bool KeyRank::surely_follows(double start, bool descending) const noexcept
{
	const double ahead = descending ? start - value : value - start;
	return kind != kUnknown && (kind == kOneValue ? ahead >= 0 : ahead > kSlack);
}

KeyRank rank_of_key(const FieldIndex &index, const IndexKey &key) noexcept
{
	const auto of_integer = [](int64_t integer) {
		const auto value = static_cast<double>(integer);
		return KeyRank{is_exact(value) ? KeyRank::kOneValue : KeyRank::kCloseValues, value};
	};
	if (index.type == FieldType::kFloat) {
		const bool is_shared = index.nested.size > 0 && key.number >= kGreatestOrdinaryFloat;
		return {is_shared ? KeyRank::kUnknown : KeyRank::kOneValue, key.number};
	}
	if (index.type == FieldType::kDatetime)
		return key.integer <= kFarthestTime ? KeyRank{} : of_integer((key.integer - kKeyOf1970) >> 1);
	if (key.integer <= tagged_key(INT64_MIN, kTagInteger) || key.integer >= tagged_key(INT64_MAX, kTagLast))
		return {KeyRank::kUnknown, key.integer < 0 ? -HUGE_VAL : HUGE_VAL};
	int64_t ignored;
	return owner_of_key(key.integer, &ignored) == KeyOwner::kFractions ? KeyRank{}
																	   : of_integer(untagged_key(key.integer));
}

IndexKey first_key_from(const FieldIndex &index, double start, bool descending) noexcept
{
	if (index.type == FieldType::kFloat)
		return {{}, 0, index.nested.size > 0 ? std::min(start, kGreatestOrdinaryFloat) : start};
	const int64_t key = descending ? high_key(start, true) : low_key(start, true);
	if (index.type == FieldType::kInteger)
		return {{}, key, 0};
	return {{}, time_key({std::clamp(untagged_key(key), -kFarthestTime, kFarthestTime), 0}) + descending, 0};
}

int64_t geo_key(GeoPoint point) noexcept
{
	return interleave(cell_of(point.lon, 180, kGeoBits), cell_of(point.lat, 90, kGeoBits));
}

void add_tokens(const TextOptions &options, std::string_view text, Arena arena, ArenaVector<IndexKey> *keys)
{
	/* A key takes about 170 bytes on its way into GIN, so a long text leaves out most repetitions. */
	constexpr size_t kLongText = 16 << 10, kBytesPerPlace = 32;
	TokenKeys into = {options, arena, keys, {}};
	if (text.size() > kLongText) {
		into.seen = {arena.allocate<std::string_view>(text.size() / kBytesPerPlace), text.size() / kBytesPerPlace};
		std::ranges::fill(into.seen, std::string_view());
	}
	visit_tokens(options, text, TextSide::kDocumentWords, {add_token, &into});
}

/* A payload without tokens gets a key that no token has, so that one without keys is known to be old. */
void mark_token_keys(const TextOptions &options, Arena arena, ArenaVector<IndexKey> *keys)
{
	if (has_first_version_tokens(options))
		return;
	for (IndexKey &key : *keys)
		key.bytes = marked_key(key.bytes, arena);
	if (keys->empty())
		keys->push_back(kTokenlessLookup.key);
}

Lookup plan_lookup(const FieldIndex &index, const Condition &condition, Arena arena)
{
	return LookupPlanner(index, arena).plan(condition);
}

} /* namespace vecext::filter */
