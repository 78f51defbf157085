/*
 * lost_log.cpp: see lost_log.h.
 */
#include "consensus/lost_log.h"

#include <spdlog/spdlog.h>

#include <utility>

#include "consensus/leader_duties.h"

namespace vecext::consensus {

namespace {

/* Its request is empty. So is the answer, unless the peer has led. */
constexpr char kStepDownMethod[] = "Peers/StepDown";
constexpr std::chrono::seconds kStepDownTime{2};

} /* namespace */

void LostLog::serve(Context &context)
{
	context.network.serve(
		kStepDownMethod, peer::Pool::kPeers, [&context](std::string_view, const peer::Caller &caller) {
			if (!context.monitor.view().etcd.leads())
				return std::string();
			spdlog::warn("the etcd of peer {} has lost a part of its log, so Raft gets a new leader", caller.peer);
			hand_over_leadership(context, kStepDownTime);
			return std::string("done");
		});
}

void LostLog::check()
{
	const EtcdServer::Failures failures = context_.server.failures();
	if (std::exchange(failures_seen_, failures.count) == failures.count ||
		failures.last.find("tocommit") == std::string::npos)
		return;
	for (const peer::Address &address : context_.network.addresses()) {
		if (address.removed || address.peer == context_.options.peer_id)
			continue;
		try {
			if (!context_.network
					 .call(address.peer, kStepDownMethod, "", context_.waits.deadline(from_now(kStepDownTime)))
					 .empty())
				return;
		} catch (const model::Error &error) {
			spdlog::debug("peer {} has not stepped down: {}", address.peer, error.what());
		}
	}
}

} /* namespace vecext::consensus */
