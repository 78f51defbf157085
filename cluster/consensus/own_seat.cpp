/*
 * own_seat.cpp: see own_seat.h.
 */
#include "consensus/own_seat.h"

#include <spdlog/spdlog.h>

#include "consensus/context.h"

namespace vecext::consensus {

using model::Seat;

namespace {

constexpr char kUnseatedFile[] = "unseated";
constexpr std::chrono::seconds kSeatQuestionPause{3}, kSeatQuestionTime{1};

} /* namespace */

bool OwnSeat::resume_unseated()
{
	context_.etcd.set_remote(context_.directory.has(kUnseatedFile));
	return context_.etcd.is_remote();
}

void OwnSeat::use_own_etcd()
{
	context_.directory.remove(kUnseatedFile);
	context_.etcd.set_remote(false);
	context_.mirror.reload(Clock::now());
}

void OwnSeat::use_voters()
{
	context_.directory.replace(kUnseatedFile, "");
	context_.etcd.set_remote(true);
	context_.mirror.reload(Clock::now());
}

/* The book keeps removed peers, so a short one proves that all have always voted. */
void OwnSeat::ask_whether_unseated()
{
	if (context_.etcd.is_remote() || context_.network.addresses().size() <= kMaxVoters)
		return;
	const model::Revision revision = context_.monitor.probe(context_.known_peers(), kSeatQuestionTime).unseated_at;
	if (revision == 0 || revision < context_.mirror.state()->revision)
		return;
	told_ = revision;
	use_voters();
	if (context_.server.is_started()) { /* the mirror may be waiting for its answer */
		context_.server.stop();
		start_etcd();
	}
}

void OwnSeat::follow()
{
	if (context_.monitor.view().leader || next_question_ == Time::max()) {
		next_question_ = from_now(kSeatQuestionPause);
	} else if (Clock::now() >= next_question_) {
		next_question_ = from_now(kSeatQuestionPause);
		ask_whether_unseated();
	}
	const model::PeerId self = context_.options.peer_id;
	const bool has_loaded = context_.mirror.has_loaded();
	const StatePtr state = context_.mirror.state();
	if (!has_loaded || state->revision < told_ || !is_full_member(*state, self))
		return;
	const Seat seat = seat_of(*state, self);
	EtcdServer &server = context_.server;
	if (seat != Seat::kVoter && !context_.etcd.is_remote())
		use_voters();
	if (seat == Seat::kLearner && !server.is_started()) {
		start_etcd();
	} else if (seat == Seat::kNone && (server.is_started() || server.has_log())) {
		server.stop();
		server.discard_data();
		spdlog::info("this peer has no vote now, and has stopped its etcd");
	} else if (seat == Seat::kVoter && context_.etcd.is_remote() && server.has_log()) {
		use_own_etcd();
		spdlog::info("this peer votes now");
	} else if (seat == Seat::kVoter && context_.etcd.is_remote()) {
		/* This storage is a copy from before it got the seat. It has forgotten its votes. */
		const auto retire = [&](model::ClusterState *next) { next->peers.at(self).seat = Seat::kRetiring; };
		context_.proposer.change(retire, Timeout(kSeatQuestionPause));
	}
}

void OwnSeat::start_etcd()
{
	context_.server.start(peer::member_name(context_.options.peer_id, context_.member), [&context = context_] {
		const StatePtr state = context.mirror.state();
		if (!context.server.has_log() && seat_of(*state, context.options.peer_id) != Seat::kLearner)
			throw std::runtime_error("its data is lost; start this peer once with --reinit and --bootstrap");
		std::vector<std::string> members;
		for (const auto &peer : state->peers)
			if (peer.second.seat != Seat::kNone)
				members.push_back(peer.second.member);
		return members;
	});
}

} /* namespace vecext::consensus */
