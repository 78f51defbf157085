/*
 * monitor.h: what this peer knows of Raft and of who is running.
 */
#pragma once

#include "consensus/mirror.h"
#include "consensus/peer_changes.h"
#include "peer/network.h"

namespace vecext::consensus {

struct RaftView {
	EtcdStatus etcd{}; /* the last answer, but without a leader while etcd is silent */
	std::optional<model::PeerId> leader{};
	bool answers = false;
	std::chrono::system_clock::time_point last_answer = std::chrono::system_clock::now();
};

struct Probe {
	PeerSet running{};
	PeerSet following{};             /* the other peers whose etcd knows a leader and whose mirror works */
	model::Revision unseated_at = 0; /* the newest revision at which one of them knows that this peer has no vote */
};

class Monitor {
public:
	/* Registers the method that probe() calls. */
	Monitor(const EtcdClient &etcd, const Mirror &mirror, peer::Network &network, const Waits &waits);

	RaftView refresh(); /* asks etcd; does not throw */
	RaftView view() const;

	/* Asks all `peers` at once. This peer counts as running. */
	Probe probe(const PeerSet &peers, Clock::duration time) const;

private:
	const EtcdClient &etcd_;
	peer::Network &network_;
	const Waits &waits_;

	std::mutex refreshing_;
	mutable std::mutex mutex_;
	RaftView view_;
};

} /* namespace vecext::consensus */
