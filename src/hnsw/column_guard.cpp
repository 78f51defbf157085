/*
 * column_guard.cpp: see column_guard.h.
 */
#include "hnsw/column_guard.h"

#include "hnsw/access_method.h"

extern "C" {
#include "utils/inval.h"
#include "utils/lsyscache.h"
}

namespace vecext::hnsw {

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

/* Plans depend on the option `normalized`, but PostgreSQL ties them only to tables. */
void invalidate_plans_of_index(Oid id)
{
	if (get_rel_relkind(id) != RELKIND_INDEX)
		return;
	Relation index = RelationIdGetRelation(id);
	if (index == nullptr)
		return;
	if (index->rd_indam->ambuild == hnsw_build)
		CacheInvalidateRelcacheByRelid(index->rd_index->indrelid);
	RelationClose(index);
}

} /* namespace vecext::hnsw */
