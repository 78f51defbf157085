/*
 * state_codec.h: a ClusterState as etcd's keys with JSON values. README.md lists the keys.
 *
 * Both functions are pure, and parse or print only what changes.
 */
#pragma once

#include "consensus/entries.h"

namespace vecext::consensus {

inline const std::string kClusterKey = "/v1/cluster";

/* The proposers' own keys, each followed by a peer id. They are no part of the state. */
inline const std::string kLastPrefix = "/v1/last/", kWaitingPrefix = "/v1/waiting/";

/* The writes that turn `from` into `to`. Revisions do not count as a difference. Throws model::Error
 * if `to` contradicts itself, or if the name of a vector or a field is not UTF-8. All other names
 * may hold any bytes. */
Entries difference(const model::ClusterState &from, const model::ClusterState &to);

/* `state` after `changes`, which are those of one or more whole transactions. Untouched collections
 * and metadata values are shared with `state`. Unknown keys and members are ignored. Throws
 * model::Error, naming the key, for a damaged value or another format. */
model::ClusterState with_changes(model::ClusterState state, const Entries &changes, model::Revision revision);

} /* namespace vecext::consensus */
