/*
 * nested.cpp: the paths of nested fields, and the parts of nested conditions (filter.h).
 */
#include <algorithm>

#include "vecext/filter/filter.h"

namespace vecext::filter {

namespace {

bool tests_field(const Condition &condition, const PayloadPath &field)
{
	if (condition.kind == ConditionKind::kNested)
		return is_below(field, condition.path) && tests_field(*condition.children, steps_behind(field, condition.path));
	return condition.path == field || std::any_of(condition.children, condition.children + condition.n_children,
												  [&](const Condition &child) { return tests_field(child, field); });
}

/* Leaves out what must hold of other fields. */
const Condition *demands_on(const Condition &condition, const PayloadPath &field, Arena arena)
{
	if (condition.kind != ConditionKind::kAll)
		return &condition;
	ArenaVector<Condition> kept;
	kept.init(arena, 1);
	for (uint32_t i = 0; i < condition.n_children; i++)
		if (tests_field(condition.children[i], field))
			kept.push_back(*demands_on(condition.children[i], field, arena));
	auto *all = new (arena.allocate<Condition>(1)) Condition(condition);
	all->children = kept.begin();
	all->n_children = kept.size();
	return all;
}

} /* namespace */

Result<PayloadPath> read_nested_path(std::string_view nested, const PayloadPath &field, Arena arena)
{
	const Result<PayloadPath> parsed = parse_path(nested, arena);
	if (!parsed.is_ok())
		return parsed;
	const PayloadPath path = each_element(parsed.value(), arena);
	if (std::any_of(path.begin(), path.end() - 1, [](const PathStep &step) { return step.kind == PathStep::kEach; }))
		return Status::error(ErrorKind::kInvalidParameter, "The path of nested leads through no other array.");
	if (!is_below(field, path))
		return Status::error(ErrorKind::kInvalidParameter,
							 "The field lies inside the elements of nested, as o[].p does for o.");
	return path;
}

const Condition *part_of_nested(const Condition &nested, const PayloadPath &field, std::optional<uint32_t> slot,
								Arena arena)
{
	if (nested.kind != ConditionKind::kNested || !is_below(field, nested.path))
		return &nested;
	auto *part = new (arena.allocate<Condition>(1)) Condition(nested);
	part->children = demands_on(*nested.children, steps_behind(field, nested.path), arena);
	part->slot = slot;
	part->source = {};
	return part;
}

} /* namespace vecext::filter */
