/*
 * collection_routes.h: routes of collections, aliases and indexes.
 */
#pragma once

#include <memory>
#include <vector>

#include "api/rest/route.h"
#include "dispatch/dispatcher.h"

namespace vecext::api::rest {

std::vector<Route> collection_routes(std::shared_ptr<dispatch::Dispatcher> dispatcher);

} /* namespace vecext::api::rest */
