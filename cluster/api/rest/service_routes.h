/*
 * service_routes.h: routes about the server itself, and those of features that this
 * version lacks.
 */
#pragma once

#include "api/rest/service.h"

namespace vecext::api::rest {

std::vector<Route> service_routes(std::shared_ptr<const Service> service);

/* /metrics alone, for metrics_port. */
std::vector<Route> metrics_routes(std::shared_ptr<const Service> service);

std::vector<Route> quota_routes(std::shared_ptr<const Service> service);          /* /quotas */
std::vector<Route> issue_routes(std::shared_ptr<const Service> service);          /* /issues */
std::vector<Route> cluster_routes(const std::shared_ptr<const Service> &service); /* /cluster */
std::vector<Route> lock_routes(const std::shared_ptr<const Service> &service);    /* /locks */

/* /profiler/slow_requests, and the plans of a query. */
std::vector<Route> profiler_routes(const std::shared_ptr<const Service> &service);

/* The health and the recall of indexes. */
std::vector<Route> inspect_routes(const std::shared_ptr<const Service> &service);

/* Changes of shards, shard keys, reads of one shard, and /cluster/rebalance. */
std::vector<Route> shard_routes(const std::shared_ptr<const Service> &service);

/* Partial snapshots and debugging: each answers that it is not supported. */
std::vector<Route> unsupported_routes();

/* With recovery_mode set: collections can be listed, configured and deleted, and show their shards and
 * snapshots. All else about them fails with the text. */
void restrict_to_recovery(std::vector<Route> &routes, const std::string &text);

} /* namespace vecext::api::rest */
