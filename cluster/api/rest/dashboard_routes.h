/*
 * dashboard_routes.h: the pages at /dashboard, from the binary or from service.static_content_dir.
 *
 * As in Qdrant, they need no key. The requests that a page makes do.
 */
#pragma once

#include "api/rest/route.h"
#include "config/settings.h"

namespace vecext::api::rest {

/* None if static content is turned off. Logs which pages are served, and why a folder is not. */
std::vector<Route> dashboard_routes(const config::Settings &settings);

} /* namespace vecext::api::rest */
