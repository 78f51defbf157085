/*
 * context.h: the parts of a store that the start, joins and the leader's duties work with.
 * Whoever starts a part also stops it before the context is destroyed.
 */
#pragma once

#include "consensus/etcd_server.h"
#include "consensus/monitor.h"
#include "consensus/proposer.h"
#include "consensus/publisher.h"

namespace vecext::consensus {

struct Context {
	Context(Options given, peer::Network &peers) : options(std::move(given)), network(peers) {}

	const Options options;
	peer::Network &network;
	Waits waits;
	const Directory directory{options.directory, process::unprivileged_user(options.user, "etcd")};
	EtcdServer server{options, directory};
	const EtcdClient etcd{directory.path(), waits};
	SavedState saved{directory};
	Publisher publisher{network, saved};
	Mirror mirror{etcd, waits, std::bind_front(&Publisher::take, &publisher)};
	Proposer proposer{options.peer_id, etcd, mirror, waits};
	Monitor monitor{etcd, network, waits};
};

} /* namespace vecext::consensus */
