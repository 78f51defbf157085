/*
 * founding.cpp: see founding.h.
 */
#include "consensus/founding.h"

#include <spdlog/spdlog.h>

#include "consensus/join.h"
#include "consensus/roll_call.h"

namespace vecext::consensus {

namespace {

/* They hold the founder's address, and the reason why it gave up. */
constexpr char kClaimFile[] = "founded-at", kYieldedFile[] = "yielded";
constexpr std::chrono::milliseconds kFoundingPause{200};
constexpr std::chrono::seconds kFoundingReminder{30};

bool is_at_claimed_address(const Context &context)
{
	const std::string uri = context.options.uri.empty() ? context.own_address().uri : context.options.uri;
	return !uri.empty() && context.directory.has(kClaimFile) &&
		   context.directory.read(kClaimFile) == peer::host_and_port(uri);
}

} /* namespace */

void await_fellow_founders(Context &context)
{
	std::set<std::string> others(context.options.peers.begin(), context.options.peers.end());
	others.erase(context.options.uri);
	const size_t needed = (others.size() + 1) / 2;
	for (Time reminder = Clock::now();;) {
		const size_t willing = context.network.early_callers(kJoinMethod);
		if (const std::optional<std::string> member = find_member(context, others))
			throw JoinRefused(
				fmt::format("a cluster already runs at {0}, which cluster.peers names, so this peer founds "
							"none; mount its storage, or join with --bootstrap {0}",
							*member));
		if (willing >= needed)
			return;
		if (Clock::now() >= reminder) {
			spdlog::info("waiting to found a cluster until {} more of cluster.peers ask this peer to join",
						 needed - willing);
			reminder = from_now(kFoundingReminder);
		}
		if (!context.waits.sleep(kFoundingPause))
			throw std::runtime_error("stopped while waiting for cluster.peers");
	}
}

/* The etcds of a cluster call each of its peers ten times a second. */
void claim_address(const Context &context)
{
	if (const std::optional<model::PeerId> expected = context.network.expected_peer())
		throw JoinRefused(
			fmt::format("a running cluster expects its peer {} at {}, but this storage is not that peer's; join that "
						"cluster with --bootstrap, or stop it before you start a new one here",
						*expected, context.options.uri));
	context.directory.replace(kClaimFile, peer::host_and_port(context.options.uri));
}

/* A cluster that others have joined stays. Otherwise one forgotten peer of an earlier cluster could end it. */
void yield_to_rival(const Context &context)
{
	const std::optional<peer::Rival> rival = context.network.rival();
	if (!rival || context.network.addresses().size() > 1 || !is_at_claimed_address(context))
		return;
	const std::string reason = fmt::format(
		"cluster {} expects its peer {} at {}, where this storage has founded a second cluster; mount that peer's "
		"storage, or join with an empty storage and --bootstrap; to keep this cluster instead, start it with another "
		"--uri, or once with --reinit",
		rival->cluster, rival->expected, context.own_address().uri);
	try {
		context.directory.replace(kYieldedFile, reason);
	} catch (const std::runtime_error &error) {
		spdlog::warn("{}", error.what()); /* the next start yields when it is called */
	}
	throw JoinRefused(reason);
}

void check_has_not_yielded(const Context &context)
{
	if (context.directory.has(kYieldedFile) && is_at_claimed_address(context))
		throw JoinRefused(context.directory.read(kYieldedFile));
}

void forget_claim(const Context &context)
{
	context.directory.remove(kYieldedFile);
	context.directory.remove(kClaimFile);
}

} /* namespace vecext::consensus */
