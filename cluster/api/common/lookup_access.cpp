/*
 * lookup_access.cpp: see lookup_access.h.
 */
#include "api/common/lookup_access.h"

namespace vecext::api {

namespace {

/* Of a query or a prefetch. */
template <class Level> void require_lookups_of(const auth::Access &access, const Level &level, auth::Need need)
{
	if (level.lookup_from)
		access.require(need, level.lookup_from->collection);
	for (const model::Prefetch &prefetch : level.prefetch)
		require_lookups_of(access, prefetch, need);
}

} /* namespace */

void require_lookups(const auth::Access &access, const model::QueryRequest &request, auth::Need need)
{
	require_lookups_of(access, request, need);
}

void require_lookups(const auth::Access &access, const model::QueryGroupsRequest &request)
{
	require_lookups(access, request.query);
	if (request.with_lookup)
		access.require(auth::Need::kRead, request.with_lookup->collection);
}

} /* namespace vecext::api */
