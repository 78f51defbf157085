/*
 * startup.h: the ways into a cluster: founding it, joining it, returning to it, and --reinit.
 * README.md describes them. A process that is killed at any point can be started again.
 */
#pragma once

#include "consensus/context.h"

namespace vecext::consensus {

/* Starts etcd and the mirror, unless the peer was removed, and returns once the publisher has a
 * state that fits the local catalog. Throws as EtcdStore::start() does. */
void enter_cluster(Context &context, const LocalCatalog &local);

} /* namespace vecext::consensus */
