/*
 * messages.h: what the replicas of a shard say to each other, and what a Machine asks its driver to do.
 */
#pragma once

#include <chrono>

#include "model/cluster_state.h"
#include "shard/replica/storage.h"

namespace vecext::replica {

using model::PeerId;
using Time = std::chrono::steady_clock::time_point;

struct Request {
	enum Kind : uint8_t {
		/* From the leader of `epoch` to an Acceptor. Each also asks for the promise of that epoch. */
		kPromise,
		kAppend, /* without changes, it only confirms the leader */
		kRepair,
		kFetch, /* asks for a patch that brings the leader up to this replica */
		/* From any replica to a Machine. Their replies are empty. */
		kRecover,  /* asks the leader to repair the caller, or to look at its standing again */
		kTakeOver, /* asks a follower to replace the leader of `epoch` */
		kCount,    /* asks the driver for Reply::points; version 0.4.0 refuses it */
	};

	Kind kind = kPromise;
	Epoch epoch = 0;
	Position previous{};           /* kAppend: the position before the changes */
	std::vector<Change> changes{}; /* kAppend */
	uint64_t acknowledged = 0;     /* kAppend */
	Patch patch{};                 /* kRepair */
	uint64_t token = 0;            /* kRepair: from the replica's last reply */
	History history{};             /* kFetch: the leader's */
	model::Stamp table = 0;        /* of the replica that it is meant for */

	bool is_for_acceptor() const { return kind <= kFetch; }
};

/* Whether a replica that has all rows may serve. */
enum class Standing : uint8_t { kReady, kIndexing, kListening };

/* A request that does not fit is ignored. The status shows why: a higher epoch, a gap, or another history. */
struct Reply {
	Status status{};
	uint64_t token = 0;
	Patch patch{};                        /* kFetch; it has a body only if it completes */
	std::string over_quota{};             /* the error for updates that add data, if any; the driver sets it */
	Standing standing = Standing::kReady; /* likewise */
	std::optional<uint64_t> points{};     /* kCount; only of a replica that is in the set */
};

/* Why a call has no reply. The request may have been carried out. */
struct Failure {
	enum Kind : uint8_t {
		kRefused, /* the connection was refused or broke */
		kSilent,  /* the peer has answered nothing for the replica timeout */
		kBusy,    /* it waits for a lock, its table or its PostgreSQL */
		kBroken,  /* its storage is full or failed */
		kTooFar,  /* not sent: one patch cannot make it whole */
		kUnsent,  /* not sent, for a reason on this peer */
	};

	Kind kind = kRefused;
	std::string text{};

	bool is_unreachable() const { return kind == kRefused || kind == kSilent; }
};

/* The driver ends every call with Machine::answered() or failed(). `peer` may be its own. */
struct Call {
	PeerId peer = 0;
	uint64_t id = 0;
	Request request{};
	std::optional<Status> patch_for{}; /* Acceptor::add_patch() must make the request's patch first */
	bool must_complete = false;        /* of that patch */
};

/* A compare-and-swap of the shard's placement. The driver ends it with Machine::proposed(). If its
 * outcome is unknown then, it may still be committed, but not after any other change. */
struct Proposal {
	model::ShardPlacement from, to;
	std::string reason{};
};

struct Actions {
	std::vector<Call> calls{};
	std::optional<Proposal> proposal{};
};

} /* namespace vecext::replica */
