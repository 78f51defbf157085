/*
 * founding.h: keeps a first peer that has lost its storage from serving an empty cluster beside the real one.
 * Such a peer gets its usual command line, so only the other peers can tell it from a true founder.
 *
 * Refusals are JoinRefused.
 */
#pragma once

#include "consensus/context.h"

namespace vecext::consensus {

/* Before the founding. Refuses if one of Options::peers is in a cluster. Silence proves nothing, so it
 * waits until those that ask to join make a majority with this peer. */
void await_fellow_founders(Context &context);

/* The last step before the identity is written. Refuses if a cluster has called this address. */
void claim_address(const Context &context);

/* While the peer runs. Refuses if it is still alone at the address that it has claimed, and another
 * cluster calls one of its own peers there. */
void yield_to_rival(const Context &context);

/* At a later start. Repeats that refusal, unless the peer has moved. */
void check_has_not_yielded(const Context &context);

/* With --reinit, the operator has decided which cluster this storage belongs to. */
void forget_claim(const Context &context);

} /* namespace vecext::consensus */
