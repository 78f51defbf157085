/*
 * typed_tests.cpp: what a field's type changes in its conditions. They get the meaning
 * that they have in Qdrant where the field has an index of this type. A test that such
 * an index does not answer stays one of the payload, as it does there.
 */
#include <algorithm>

#include "core/filter/tests.h"

namespace vecext::filter {

namespace {

bool apply_integer(const SchemaField &field, const Test *test)
{
	if (test->kind == TestKind::kNumberRange)
		return field.range;
	if (!field.lookup)
		return false;
	return test->kind == TestKind::kEqualsInteger || test->kind == TestKind::kAnyInteger ||
		   test->kind == TestKind::kExceptInteger;
}

/* The bytes of each, sorted; null if one is no UUID. */
const std::string_view *read_uuids(const std::string_view *texts, uint32_t count, Arena arena)
{
	auto *uuids = arena.allocate<Uuid>(count);
	auto *views = arena.allocate<std::string_view>(count);
	for (uint32_t i = 0; i < count; i++) {
		if (!read_uuid(texts[i], uuids[i].data()))
			return nullptr;
		views[i] = bytes_of(uuids[i]);
	}
	std::sort(views, views + count);
	return views;
}

bool apply_uuid(Arena arena, Test *test)
{
	if (test->kind == TestKind::kEqualsText) {
		const std::string_view *uuid = read_uuids(&test->text, 1, arena);
		if (uuid)
			test->text = *uuid;
		return uuid != nullptr;
	}
	if (test->kind != TestKind::kAnyText && test->kind != TestKind::kExceptText)
		return false;
	if (test->count == 0)
		return true;
	const std::string_view *uuids = read_uuids(test->texts, test->count, arena);
	if (uuids)
		test->texts = uuids;
	return uuids != nullptr;
}

/* False also where the test means the same either way. */
bool apply(const SchemaField &field, Arena arena, Test *test)
{
	switch (field.type) {
	case FieldType::kKeyword:
		return test->kind == TestKind::kExceptText;
	case FieldType::kInteger:
		return apply_integer(field, test);
	case FieldType::kFloat:
		return test->kind == TestKind::kNumberRange;
	case FieldType::kDatetime:
		return test->kind == TestKind::kDatetimeRange;
	case FieldType::kUuid:
		return apply_uuid(arena, test);
	default:
		return false;
	}
}

} /* namespace */

void apply_field_type(const SchemaField &field, Arena arena, Test *test)
{
	if (apply(field, arena, test))
		test->indexed_as = field.type;
}

void apply_to_whole_field(Condition *condition)
{
	if (condition->kind == ConditionKind::kFieldEmpty)
		condition->kind = ConditionKind::kPathEmpty;
	else if (condition->kind == ConditionKind::kFieldNull)
		condition->kind = ConditionKind::kHoldsNull;
}

void apply_to_some_object(const SchemaField &field, Arena arena, Condition *condition)
{
	const bool of_all_values = condition->kind == ConditionKind::kPathEmpty ||
							   condition->kind == ConditionKind::kHoldsNull ||
							   (condition->kind == ConditionKind::kField && condition->joins_texts);
	if (field.nested.size == 0 || !of_all_values)
		return;
	auto *inner = new (arena.allocate<Condition>(1)) Condition(*condition);
	inner->path = steps_behind(field.path, field.nested);
	*condition = {};
	condition->kind = ConditionKind::kNested;
	condition->path = field.nested;
	condition->children = inner;
	condition->n_children = 1;
	condition->source = inner->source;
}

} /* namespace vecext::filter */
