/*
 * state_keys.h: what the two halves of the codec, state_encode.cpp and state_decode.cpp, agree on.
 */
#pragma once

#include <cstdint>
#include <string>

namespace vecext::consensus {

inline constexpr uint64_t kStateFormat = 1;
inline constexpr uint32_t kUnstatedLevel = 4; /* of a cluster whose key names none */

inline const std::string kNextKey = "/v1/next";
inline const std::string kQuotaKey = "/v1/quota", kWriteLockKey = "/v1/write_lock";
inline const std::string kRebalanceKey = "/v1/rebalance", kRebalanceMovesKey = "/v1/rebalance/moves";
inline const std::string kPeersPrefix = "/v1/peers/";
inline const std::string kNamesPrefix = "/v1/names/";
inline const std::string kCollectionsPrefix = "/v1/collections/";
inline const std::string kShardsPrefix = "/v1/shards/";
inline const std::string kMetadataPrefix = "/v1/metadata/";

} /* namespace vecext::consensus */
