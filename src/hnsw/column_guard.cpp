/*
 * column_guard.cpp: see column_guard.h.
 */
#include "hnsw/column_guard.h"

#include "hnsw/access_method.h"

extern "C" {
#include "catalog/objectaccess.h"
}

namespace vecext::hnsw {

namespace {

object_access_hook_type previous_hook;

/* The catalog rows of a new relation are not visible yet, but its relcache entry exists. */
void check_new_relation(Oid id)
{
	Relation relation = RelationIdGetRelation(id);
	if (relation == nullptr)
		return;
	if (relation->rd_rel->relkind == RELKIND_INDEX &&
		GetIndexAmRoutineByAmId(relation->rd_rel->relam, false)->ambuild == hnsw_build)
		column_dims(relation);
	RelationClose(relation);
}

void on_object_access(ObjectAccessType access, Oid catalog, Oid id, int column, void *argument)
{
	if (previous_hook != nullptr)
		previous_hook(access, catalog, id, column, argument);
	if (access == OAT_POST_CREATE && catalog == RelationRelationId && column == 0)
		check_new_relation(id);
}

} /* namespace */

void define_column_guard()
{
	previous_hook = object_access_hook;
	object_access_hook = on_object_access;
}

} /* namespace vecext::hnsw */
