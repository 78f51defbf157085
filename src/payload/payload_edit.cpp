/*
 * payload_edit.cpp: SQL functions that change payloads and select from them, with
 * Qdrant's rules: payload_set, payload_delete, payload_include, payload_exclude.
 *
 * Paths are parsed once per row; they are short. All memory is the function call's.
 */
#include <cmath>

#include "pg/compat.h"

extern "C" {
#include "catalog/pg_type.h"
#include "utils/array.h"
#include "utils/builtins.h"
}

#include "payload/jsonb_view.h"
#include "payload/payload_tree.h"
#include "pg/arena.h"
#include "pg/error.h"
#include "vecext/filter/path.h"

using namespace vecext;
using filter::PathStep;
using filter::PayloadPath;
using payload::PayloadNode;

namespace {

PayloadPath parse(const text *path)
{
	return pg::value_or_raise(
		filter::parse_path({VARDATA_ANY(path), VARSIZE_ANY_EXHDR(path)}, pg::context_arena(CurrentMemoryContext)));
}

struct Paths {
	PayloadPath *paths;
	int size;
};

/* Of a text[] without nulls. */
Paths parse_array(ArrayType *array)
{
	Datum *elements;
	bool *nulls;
	Paths result = {};
	deconstruct_array(array, TEXTOID, -1, false, TYPALIGN_INT, &elements, &nulls, &result.size);
	result.paths = static_cast<PayloadPath *>(palloc(sizeof(PayloadPath) * static_cast<Size>(result.size + 1)));
	for (int i = 0; i < result.size; i++) {
		if (nulls[i])
			ereport(ERROR, (errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED), errmsg("a path of a payload must not be null")));
		result.paths[i] = parse(DatumGetTextPP(elements[i]));
	}
	return result;
}

PayloadPath rest_of(const PayloadPath &path)
{
	return {path.steps + 1, path.size - 1};
}

/* ---- payload_set ---- */

/* Both have their members in the order of a jsonb, and so has the result. */
void merge(PayloadNode *object, const PayloadNode &patch)
{
	PayloadNode merged = payload::empty_node(PayloadNode::kObject);
	const payload::PayloadMember *old = object->members, *end = old + object->size;
	for (int i = 0; i < patch.size; i++) {
		CHECK_FOR_INTERRUPTS();
		const payload::PayloadMember &member = patch.members[i];
		for (; old < end && payload::comes_before(old->key, member.key); old++)
			payload::append_member(&merged, *old);
		if (old < end && old->key == member.key)
			old++;
		if (!payload::is_null(member.value))
			payload::append_member(&merged, member);
	}
	for (; old < end; old++)
		payload::append_member(&merged, *old);
	*object = merged;
}

void become(PayloadNode *node, PayloadNode::Kind kind)
{
	if (node->kind != kind)
		*node = payload::empty_node(kind);
}

void set_at(PayloadNode *node, const PayloadPath &path, const PayloadNode &patch)
{
	check_stack_depth();
	CHECK_FOR_INTERRUPTS();
	if (path.size == 0) {
		become(node, PayloadNode::kObject);
		merge(node, patch);
		return;
	}
	const PathStep &step = path.steps[0];
	if (step.kind == PathStep::kKey) {
		become(node, PayloadNode::kObject);
		set_at(payload::ensure_member(node, step.key), rest_of(path), patch);
		return;
	}
	become(node, PayloadNode::kArray);
	for (int i = 0; i < node->size; i++)
		if (step.kind == PathStep::kEach || step.index == static_cast<uint32>(i))
			set_at(&node->items[i], rest_of(path), patch);
}

/* ---- payload_delete ---- */

void delete_in_array(PayloadNode *array, const PayloadPath &path);

void delete_at(PayloadNode *node, const PayloadPath &path)
{
	check_stack_depth();
	CHECK_FOR_INTERRUPTS();
	const PathStep &step = path.steps[0];
	if (node->kind == PayloadNode::kArray && step.kind != PathStep::kKey) {
		delete_in_array(node, path);
		return;
	}
	if (node->kind != PayloadNode::kObject || step.kind != PathStep::kKey)
		return;
	PayloadNode *member = payload::find_member(node, step.key);
	if (path.size == 1)
		payload::remove_member(node, step.key);
	else if (member)
		delete_at(member, rest_of(path));
}

/* `a[]` empties the array; a single element stays. */
void delete_in_array(PayloadNode *array, const PayloadPath &path)
{
	const PathStep &step = path.steps[0];
	if (path.size == 1) {
		if (step.kind == PathStep::kEach)
			array->size = 0;
		return;
	}
	for (int i = 0; i < array->size; i++)
		if (step.kind == PathStep::kEach || step.index == static_cast<uint32>(i))
			delete_at(&array->items[i], rest_of(path));
}

/* ---- payload_include, payload_exclude ---- */

/* Where a walk over a payload stands: keys, and `[]` for elements of arrays. */
struct Place {
	PathStep steps[filter::kMaxPathSteps + 1];
	uint32 size = 0;
};

bool same_step(const PathStep &a, const PathStep &b)
{
	return a.kind == b.kind && a.index == b.index && a.key == b.key;
}

/* Whether one of the two is the beginning of the other. */
bool is_compatible(const PayloadPath &path, const Place &place)
{
	const uint32 shared = path.size < place.size ? path.size : place.size;
	for (uint32 i = 0; i < shared; i++)
		if (!same_step(path.steps[i], place.steps[i]))
			return false;
	return true;
}

bool includes(const Paths &paths, const Place &place)
{
	for (int i = 0; i < paths.size; i++)
		if (is_compatible(paths.paths[i], place))
			return true;
	return false;
}

bool excludes(const Paths &paths, const Place &place)
{
	for (int i = 0; i < paths.size; i++)
		if (paths.paths[i].size <= place.size && is_compatible(paths.paths[i], place))
			return true;
	return false;
}

struct Selection {
	Paths paths;
	bool exclude;

	bool keeps(const Place &place) const { return exclude ? !excludes(paths, place) : includes(paths, place); }
};

/* Deeper than any path, all or nothing of a node has been decided. */
PayloadNode select(const PayloadNode &node, const Selection &selection, Place *place)
{
	check_stack_depth();
	if (node.kind == PayloadNode::kScalar || place->size > filter::kMaxPathSteps)
		return node;
	PayloadNode kept = payload::empty_node(node.kind);
	PathStep *step = &place->steps[place->size++];
	for (int i = 0; i < node.size; i++) {
		CHECK_FOR_INTERRUPTS();
		if (node.kind == PayloadNode::kArray) {
			*step = {PathStep::kEach, 0, {}};
			if (selection.keeps(*place))
				payload::append_item(&kept, select(node.items[i], selection, place));
			continue;
		}
		*step = {PathStep::kKey, 0, node.members[i].key};
		if (selection.keeps(*place))
			payload::append_member(&kept, {node.members[i].key, select(node.members[i].value, selection, place)});
	}
	place->size--;
	return kept;
}

Datum selected(const Jsonb *payload, ArrayType *paths, bool exclude)
{
	Place place;
	const Selection selection = {parse_array(paths), exclude};
	return JsonbPGetDatum(payload::to_jsonb(select(payload::to_tree(payload), selection, &place)));
}

} /* namespace */

/* payload_set(payload, patch, path): strict but for path. */
VECEXT_FUNCTION(vecext_payload_set)
{
	if (PG_ARGISNULL(0) || PG_ARGISNULL(1))
		PG_RETURN_NULL();
	const PayloadNode patch = payload::to_tree(PG_GETARG_JSONB_P(1));
	if (patch.kind != PayloadNode::kObject)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("a payload must be an object")));
	PayloadNode payload = payload::to_tree(PG_GETARG_JSONB_P(0));
	set_at(&payload, PG_ARGISNULL(2) ? PayloadPath() : parse(PG_GETARG_TEXT_PP(2)), patch);
	PG_RETURN_JSONB_P(payload::to_jsonb(payload));
}

VECEXT_FUNCTION(vecext_payload_delete)
{
	PayloadNode payload = payload::to_tree(PG_GETARG_JSONB_P(0));
	const Paths paths = parse_array(PG_GETARG_ARRAYTYPE_P(1));
	for (int i = 0; i < paths.size; i++)
		delete_at(&payload, paths.paths[i]);
	PG_RETURN_JSONB_P(payload::to_jsonb(payload));
}

VECEXT_FUNCTION(vecext_payload_include)
{
	return selected(payload::detoasted_payload(PG_GETARG_DATUM(0)), PG_GETARG_ARRAYTYPE_P(1), false);
}

VECEXT_FUNCTION(vecext_payload_exclude)
{
	return selected(payload::detoasted_payload(PG_GETARG_DATUM(0)), PG_GETARG_ARRAYTYPE_P(1), true);
}
