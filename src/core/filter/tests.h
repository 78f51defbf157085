/*
 * tests.h: compiles the tests of a field condition: match, range and geo_*.
 */
#pragma once

#include "core/filter/source.h"
#include "vecext/filter/filter.h"

namespace vecext::filter {

/* `text` is the field's full-text index, or null. */
Status compile_match(const Place &place, const TextOptions *text, Arena arena, Test *test);
/* `field` is the field's type, or null. The bounds get that type. */
Status compile_range(const Place &place, const SchemaField *field, Arena arena, Test *test);
Status compile_geo_box(const Place &place, Arena arena, Test *test);
Status compile_geo_circle(const Place &place, Arena arena, Test *test);
Status compile_geo_polygon(const Place &place, Arena arena, Test *test);

/* values_count: bounds that are integers and not negative. */
Status compile_count(const Place &place, Arena arena, const Range<int64_t> **range);

/* Makes a compiled test one of the indexed values, if an index of the field answers it. */
void apply_field_type(const SchemaField &field, Arena arena, Test *test);

/* The same for is_empty and is_null, which an index of any type answers. */
void apply_to_whole_field(Condition *condition);

/* Then, for a nested field outside of nested conditions: what was about all its values together
 * becomes a condition on some object. */
void apply_to_some_object(const SchemaField &field, Arena arena, Condition *condition);

} /* namespace vecext::filter */
