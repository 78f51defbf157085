/*
 * snapshot_routes.h: snapshots of collections, of shards and of the whole storage.
 */
#pragma once

#include "api/rest/route.h"

namespace vecext::snapshot {
class Snapshots;
}

namespace vecext::api::rest {

std::vector<Route> snapshot_routes(const std::shared_ptr<snapshot::Snapshots> &snapshots);

} /* namespace vecext::api::rest */
