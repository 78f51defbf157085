/*
 * methods.h: the calls of each service. Handlers decode, check that other collections
 * which the request names may be read, call the dispatcher, and encode.
 */
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "api/grpc/method.h"
#include "config/version.h"
#include "dispatch/dispatcher.h"

namespace vecext::snapshot {
class Snapshots;
}

namespace vecext::api::grpc {

/* qdrant.Collections */
std::vector<Method> collection_methods(std::shared_ptr<dispatch::Dispatcher> dispatcher);

/* qdrant.Points */
std::vector<Method> point_methods(std::shared_ptr<dispatch::Dispatcher> dispatcher);

/* qdrant.Snapshots */
std::vector<Method> snapshot_methods(const std::shared_ptr<snapshot::Snapshots> &snapshots);

/* qdrant.Qdrant and grpc.health.v1.Health */
std::vector<Method> service_methods(const std::string &version = config::kApiVersion);

/* With recovery_mode set: collections can be listed, configured and deleted, and show their shards and
 * snapshots. All else about them fails with the text. */
void restrict_to_recovery(std::vector<Method> &methods, const std::string &text);

} /* namespace vecext::api::grpc */
