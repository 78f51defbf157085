/*
 * deployments.h: tells whether two foreign servers reach the same node or cluster.
 *
 * Addresses cannot tell, because each peer has its own. The number that a deployment reports is not enough either,
 * because a cluster that was cloned from volumes has the number of its original. So the two must also have a running
 * PostgreSQL in common. A server before 0.5.0 reports neither, and counts as a deployment of its own.
 *
 * The functions raise the failures of their requests. Each verdict is kept until the transaction ends.
 */
#pragma once

#include "foreign/options.h"

namespace vecext::foreign {

/* By one request. 0 for a server before 0.5.0, and if the key cannot see the collection. */
uint64 deployment_of(const RemoteTable &table);

/* Both name the collection with that identity (aliases.h). */
bool is_same_deployment(const RemoteTable &a, const RemoteTable &b, uint64 identity);

/* For transaction.h. */
void forget_deployments();

} /* namespace vecext::foreign */
