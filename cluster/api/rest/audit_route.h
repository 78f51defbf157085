/*
 * audit_route.h: POST /audit/logs.
 */
#pragma once

#include "api/rest/route.h"
#include "audit/peers.h"

namespace vecext::api::rest {

/* `network` is null on a single node. */
Route audit_route(const config::AuditSettings &settings, const std::shared_ptr<peer::Network> &network);

} /* namespace vecext::api::rest */
