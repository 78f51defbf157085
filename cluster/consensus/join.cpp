/*
 * join.cpp: see join.h.
 */
#include "consensus/join.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "consensus.pb.h"
#include "consensus/seats.h"

namespace vecext::consensus {

using namespace std::chrono_literals;

namespace {

/* A return has its own method, because an older peer would ignore the past. */
constexpr char kReturnMethod[] = "Peers/Return";
constexpr auto kJoinStepTime = 3s; /* the serving peer takes three steps */
constexpr auto kJoinPause = 100ms;
constexpr auto kLongestJoinLine = 5min;

Newcomer newcomer_from(std::string_view bytes, const peer::Caller &caller, const peer::NetworkOptions &network)
{
	message::JoinRequest request;
	if (!request.ParseFromString(std::string(bytes)))
		throw model::bad_request("The request to join is malformed");
	std::string uri = request.uri();
	if (uri.empty()) {
		const std::string host = caller.ip.find(':') == std::string::npos ? caller.ip : "[" + caller.ip + "]";
		uri = fmt::format("{}://{}:{}/", network.tls ? "https" : "http", host, request.port());
	}
	Newcomer newcomer{caller.peer, uri, request.version(), request.level()};
	newcomer.zone = request.zone();
	if (!request.past_cluster().empty())
		newcomer.past = Past{request.past_cluster(), request.past_change()};
	return newcomer;
}

/* Returns as admit() does. */
uint64_t commit_admission(Context &context, const Newcomer &newcomer)
{
	const StatePtr known = context.mirror.state();
	if (!is_full_member(*known, context.options.peer_id))
		throw model::internal("The bootstrap peer is not a member of a cluster");
	const PeerSet probed = predecessors(*known, newcomer);
	const PeerSet running = context.monitor.probe(probed, kJoinStepTime).running;
	uint64_t member = 0;
	const auto edit = [&](model::ClusterState *state) {
		member = predecessors(*state, newcomer) == probed ? admit(state, newcomer, running) : 0;
	};
	try {
		context.proposer.change(edit, Timeout(kJoinStepTime));
	} catch (const model::Error &) {
		/* The majority may have gone with the newcomer's old storage. A refusal says more than a timeout. */
		model::ClusterState last = *context.mirror.state();
		edit(&last);
		throw;
	}
	return member;
}

/* Spares the newcomer's etcd a failed first run. The leader removes a replaced member before that. */
void await_learner(Context &context, const std::string &name)
{
	const Time end = from_now(kJoinStepTime);
	try {
		while (std::ranges::count(context.etcd.members(end), name, &Member::name) == 0 && Clock::now() < end &&
			   context.waits.sleep()) {
		}
	} catch (const rpc::Failure &failure) {
		spdlog::debug("etcd does not list {} yet: {}", name, failure.what());
	}
}

std::string answer_join(Context &context, std::string_view request, const peer::Caller &caller)
{
	const Newcomer newcomer = newcomer_from(request, caller, context.network.options());
	message::JoinResponse response;
	response.set_member(commit_admission(context, newcomer));
	if (response.member() == 0)
		return response.SerializeAsString();
	response.set_without_seat(seat_of(*context.mirror.state(), newcomer.id) != model::Seat::kVoter);
	if (!response.without_seat())
		await_learner(context, peer::member_name(newcomer.id, response.member()));
	response.set_cluster_id(context.mirror.state()->id);
	response.set_base(context.etcd.base());
	for (const peer::Address &address : context.network.addresses()) {
		message::JoinResponse::Address *entry = response.add_addresses();
		entry->set_peer(address.peer);
		entry->set_member(address.member);
		entry->set_boot(address.boot);
		entry->set_uri(address.uri);
		entry->set_removed(address.removed);
	}
	return response.SerializeAsString();
}

/* Unset: ask again. */
std::optional<Admission> ask_once(Context &context, const std::optional<Past> &past)
{
	const Options &options = context.options;
	message::JoinRequest request;
	request.set_uri(options.uri);
	request.set_port(options.p2p_port);
	request.set_zone(options.zone);
	request.set_version(options.version);
	request.set_level(context.network.level());
	if (past) {
		request.set_past_cluster(past->cluster);
		request.set_past_change(past->last_change);
	}
	const char *method = past ? kReturnMethod : kJoinMethod;
	const model::Deadline deadline = context.waits.deadline(from_now(4 * kJoinStepTime));
	message::JoinResponse response;
	if (!response.ParseFromString(
			context.network.call_uri(options.bootstrap, method, request.SerializeAsString(), deadline)))
		throw model::internal("The answer is malformed");
	if (response.cluster_id().empty())
		return std::nullopt;
	Admission admission{
		{response.cluster_id(), options.peer_id, response.member(), response.base()}, {}, !response.without_seat()};
	for (const auto &entry : response.addresses())
		admission.addresses.push_back({entry.peer(), entry.member(), entry.boot(), entry.uri(), entry.removed()});
	return admission;
}

bool is_refusal(const model::Error &error)
{
	if (const auto *transport = dynamic_cast<const peer::TransportError *>(&error))
		return transport->delivery() == peer::Delivery::kRefused;
	return error.kind() != model::ErrorKind::kInternal && error.kind() != model::ErrorKind::kTimeout;
}

} /* namespace */

Admission ask_to_join(Context &context, const std::optional<Past> &past)
{
	const Options &options = context.options;
	const std::string cannot = "cannot join the cluster at " + options.bootstrap;
	const Time latest = from_now(kLongestJoinLine);
	Time end = Timeout(options.bootstrap_timeout).end;
	std::string obstacle;
	do {
		std::string why = "another peer is joining or leaving";
		try {
			if (std::optional<Admission> admission = ask_once(context, past))
				return std::move(*admission);
			end = std::max(end, std::min(latest, Timeout(options.bootstrap_timeout).end));
		} catch (const model::Error &error) {
			if (is_refusal(error))
				throw JoinRefused(cannot + ": " + error.what());
			why = error.what();
		}
		if (std::exchange(obstacle, why) != why)
			spdlog::info("waiting to join the cluster at {}: {}", options.bootstrap, why);
	} while (Clock::now() < end && context.waits.sleep(kJoinPause));
	throw std::runtime_error(fmt::format("{} within {} s (cluster.consensus.bootstrap_timeout_sec): {}", cannot,
										 options.bootstrap_timeout.count(), obstacle));
}

void serve_joins(Context &context)
{
	for (const char *method : {kJoinMethod, kReturnMethod})
		context.network.serve(method, peer::Pool::kPeers, std::bind_front(answer_join, std::ref(context)),
							  peer::Audience::kNewcomersToo);
}

} /* namespace vecext::consensus */
