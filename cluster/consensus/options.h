/*
 * options.h: what consensus needs to start, and the error of a refused join.
 */
#pragma once

#include <chrono>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "model/cluster_state.h"

namespace vecext::consensus {

class JoinRefused;

struct Options {
	std::string directory; /* STORAGE/consensus */
	model::PeerId peer_id = 0;
	std::string uri;       /* "": the last one; in a join, the address that the bootstrap peer sees */
	std::string bootstrap; /* "" or equal to `uri`: the first peer, or a restart */
	uint16_t p2p_port = 0; /* completes the URI of a peer that joins without one */
	std::string user;      /* runs etcd when we are root; "": postgres, else nobody */
	std::string etcd_bin;  /* "": looked for */
	std::string version;   /* of vecextd */
	bool is_listener = false;
	std::string zone{};
	bool reinit = false; /* leave the old membership behind, and keep the data (reinit.h) */
	std::chrono::milliseconds tick{100};
	std::chrono::seconds bootstrap_timeout{15}; /* for the bootstrap peer to come up and accept us */
	std::vector<std::string> peers{};           /* URIs that a founder asks first; they may include `uri` */
	std::chrono::seconds longest_absence{60};   /* of a voter, if another peer can take its seat */
	/* Called from another thread if this peer must not serve although it has started (founding.h). */
	std::function<void(const JoinRefused &)> on_refusal = [](const JoinRefused &) {};
};

/* Waits for PostgreSQL and returns the local catalog: the cluster id stored there ("" if none),
 * the collections with their shards on this peer, the aliases, the quota and next_collection. */
using LocalCatalog = std::function<model::ClusterState()>;

/* This peer may not join, and trying again cannot help. */
class JoinRefused : public std::runtime_error {
public:
	static constexpr int kExitStatus = 101; /* of the program */

	using std::runtime_error::runtime_error;
};

} /* namespace vecext::consensus */
