/*
 * courier.cpp: see courier.h.
 */
#include "replication/courier.h"

#include <utility>

#include "peer/messages.h"
#include "shard/replica/failure_detector.h"

namespace vecext::replication {

using replica::Failure;

namespace {

constexpr std::chrono::milliseconds kSilenceCheckPeriod{50}, kHealthCheckPeriod{1000};
/* After a pause of this process, every peer seems silent until it has had time to answer. */
constexpr std::chrono::milliseconds kLeastWait{500};
constexpr size_t kSlowestBytesPerSecond = 256 << 10;

/* Throws the peer's complaint. A check that gets lost proves nothing. */
void end_health_check(rpc::Pending &check)
{
	try {
		check.await();
	} catch (const peer::TransportError &) {
		return;
	}
}

Outcome await_reply(peer::Network &network, model::PeerId peer, rpc::Pending &call, replica::Time since)
{
	/* The rest of the timeout is for the eviction. */
	const auto longest_silence = network.options().silence_timeout * 9 / 10;
	replica::Time next_check = rpc::Clock::now() + kHealthCheckPeriod;
	peer::PendingCall check;
	while (!call.wait_until(rpc::Clock::now() + kSilenceCheckPeriod)) {
		const replica::Time now = rpc::Clock::now();
		if (const auto silence = network.silence(peer); silence >= longest_silence && now >= since + kLeastWait)
			return Failure{Failure::kSilent, "it has been silent for " + std::to_string(silence.count()) + " ms"};
		if (check && check->wait_until(now))
			end_health_check(*std::exchange(check, nullptr));
		if (!check && now >= next_check) {
			check = network.start_call(peer, kHealthMethod, "");
			next_check = now + kHealthCheckPeriod;
		}
	}
	return decode_reply(call.await());
}

} /* namespace */

Failure failure_from(const std::exception &error)
{
	const auto *known = dynamic_cast<const model::Error *>(&error);
	const model::ErrorKind kind = known ? known->kind() : model::ErrorKind::kInternal;
	const bool is_late = kind == model::ErrorKind::kTimeout;
	if (dynamic_cast<const peer::TransportError *>(&error))
		return {is_late ? Failure::kSilent : Failure::kRefused, peer::bare_text(error)};
	return {is_late || kind == model::ErrorKind::kUnavailable ? Failure::kBusy : Failure::kBroken,
			peer::bare_text(error)};
}

bool is_reachable(peer::Network &network, model::PeerId peer)
{
	if (network.is_silent(peer))
		return false;
	try {
		network.call(peer, kHealthMethod, "", rpc::Clock::now() + network.options().silence_timeout);
		return true;
	} catch (const std::exception &error) {
		return !failure_from(error).is_unreachable();
	}
}

Outcome deliver(peer::Network &network, model::PeerId peer, const AddressedRequest &request, replica::Time since,
				const std::atomic<bool> &cancelled)
{
	try {
		std::string bytes = encode_request(request);
		const auto patience =
			replica::FailureDetector::kLongestBusy + std::chrono::seconds(bytes.size() / kSlowestBytesPerSecond);
		const char *method = request.request.is_for_acceptor() ? kAcceptorMethod : kMachineMethod;
		const peer::PendingCall call =
			network.start_call(peer, method, std::move(bytes), {rpc::Clock::now() + patience, &cancelled});
		return await_reply(network, peer, *call, since);
	} catch (const std::exception &error) {
		return failure_from(error);
	}
}

} /* namespace vecext::replication */
