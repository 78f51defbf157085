/*
 * validate.h: checks the catalog entries of an operator class, for amvalidate().
 */
#pragma once

#include "pages/index_method.h"

namespace vecext::pages {

/* A sound family has an ordering operator with strategy 1 that returns float8, and support
 * function 1 from internal to internal. It may have more ordering operators, up to
 * `last_strategy`. It may also have the function `options_proc` and the search operator `search_strategy`,
 * unless these are 0. Faults are reported as INFO, as PostgreSQL's own access methods do. */
bool validate_opclass(Oid opclass, const IndexMethod &method, int last_strategy, int options_proc = 0,
					  int search_strategy = 0);

} /* namespace vecext::pages */
