/*
 * lookup_access.h: a query may name other collections, which the caller must be
 * allowed to read as well.
 */
#pragma once

#include "audit/visit.h"
#include "auth/access.h"
#include "model/query.h"

namespace vecext::api {

/* Throw model::Error (kForbidden). The visit may be null. It records each collection that is allowed. */
void require_lookups(const auth::Access &access, audit::Visit *visit, const model::QueryRequest &request,
					 auth::Need need = auth::Need::kRead);
void require_lookups(const auth::Access &access, audit::Visit *visit, const model::QueryGroupsRequest &request);

} /* namespace vecext::api */
