/*
 * monitor.cpp: see monitor.h.
 */
#include "consensus/monitor.h"

#include <spdlog/spdlog.h>

#include <future>

#include "consensus.pb.h"
#include "consensus/seats.h"

namespace vecext::consensus {

namespace {

constexpr char kProbeMethod[] = "Peers/Probe";
constexpr std::chrono::seconds kStatusTime{2};

std::optional<model::PeerId> peer_of_member(const std::vector<Member> &members, uint64_t id)
{
	for (const Member &member : members)
		if (member.id == id)
			return parse_member(member.name).peer;
	return std::nullopt;
}

} /* namespace */

Monitor::Monitor(const EtcdClient &etcd, const Mirror &mirror, peer::Network &network, const Waits &waits)
	: etcd_(etcd), network_(network), waits_(waits)
{
	network.serve(kProbeMethod, peer::Pool::kQuick, [this, &mirror](std::string_view, const peer::Caller &caller) {
		message::ProbeResponse response;
		response.set_follows(view().leader.has_value() && mirror.failure().empty());
		if (const StatePtr state = mirror.state(); seat_of(*state, caller.peer) != model::Seat::kVoter)
			response.set_you_are_unseated_at(state->revision);
		return response.SerializeAsString();
	});
}

RaftView Monitor::refresh()
{
	const std::lock_guard refreshing(refreshing_);
	RaftView next = view();
	try {
		const bool was_remote = etcd_.is_remote();
		const EtcdStatus status = etcd_.status(from_now(kStatusTime));
		if (!next.leader || status.leader != next.etcd.leader)
			next.leader = peer_of_member(etcd_.members(from_now(kStatusTime)), status.leader);
		next = {status, next.leader, true};
		if (was_remote || etcd_.is_remote()) /* a member can be elected while its peer takes or leaves its seat */
			next.etcd.member = next.leader == network_.options().peer_id ? status.leader : 0;
	} catch (const rpc::Failure &) {
		next.etcd.leader = 0;
		next.leader.reset();
		next.answers = false;
	}
	const std::lock_guard lock(mutex_);
	if (next.leader && next.leader != view_.leader)
		spdlog::info("peer {} leads the cluster in term {}", next.leader.value_or(0), next.etcd.term);
	view_ = next;
	return next;
}

RaftView Monitor::view() const
{
	const std::lock_guard lock(mutex_);
	return view_;
}

/* A thread for each peer: a call that must connect first is sent only while somebody waits for it. */
Probe Monitor::probe(const PeerSet &peers, Clock::duration time) const
{
	Probe result{{network_.options().peer_id}};
	std::map<model::PeerId, std::future<std::string>> calls;
	for (const model::PeerId peer : peers)
		if (!result.running.contains(peer))
			calls[peer] = std::async(std::launch::async, [this, peer, time] {
				return network_.call(peer, kProbeMethod, "", waits_.deadline(from_now(time)));
			});
	for (auto &[peer, call] : calls) {
		try {
			message::ProbeResponse response;
			if (response.ParseFromString(call.get()) && response.follows())
				result.following.insert(peer);
			result.running.insert(peer);
			result.unseated_at = std::max(result.unseated_at, response.you_are_unseated_at());
		} catch (const model::Error &error) {
			spdlog::trace("peer {} does not answer a probe: {}", peer, error.what());
		}
	}
	return result;
}

} /* namespace vecext::consensus */
