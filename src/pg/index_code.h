/*
 * index_code.h: the code that an index's expressions and predicate run, apart from plain compiled functions.
 * Such code can look up names while it runs, and can fail in a parallel worker.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "utils/rel.h"
}

namespace vecext::pg {

struct IndexCode {
	List *functions; /* their OIDs */
	bool checks_domain;

	bool is_empty() const { return functions == NIL && !checks_domain; }
};

/* It runs none of that code. */
IndexCode user_code_of(Relation index);

} /* namespace vecext::pg */
