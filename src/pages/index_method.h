/*
 * index_method.h: what the shared code needs to know about an access method.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "access/amapi.h"
}

namespace vecext::pages {

struct IndexMethod {
	const char *name;       /* follows "an" in messages */
	ambuild_function build; /* identifies its indexes, whatever the catalog calls the method */
	/* One transaction of the worker, which holds kWorkerLock. True when there is more to do. */
	bool (*merge_in_background)(Relation index);
};

inline bool is_index_of(Relation relation, const IndexMethod &method)
{
	return relation->rd_rel->relkind == RELKIND_INDEX && relation->rd_indam != nullptr &&
		   relation->rd_indam->ambuild == method.build;
}

} /* namespace vecext::pages */
