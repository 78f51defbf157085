/*
 * roll_call.h: before a returning peer announces itself, it asks who runs at the addresses it knows.
 *
 * Two processes on copies of one storage would vote as one member and split its shards between
 * them. The caller has no cluster id yet, so it never gets an answer from itself.
 */
#pragma once

#include "consensus/context.h"

namespace vecext::consensus {

/* Returns the highest boot count that any peer knows for `own`. Throws JoinRefused if this peer
 * is already running, or if another peer answers at `own.uri`. Silence is no error. */
uint64_t call_the_roll(Context &context, const std::string &cluster, const peer::Address &own);

/* Before this peer founds a successor of `saved`. Throws JoinRefused if that would split a cluster
 * that can go on, or if a running peer knows more. */
void check_succession(Context &context, const model::ClusterState &saved, const peer::Address &own);

/* One of the URIs at which a member of any cluster answers. */
std::optional<std::string> find_member(Context &context, const std::set<std::string> &uris);

/* Registers the method. */
void serve_roll_calls(Context &context);

} /* namespace vecext::consensus */
