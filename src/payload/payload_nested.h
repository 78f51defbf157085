/*
 * payload_nested.h: lets several indexes answer one `nested` condition together.
 *
 * PostgreSQL gives a clause to one index only. So the condition q becomes
 *
 *   payload_recheck(payload, q) AND payload_lookup(payload, q, 'o[].a', -1) AND ...
 *
 * with a lookup for each indexed field. Where two or more indexes are nested ones and the table is not small, their
 * lookups are ANDed slot by slot (vecext/filter/field_index.h), and the slots are ORed.
 *
 * payload_recheck() is ~@ without an index. payload_lookup() is always true, and only gives
 * the planner an index condition. The result stays the same because each row that passes q
 * is found by all lookups of some slot.
 *
 * Each lookup has a copy of the query, and the planner tries each with every index. So only small
 * conditions in statements with few of them are spread, over a few fields.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::payload {

/* What stands for `payload ~@ query`, where the payload is a column of a table of the
 * statement. Null unless the query is a nested condition with two or more indexed fields, within
 * those limits. `function` is any function of the extension. */
Node *spread_over_indexes(PlannerInfo *root, Node *payload, Node *query, Oid function);

} /* namespace vecext::payload */
