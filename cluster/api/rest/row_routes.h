/*
 * row_routes.h: the routes by which vecext_fdw describes, reads and writes a collection (vecext/row_format.h).
 */
#pragma once

#include "api/rest/route.h"
#include "dispatch/dispatcher.h"

namespace vecext::api::rest {

std::vector<Route> row_routes(const std::shared_ptr<dispatch::Dispatcher> &dispatcher);

} /* namespace vecext::api::rest */
