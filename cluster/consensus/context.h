/*
 * context.h: the parts of a store that the start, joins and the leader's duties work with.
 * Whoever starts a part also stops it before the context is destroyed.
 */
#pragma once

#include "consensus/etcd_server.h"
#include "consensus/monitor.h"
#include "consensus/own_seat.h"
#include "consensus/proposer.h"
#include "consensus/publisher.h"
#include "consensus/seats.h"
#include "consensus/voter_link.h"

namespace vecext::consensus {

struct Context {
	Context(Options given, peer::Network &peers) : options(std::move(given)), network(peers) {}

	/* This peer's entry in the address book; empty if it has none. */
	peer::Address own_address() const
	{
		for (const peer::Address &address : network.addresses())
			if (address.peer == options.peer_id)
				return address;
		return {};
	}

	/* From the book, which knows of joins and removals that a saved state has missed. */
	PeerSet known_peers() const
	{
		PeerSet peers;
		for (const peer::Address &address : network.addresses())
			if (!address.removed)
				peers.insert(address.peer);
		return peers;
	}

	PeerSet likely_voters(const model::ClusterState &state) const
	{
		PeerSet voters = known_peers();
		std::erase_if(voters, [&](model::PeerId peer) { return seat_of(state, peer) != model::Seat::kVoter; });
		return voters;
	}

	/* Also if another storage has since taken this peer's place. */
	bool was_removed() const { return network.was_removed() || own_address().member > member || was_superseded(); }

	/* Whether a copy of this storage has announced itself after us. */
	bool was_superseded() const
	{
		const std::lock_guard lock(announcing_);
		const peer::Address own = own_address();
		return own.member == announced_.member && !own.removed && own != announced_;
	}

	/* Throws as Network::learn() does. */
	void announce(const peer::Address &own)
	{
		const std::lock_guard lock(announcing_);
		announced_ = own;
		network.learn({own});
	}

	const Options options;
	peer::Network &network;
	std::atomic<uint64_t> member{0};        /* the number in our identity */
	std::atomic<bool> started_apart{false}; /* without the newest state, although other peers had a leader */
	Waits waits;
	const Directory directory{options.directory, process::unprivileged_user(options.user, "etcd")};
	EtcdServer server{options, directory};
	VoterLink voter_link{*this};
	EtcdClient etcd{directory.path(), waits, voter_link};
	SavedState saved{directory};
	Publisher publisher{network, saved};
	Mirror mirror{etcd, waits, std::bind_front(&Publisher::take, &publisher)};
	Proposer proposer{options.peer_id, etcd, mirror, waits};
	Monitor monitor{etcd, mirror, network, waits};
	OwnSeat seat{*this};

private:
	mutable std::mutex announcing_;
	peer::Address announced_;
};

} /* namespace vecext::consensus */
