/*
 * health_check.h: vecextd --health-check, for containers.
 */
#pragma once

#include "config/settings.h"

namespace vecext {

/* Asks the node with these settings for /readyz. Throws std::exception unless it is ready within a few seconds. */
void check_health(const config::Settings &settings);

} /* namespace vecext */
