/*
 * payload_groups.cpp: payload_fills_group(payload, path, groups, group_size), which
 * ends a search in groups as soon as these are full: of rows in the order of a search,
 * those that take a place in a group (vecext/filter/group_slots.h).
 *
 * The groups are the call's memory: they live as long as one execution of the
 * statement, for each place in it where the function stands. Path and numbers are
 * those of the first row.
 */
#include "pg/compat.h"

extern "C" {
#include "utils/builtins.h"
#include "utils/jsonb.h"
}

#include "payload/jsonb_view.h"
#include "pg/arena.h"
#include "pg/error.h"
#include "vecext/filter/group_slots.h"
#include "vecext/filter/path.h"

using namespace vecext;

namespace {

struct FillState {
	filter::GroupSlots slots;
	filter::PayloadPath path;
};

uint32 read_count(int32 count, const char *name)
{
	if (count < 1)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("%s must be at least 1", name)));
	return static_cast<uint32>(count);
}

/* Of a copy, since the steps of a path point into its text. */
filter::PayloadPath read_group_path(const text *path, Arena arena)
{
	const size_t length = VARSIZE_ANY_EXHDR(path);
	char *copy = arena.allocate<char>(length + 1);
	memcpy(copy, VARDATA_ANY(path), length);
	return pg::value_or_raise(filter::parse_path({copy, length}, arena));
}

FillState *first_group_state(FunctionCallInfo fcinfo)
{
	const Arena arena = pg::context_arena(fcinfo->flinfo->fn_mcxt);
	FillState *state = arena.allocate<FillState>(1);
	state->path = read_group_path(PG_GETARG_TEXT_PP(1), arena);
	state->slots.init(read_count(PG_GETARG_INT32(2), "groups"), read_count(PG_GETARG_INT32(3), "group_size"), arena);
	fcinfo->flinfo->fn_extra = state;
	return state;
}

} /* namespace */

VECEXT_FUNCTION(vecext_payload_fills_group)
{
	auto *state = static_cast<FillState *>(fcinfo->flinfo->fn_extra);
	if (state == nullptr)
		state = first_group_state(fcinfo);
	const Jsonb *payload = payload::detoasted_payload(PG_GETARG_DATUM(0));
	const bool fills = state->slots.take(state->path, payload::JsonbView(payload));
	PG_FREE_IF_COPY(const_cast<Jsonb *>(payload), 0);
	PG_RETURN_BOOL(fills);
}
