/*
 * facet.h: how often each value of a field occurs in payloads.
 *
 * Fields are of type keyword, integer, bool or uuid; their values are those of
 * field_value.h. A payload counts once for each distinct value of its array. Counts
 * live in the arena, strings as copies.
 */
#pragma once

#include "vecext/filter/field_index.h"

namespace vecext::filter {

struct FacetValue {
	std::string_view bytes; /* keyword; uuid: 16 bytes */
	int64_t integer;        /* integer; bool: 0 or 1 */
	uint64_t count;
	uint64_t last_payload; /* the last one counted, so that it counts once */
};

/* False for a type that has no facets. */
bool has_facets(FieldType type) noexcept;

class FacetCounts {
public:
	void init(FieldType type, Arena arena);

	template <class View> void add(const PayloadPath &path, const View &payload)
	{
		payload_++;
		any_indexed_value(type_, path, payload, [this](const FieldValue &value) {
			count(at(type_ == FieldType::kUuid ? bytes_of(value.uuid) : value.text, value.integer));
			return false;
		});
	}

	/* A value counted elsewhere. */
	void add(const FacetValue &value) { at(value.bytes, value.integer)->count += value.count; }

	const FacetValue *begin() const { return values_.begin(); }
	const FacetValue *end() const { return values_.end(); }
	uint32_t size() const { return values_.size(); }
	FieldType type() const { return type_; }

	/* The most frequent values, among equally frequent ones the lesser first. */
	ArenaVector<FacetValue> top(uint32_t limit, Arena arena) const;

private:
	void count(FacetValue *value) const
	{
		value->count += value->last_payload != payload_;
		value->last_payload = payload_;
	}

	FacetValue *at(std::string_view bytes, int64_t integer);
	uint32_t *slot_of(std::string_view bytes, int64_t integer);
	void grow();

	FieldType type_;
	Arena arena_;
	uint64_t payload_;
	ArenaVector<FacetValue> values_;
	ArenaVector<uint32_t> slots_; /* 1 + a value's place, or 0; a power of two */
};

} /* namespace vecext::filter */
