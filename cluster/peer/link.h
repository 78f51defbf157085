/*
 * link.h: the connections to one URI, and the record of their failures.
 *
 * A link turns gRPC's failures into TransportErrors. Safe to use from many threads.
 */
#pragma once

#include <mutex>

#include "peer/network.h"

namespace vecext::peer {

/* "/vecext.peer.Shards/Read" for "Shards/Read". */
std::string path_of(std::string_view method);

class Link : public std::enable_shared_from_this<Link> {
public:
	/* `peer`: who should listen there, if that is known. */
	Link(const NetworkOptions &options, std::string uri, std::optional<PeerId> peer);

	const std::string &uri() const { return uri_; }
	std::optional<PeerId> peer() const { return peer_; }
	std::string name() const; /* "Peer 7 at http://host:6335/" */

	/* The call keeps the link alive. It is a span of the thread's trace, which it must not outlive. */
	PendingCall start(std::string_view method, std::string_view header, std::string request, Deadline deadline);

	/* Throws rpc::NotSent. */
	std::unique_ptr<rpc::Stream> open(std::string_view method, std::string_view header, Deadline deadline) const;

	/* The outcome of a greeting. Changes go to the log. */
	void note_success();
	void note_failure(const std::string &text);
	model::SendFailures failures() const;

	std::chrono::milliseconds silence() const; /* since the last answer */

	std::atomic<bool> retired = false; /* its peer has moved or left, or the network stops */

private:
	class Call;

	TransportError explain(const rpc::Failure &failure, Deadline deadline) const;

	const std::string uri_;
	const std::optional<PeerId> peer_;
	const std::chrono::milliseconds default_timeout_;
	const rpc::Client client_;
	mutable std::atomic<rpc::Clock::time_point> heard_ = rpc::Clock::now();
	mutable std::mutex mutex_;
	model::SendFailures failures_;
};

} /* namespace vecext::peer */
