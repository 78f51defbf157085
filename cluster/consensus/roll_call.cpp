/*
 * roll_call.cpp: see roll_call.h.
 */
#include "consensus/roll_call.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <future>

#include "consensus.pb.h"
#include "consensus/seats.h"

namespace vecext::consensus {

namespace {

constexpr char kRollCallMethod[] = "Peers/RollCall";
constexpr std::chrono::seconds kRollCallTime{2};

using Roll = std::map<std::string, message::RollCallResponse>; /* by URI */

std::string answer_roll_call(const Context &context, std::string_view, const peer::Caller &caller)
{
	message::RollCallResponse response;
	if (!context.was_removed())
		response.set_cluster_id(context.mirror.state()->id);
	response.set_peer(context.options.peer_id);
	const StatePtr state = context.mirror.state();
	response.set_last_collection_change(last_collection_change(*state));
	response.set_revision(state->revision);
	if (!members_with(*state, model::Seat::kNone).empty())
		for (const model::PeerId voter : members_with(*state, model::Seat::kVoter))
			response.add_voters(voter);
	for (const peer::Address &address : context.network.addresses()) {
		if (address.peer == caller.peer) {
			response.set_your_member(address.member);
			response.set_your_boot(address.boot);
			response.set_your_uri(address.uri);
			response.set_you_were_removed(address.removed);
		}
	}
	return response.SerializeAsString();
}

/* Asks all at once, and keeps the answers of the members of `cluster`, or for "" of any cluster. */
Roll ask_who_runs(Context &context, const std::string &cluster, const std::set<std::string> &uris)
{
	std::map<std::string, std::future<std::string>> calls;
	for (const std::string &uri : uris)
		calls[uri] = std::async(std::launch::async, [&context, &uri] {
			return context.network.call_uri(uri, kRollCallMethod, "", context.waits.deadline(from_now(kRollCallTime)));
		});
	Roll roll;
	for (auto &[uri, call] : calls) {
		try {
			message::RollCallResponse answer;
			if (answer.ParseFromString(call.get()) && !answer.cluster_id().empty() &&
				(cluster.empty() || answer.cluster_id() == cluster))
				roll[uri] = std::move(answer);
		} catch (const model::Error &error) {
			spdlog::trace("no answer to the roll call: {}", error.what());
		}
	}
	return roll;
}

Roll ask_everywhere(Context &context, const std::string &cluster, const std::string &own_uri)
{
	std::set<std::string> known{own_uri}, more;
	if (!context.options.bootstrap.empty())
		known.insert(context.options.bootstrap);
	for (const peer::Address &address : context.network.addresses())
		if (!address.removed)
			known.insert(address.uri);
	Roll roll = ask_who_runs(context, cluster, known);
	/* The other copy may run at an address that this storage has never heard of. */
	for (const auto &[uri, answer] : roll)
		if (!answer.your_uri().empty() && !known.contains(answer.your_uri()))
			more.insert(answer.your_uri());
	roll.merge(ask_who_runs(context, cluster, more));
	return roll;
}

uint64_t highest_boot(const Roll &roll, const peer::Address &own)
{
	uint64_t boot = own.boot;
	for (const auto &[uri, answer] : roll) {
		if (answer.your_member() != own.member)
			continue;
		if (answer.peer() == own.peer)
			throw JoinRefused(fmt::format("peer {} is already running at {}, and this storage is a copy of its "
										  "storage; a new peer needs an empty storage",
										  own.peer, uri));
		if (uri == own.uri)
			throw JoinRefused(
				fmt::format("URI {} belongs to peer {}, which is running; check --uri", uri, answer.peer()));
		boot = std::max(boot, answer.your_boot());
	}
	return boot;
}

/* Seats may have moved since this peer saved its state. */
void refuse_beside_newer_voters(const Roll &roll, model::Revision saved, const PeerSet &running)
{
	const auto newest = std::ranges::max_element(roll, {}, [](const auto &entry) { return entry.second.revision(); });
	if (newest == roll.end() || newest->second.revision() <= saved)
		return;
	const auto &voters = newest->second.voters();
	const auto count =
		std::count_if(voters.begin(), voters.end(), [&](model::PeerId peer) { return running.contains(peer); });
	if (2 * count > voters.size())
		throw JoinRefused(fmt::format("--reinit would split the cluster: {} of its {} voters are running, which is a "
									  "majority; start it without --reinit",
									  count, voters.size()));
}

} /* namespace */

uint64_t call_the_roll(Context &context, const std::string &cluster, const peer::Address &own)
{
	return highest_boot(ask_everywhere(context, cluster, own.uri), own);
}

void check_succession(Context &context, const model::ClusterState &saved, const peer::Address &own)
{
	const Roll roll = ask_everywhere(context, saved.id, own.uri);
	const bool is_older_copy = highest_boot(roll, own) > own.boot;
	if (own.removed || std::ranges::any_of(roll, [](const auto &entry) { return entry.second.you_were_removed(); }))
		return;
	if (is_older_copy)
		throw JoinRefused("this storage is an older copy, and a running peer may have newer points; to return, add "
						  "--bootstrap; to continue the cluster, give --reinit to that peer instead");
	PeerSet running{own.peer};
	for (const auto &entry : roll)
		running.insert(entry.second.peer());
	refuse_beside_newer_voters(roll, saved.revision, running);
	std::erase_if(running, [&](model::PeerId peer) { return seat_of(saved, peer) != model::Seat::kVoter; });
	const size_t members = context.likely_voters(saved).size();
	if (!roll.empty() && 2 * running.size() > members)
		throw JoinRefused(fmt::format("--reinit would split the cluster: with this peer, {} of its {} {} are "
									  "running, which is a majority; start it without --reinit",
									  running.size(), members,
									  members_with(saved, model::Seat::kNone).empty() ? "peers" : "voters"));
	for (const auto &entry : roll)
		if (entry.second.last_collection_change() > saved.revision)
			throw JoinRefused(fmt::format("peer {} at {} knows changes up to revision {}, but this peer only up to {}; "
										  "give --reinit to that peer instead",
										  entry.second.peer(), entry.first, entry.second.last_collection_change(),
										  saved.revision));
}

std::optional<std::string> find_member(Context &context, const std::set<std::string> &uris)
{
	const Roll roll = ask_who_runs(context, "", uris);
	return roll.empty() ? std::nullopt : std::optional(roll.begin()->first);
}

void serve_roll_calls(Context &context)
{
	context.network.serve(kRollCallMethod, peer::Pool::kQuick, std::bind_front(answer_roll_call, std::cref(context)),
						  peer::Audience::kNewcomersToo);
}

} /* namespace vecext::consensus */
