/*
 * cluster.h: the settings of a peer: the section `cluster`, the keys of `storage` that are about
 * replicas, and the two addresses.
 *
 * The flags --uri and --bootstrap ask for a cluster by themselves. Their variables do not,
 * because a client in the same environment may use QDRANT_URI for the REST address.
 */
#pragma once

#include "config/layers.h"
#include "config/load.h"

namespace vecext::config {

/* Fills loaded.settings.cluster, after the service's settings. Of the section `cluster`, a single
 * node reads only `enabled`. Throws ConfigError. */
void read_cluster(Layers &layers, const Flags &flags, const char *const *environment, Loaded &loaded);

} /* namespace vecext::config */
