/*
 * priority.h: whose rows count when a recovery meets a shard that has replicas on other peers.
 */
#pragma once

#include <cstdint>
#include <string_view>

namespace vecext::snapshot {

enum class Priority : uint8_t {
	kNoSync,   /* as kSnapshot, since active replicas never differ */
	kSnapshot, /* the snapshot's */
	kReplica,  /* those of another peer's active replica, if there is one */
};
inline constexpr std::string_view kPriorityNames[] = {"no_sync", "snapshot", "replica"};

} /* namespace vecext::snapshot */
