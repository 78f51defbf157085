/*
 * lookup_access.cpp: see lookup_access.h.
 */
#include "api/common/lookup_access.h"

namespace vecext::api {

namespace {

void require_lookup(const auth::Access &access, audit::Visit *visit, auth::Need need, std::string_view collection)
{
	access.require(need, collection);
	if (visit)
		visit->allow(collection);
}

/* Of a query or a prefetch. */
template <class Level>
void require_lookups_of(const auth::Access &access, audit::Visit *visit, const Level &level, auth::Need need)
{
	if (level.lookup_from)
		require_lookup(access, visit, need, level.lookup_from->collection);
	for (const model::Prefetch &prefetch : level.prefetch)
		require_lookups_of(access, visit, prefetch, need);
}

} /* namespace */

void require_lookups(const auth::Access &access, audit::Visit *visit, const model::QueryRequest &request,
					 auth::Need need)
{
	require_lookups_of(access, visit, request, need);
}

void require_lookups(const auth::Access &access, audit::Visit *visit, const model::QueryGroupsRequest &request)
{
	require_lookups(access, visit, request.query);
	if (request.with_lookup)
		require_lookup(access, visit, auth::Need::kRead, request.with_lookup->collection);
}

} /* namespace vecext::api */
