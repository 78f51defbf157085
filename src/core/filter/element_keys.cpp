/*
 * element_keys.cpp: see element_keys.h.
 */
#include "core/filter/element_keys.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace vecext::filter {

namespace {

static_assert(kElementSlots == 8, "The keys of stored indexes depend on it.");

constexpr int64_t kFirstSlotInteger = INT64_C(15) << 59;

std::string_view bytes_in_slot(std::string_view key, uint32_t slot, Arena arena)
{
	const char mark[] = {'\xff', '\x03', static_cast<char>(slot)};
	const size_t size = sizeof(mark) + key.size();
	char *marked = arena.allocate<char>(size);
	std::copy(key.begin(), key.end(), std::copy(std::begin(mark), std::end(mark), marked));
	return {marked, size};
}

int64_t integer_in_slot(int64_t key, uint32_t slot)
{
	constexpr int64_t kHalfSlot = INT64_C(1) << 55;
	return kFirstSlotInteger + (2 * int64_t{slot} + 1) * kHalfSlot + std::clamp(key, -kHalfSlot, kHalfSlot - 1);
}

double float_in_slot(double key, uint32_t slot)
{
	constexpr uint64_t kSign = UINT64_C(1) << 63;
	const uint64_t bits = key == 0 ? 0 : std::bit_cast<uint64_t>(key);
	const uint64_t ordered = bits & kSign ? ~bits : bits | kSign;
	return std::bit_cast<double>(std::bit_cast<uint64_t>(2 * kGreatestOrdinaryFloat) | uint64_t{slot} << 48 |
								 ordered >> 16);
}

} /* namespace */

IndexKey key_in_slot(FieldType type, const IndexKey &key, uint32_t slot, Arena arena)
{
	switch (type) {
	case FieldType::kKeyword:
	case FieldType::kUuid:
	case FieldType::kText:
		return {bytes_in_slot(key.bytes, slot, arena), 0, 0};
	case FieldType::kFloat:
		return {{}, 0, float_in_slot(key.number, slot)};
	case FieldType::kDatetime:
		return {{}, integer_in_slot((key.integer - kKeyOf1970) >> 4, slot), 0};
	default:
		return {{}, integer_in_slot(key.integer, slot), 0};
	}
}

bool is_slot_key(const FieldIndex &index, const IndexKey &key) noexcept
{
	return index.nested.size > 0 && (key.bytes.starts_with("\xff\x03") || key.integer >= kFirstSlotInteger ||
									 key.number > kGreatestOrdinaryFloat);
}

void keep_below_slots(ArenaVector<IndexKey> *keys) noexcept
{
	for (IndexKey &key : *keys)
		key.number = std::min(key.number, kGreatestOrdinaryFloat);
}

void move_lookup_to_slot(FieldType type, uint32_t slot, Arena arena, std::span<LookupKey> keys)
{
	for (LookupKey &key : keys) {
		if (key.kind == LookupKey::kWholeRange)
			key.kind = LookupKey::kRange;
		key.key = key_in_slot(type, key.key, slot, arena);
		if (key.kind == LookupKey::kRange)
			key.high = key_in_slot(type, key.high, slot, arena);
		key.low_belongs = key.high_belongs = true;
		key.exact = false;
	}
}

void end_below_slots(LookupKey *range)
{
	if (range->key.number >= kGreatestOrdinaryFloat) {
		range->key.number = kGreatestOrdinaryFloat;
		range->low_belongs = true;
		range->exact = false;
	}
	if (range->high.number >= kGreatestOrdinaryFloat) {
		range->exact &= range->high.number == HUGE_VAL && range->high_belongs;
		range->high.number = kGreatestOrdinaryFloat;
		range->high_belongs = true;
	}
}

} /* namespace vecext::filter */
