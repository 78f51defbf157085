/*
 * key_match.cpp: which keys of an index a lookup asks for. See field_index.h.
 */
#include "vecext/filter/field_index.h"

namespace vecext::filter {

namespace {

KeyMatch match_or_end(bool matches)
{
	return matches ? KeyMatch::kMatch : KeyMatch::kBeyond;
}

template <class T> KeyMatch match_number(const LookupKey &lookup, T low, T high, T key)
{
	if (lookup.kind == LookupKey::kEqual)
		return match_or_end(key == low);
	if (key > high || (key == high && !lookup.high_belongs))
		return KeyMatch::kBeyond;
	return key == low && !lookup.low_belongs ? KeyMatch::kSkip : KeyMatch::kMatch;
}

/* Among the keys of all elements, or of one slot. No string begins like the key of a slot. */
KeyMatch match_substring(const LookupKey &lookup, std::string_view key)
{
	if (!key.starts_with(lookup.key.bytes))
		return KeyMatch::kBeyond;
	key.remove_prefix(lookup.key.bytes.size());
	if (key.starts_with('\xff'))
		return KeyMatch::kBeyond;
	return may_hold_substring(key, lookup.high.bytes) ? KeyMatch::kMatch : KeyMatch::kSkip;
}

KeyMatch match_bytes(const LookupKey &lookup, std::string_view key)
{
	switch (lookup.kind) {
	case LookupKey::kOutdated:
		return match_or_end(is_outdated_key(key));
	case LookupKey::kSubstring:
		return match_substring(lookup, key);
	case LookupKey::kPrefix:
		return match_or_end(key.starts_with(lookup.key.bytes));
	default:
		return match_or_end(key == lookup.key.bytes);
	}
}

} /* namespace */

KeyMatch match_key(FieldType type, const LookupKey &lookup, const IndexKey &key) noexcept
{
	if (has_byte_keys(type))
		return match_bytes(lookup, key.bytes);
	if (type == FieldType::kFloat)
		return match_number(lookup, lookup.key.number, lookup.high.number, key.number);
	const KeyMatch match = match_number(lookup, lookup.key.integer, lookup.high.integer, key.integer);
	if (match == KeyMatch::kMatch && lookup.kind == LookupKey::kWholeRange && !is_in_whole_range(lookup, key.integer))
		return KeyMatch::kSkip;
	return match;
}

} /* namespace vecext::filter */
