/*
 * nested_index.cpp: see nested_index.h.
 */
#include "api/common/nested_index.h"

#include <algorithm>

#include "vecext/filter/path.h"

namespace vecext::api {

namespace {

bool is_key_step(const filter::PathStep &step)
{
	return step.kind == filter::PathStep::kKey;
}

bool lies_in_elements(const filter::PayloadPath &field, const filter::PayloadPath &array)
{
	return field.size > array.size && filter::PayloadPath{field.steps, array.size} == array &&
		   is_key_step(field.steps[array.size]);
}

} /* namespace */

std::string nested_array_path(std::string_view given)
{
	return std::string(given) + (given.ends_with("[]") ? "" : "[]");
}

std::optional<std::string> nested_index_problem(std::string_view field, std::string_view array)
{
	MallocArena memory;
	const auto outer = filter::parse_path(array, memory.arena()), inner = filter::parse_path(field, memory.arena());
	const std::string shown(array);
	if (!outer.is_ok() || !std::all_of(outer.value().begin(), outer.value().end() - 1, is_key_step))
		return "nested `" + shown + "` must point to a single array level, like `offers` or `offers[]`";
	if (!inner.is_ok() || !lies_in_elements(inner.value(), outer.value()))
		return "field `" + std::string(field) + "` must be inside the elements of nested `" + shown + "`, like `" +
			   shown + ".price`";
	return std::nullopt;
}

} /* namespace vecext::api */
