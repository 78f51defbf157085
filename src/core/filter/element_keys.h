/*
 * element_keys.h: the keys of slots in a nested index (field_index.h).
 *
 * They lie above all other keys, slot by slot, and keep their order within a slot:
 *   bytes     ff 03, the slot, the ordinary key
 *   integers  from 15 * 2^59 on, 2^56 for each slot
 *   floats    from 2^1001 on, 2^48 doubles for each slot; ordinary keys end at 2^1000
 * A number loses bits there, so a lookup in a slot is never exact.
 */
#pragma once

#include "vecext/filter/field_index.h"

namespace vecext::filter {

inline constexpr double kGreatestOrdinaryFloat = 0x1p1000;

/* Makes the keys of a lookup ask for the elements of one slot. */
void move_lookup_to_slot(FieldType type, uint32_t slot, Arena arena, std::span<LookupKey> keys);

/* Keeps a range of floats over all elements from running into the slots. */
void end_below_slots(LookupKey *range);

} /* namespace vecext::filter */
