/*
 * handler.cpp: tells PostgreSQL what the access method inverted can do.
 */
#include "inverted/access_method.h"

#include "inverted/pages/language.h"
#include "inverted/pages/options.h"
#include "inverted/search/scan.h"
#include "pages/opclass_guard.h"
#include "pages/validate.h"

namespace vecext::inverted {

const pages::IndexMethod kMethod = {"inverted",  inverted_build,     merge_in_background,
									sample_rows, list_placed_blocks, is_placed_page};

namespace {

/* The one property that PostgreSQL does not derive from the flags below. */
bool inverted_property(Oid, int column, IndexAMProperty property, const char *, bool *result, bool *)
{
	if (property != AMPROP_DISTANCE_ORDERABLE || column == 0)
		return false;
	*result = true;
	return true;
}

bool inverted_validate(Oid opclass)
{
	return pages::validate_opclass(opclass, kMethod, kExamplesStrategy, kOptionsProc, kOverlapStrategy);
}

} /* namespace */

void check_new_relation(Oid id)
{
	Relation relation = RelationIdGetRelation(id);
	if (relation == nullptr)
		return;
	const char kind = relation->rd_rel->relkind;
	const Oid method = relation->rd_rel->relam;
	if ((kind == RELKIND_INDEX || kind == RELKIND_PARTITIONED_INDEX) && method >= FirstNormalObjectId &&
		GetIndexAmRoutineByAmId(method, false)->ambuild == inverted_build) {
		expand_language(relation);
		if (kind == RELKIND_PARTITIONED_INDEX)
			check_element_type(relation);
	}
	RelationClose(relation);
}

} /* namespace vecext::inverted */

VECEXT_FUNCTION(invertedhandler)
{
	using namespace vecext::inverted;
	IndexAmRoutine *routine = makeNode(IndexAmRoutine); /* all that is not set is off */

	routine->amsupport = routine->amoptsprocnum = kOptionsProc;
	routine->amcanorderbyop = true;
	routine->amoptionalkey = true;
	routine->amusemaintenanceworkmem = true; /* VACUUM merges pending rows */
	routine->amparallelvacuumoptions = VACUUM_OPTION_PARALLEL_BULKDEL | VACUUM_OPTION_PARALLEL_CLEANUP;

	routine->ambuild = inverted_build;
	routine->ambuildempty = inverted_build_empty;
	routine->ambuildphasename = inverted_build_phase_name;
	routine->aminsert = inverted_insert;
	routine->ambulkdelete = inverted_bulk_delete;
	routine->amvacuumcleanup = inverted_vacuum_cleanup;
	routine->amoptions = inverted_parse_options;
	routine->amproperty = inverted_property;
	routine->amvalidate = inverted_validate;
	routine->amadjustmembers = vecext::pages::require_sound_members;
	set_scan_callbacks(routine);
	PG_RETURN_POINTER(routine);
}
