/*
 * levels.h: the levels of the peer protocol, which let two versions run in one cluster.
 *
 * A version speaks a range of levels. The cluster has one level, and refuses peers that lack it.
 * That level rises when a feature first needs it. Until then, an upgraded peer can go back.
 * peer/README.md says how to add a level.
 */
#pragma once

#include <cstdint>
#include <string>

namespace vecext::model {

struct ClusterState;

inline constexpr uint32_t kLowestLevel = 4, kHighestLevel = 7;

inline constexpr uint32_t kLevelWriteLock = 5;
inline constexpr uint32_t kLevelReinit = 5; /* replicas outlive the membership of their peer */
inline constexpr uint32_t kLevelTokenizerVersion = 6;
inline constexpr uint32_t kLevelGrowth = 6; /* peers without a vote, and more than 256 shards in a collection */
inline constexpr uint32_t kLevelMerge = 6;  /* replicate_points into an active key */
inline constexpr uint32_t kLevelLists = 7;  /* VectorParams::has_lists; a peer also needs the extension for it */
inline constexpr uint32_t kLevelRows = 7; /* version 2 of vecext/row_format.h; it leaves the cluster's level as it is */
inline constexpr uint32_t kLevelWebsearch = 7; /* TextQuery::websearch, and version 3 of the tokenizer */

/* Raises the cluster's level. Throws kBadRequest, naming `feature`, while a peer is older. */
void require_level(ClusterState *state, uint32_t level, const std::string &feature);

/* Whether require_level() would succeed. */
bool all_peers_speak(const ClusterState &state, uint32_t level);

} /* namespace vecext::model */
