/*
 * column_guard.cpp: the trigger that keeps a subscription from overwriting the local columns of a search replica.
 *
 * A subscription matches columns by name, so a new column of the source can meet a local one. The trigger's arguments
 * name the columns that may change. Naming the others in its definition would keep users from dropping them.
 */
#include "pg/compat.h"

extern "C" {
#include "commands/trigger.h"
#include "utils/datum.h"
}

#include <algorithm>
#include <span>
#include <string_view>

#include "pg/error.h"

namespace vecext::guards {

namespace {

/* An untouched value has the same pointer into TOAST, so it is not read. */
bool differs(const TupleTableSlot *before, const TupleTableSlot *after, int place, Form_pg_attribute column)
{
	if (before->tts_isnull[place] || after->tts_isnull[place])
		return before->tts_isnull[place] != after->tts_isnull[place];
	const Datum a = before->tts_values[place], b = after->tts_values[place];
	return !datumIsEqual(a, b, column->attbyval, column->attlen) &&
		   !datum_image_eq(a, b, column->attbyval, column->attlen);
}

} /* namespace */

VECEXT_FUNCTION(vecext_guard_columns)
{
	const auto *call = reinterpret_cast<const TriggerData *>(fcinfo->context);
	if (!CALLED_AS_TRIGGER(fcinfo) || !TRIGGER_FIRED_BEFORE(call->tg_event) || !TRIGGER_FIRED_FOR_ROW(call->tg_event) ||
		!TRIGGER_FIRED_BY_UPDATE(call->tg_event))
		ereport(ERROR, (errcode(ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED),
						errmsg("vecext_guard_columns() must be a BEFORE UPDATE trigger for each row")));
	const std::span writable(call->tg_trigger->tgargs, call->tg_trigger->tgnargs);
	TupleDesc descriptor = RelationGetDescr(call->tg_relation);
	slot_getallattrs(call->tg_trigslot);
	slot_getallattrs(call->tg_newslot);
	for (int place = 0; place < descriptor->natts; place++) {
		Form_pg_attribute column = TupleDescAttr(descriptor, place);
		const std::string_view name = NameStr(column->attname);
		if (!column->attisdropped && column->attgenerated == '\0' &&
			std::ranges::find(writable, name) == writable.end() &&
			differs(call->tg_trigslot, call->tg_newslot, place, column))
			ereport(ERROR, (errcode(ERRCODE_DUPLICATE_COLUMN),
							errmsg("the source would overwrite the local column \"%s\" of table \"%s\"", name.data(),
								   RelationGetRelationName(call->tg_relation))));
	}
	return PointerGetDatum(call->tg_newtuple);
}

} /* namespace vecext::guards */
