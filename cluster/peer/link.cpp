/*
 * link.cpp: what a failed call says about its request.
 */
#include "peer/link.h"

#include <spdlog/spdlog.h>

#include <utility>

#include "peer/messages.h"
#include "tracing/recorder.h"

namespace vecext::peer {

namespace {

/* A peer sends these codes only instead of running a handler. */
Delivery delivery_of(const rpc::Failure &failure)
{
	switch (failure.code()) {
	case rpc::Code::kUnauthenticated:
	case rpc::Code::kPermissionDenied:
	case rpc::Code::kUnimplemented:
		return Delivery::kRefused;
	case rpc::Code::kAborted:
		return Delivery::kNotSent;
	default:
		return dynamic_cast<const rpc::NotSent *>(&failure) ? Delivery::kNotSent : Delivery::kUnknown;
	}
}

} /* namespace */

std::string path_of(std::string_view method)
{
	return std::string("/vecext.peer.").append(method);
}

class Link::Call final : public rpc::Pending {
public:
	Call(std::shared_ptr<const Link> link, PendingCall call, Deadline deadline, tracing::SpanRef span)
		: link_(std::move(link)), call_(std::move(call)), deadline_(deadline), span_(span)
	{
	}

	~Call() override
	{
		span_.set_flag(tracing::kAbandonedKey, true);
		span_.end();
	}

	bool wait_until(rpc::Clock::time_point time) override
	{
		note_attention();
		return call_->wait_until(time);
	}

	std::string await() override
	{
		note_attention();
		const tracing::SpanRef span = std::exchange(span_, {});
		try {
			return answer(span);
		} catch (const model::Error &error) {
			span.fail(error.what());
			span.end();
			throw;
		}
	}

private:
	void note_attention()
	{
		if (span_ && attended_since_ == tracing::Time())
			attended_since_ = rpc::Clock::now();
	}

	/* An answer may lie ready while its caller waits for another shard. That time is not this peer's. */
	void end_above(tracing::SpanRef span, const std::vector<tracing::SpanRecord> &theirs) const
	{
		const tracing::Time now = rpc::Clock::now();
		span.recorder->end(span.index, now);
		const tracing::Time answered = span.recorder->adopt(span.index, theirs);
		if (answered < attended_since_)
			span.recorder->end(span.index, now - (attended_since_ - answered));
	}

	std::string answer(tracing::SpanRef span)
	{
		try {
			std::string outcome = call_->await();
			link_->heard_ = rpc::Clock::now();
			const std::vector<tracing::SpanRecord> theirs = take_spans(&outcome);
			if (span)
				end_above(span, theirs);
			return decode_outcome(std::move(outcome));
		} catch (const rpc::Failure &failure) {
			throw link_->explain(failure, deadline_);
		} catch (const Malformed &malformed) {
			throw link_->explain({rpc::Code::kInternal, peer::bare_text(malformed)}, deadline_);
		}
	}

	const std::shared_ptr<const Link> link_;
	const PendingCall call_;
	const Deadline deadline_;
	tracing::SpanRef span_; /* until it has ended */
	tracing::Time attended_since_;
};

Link::Link(const NetworkOptions &options, std::string uri, std::optional<PeerId> peer)
	: uri_(std::move(uri)), peer_(peer), default_timeout_(options.grpc_timeout),
	  client_({.address = host_and_port(uri_),
			   .tls = options.tls,
			   .connections = options.connection_pool_size,
			   .connect_timeout = options.connection_timeout,
			   .silence_timeout = options.silence_timeout})
{
}

std::string Link::name() const
{
	return (peer_ ? "Peer " + std::to_string(*peer_) : "The peer") + " at " + uri_;
}

PendingCall Link::start(std::string_view method, std::string_view header, std::string request, Deadline deadline)
{
	if (deadline.time == rpc::Clock::time_point::max())
		deadline.time = rpc::Clock::now() + default_timeout_;
	const tracing::SpanRef span = tracing::current().begin_child(method, tracing::Kind::kClient);
	if (span && peer_)
		span.set_text(tracing::kPeerKey, std::to_string(*peer_));
	const std::string whole = std::string(header) + (span ? encode_trace_wish(span) : "");
	return std::make_unique<Call>(shared_from_this(),
								  client_.start(path_of(method), std::move(request), deadline, whole), deadline, span);
}

std::unique_ptr<rpc::Stream> Link::open(std::string_view method, std::string_view header, Deadline deadline) const
{
	return client_.open(path_of(method), deadline, header);
}

TransportError Link::explain(const rpc::Failure &failure, Deadline deadline) const
{
	using model::ErrorKind;
	const Delivery delivery = delivery_of(failure);
	if (failure.code() == rpc::Code::kUnimplemented)
		return {ErrorKind::kInternal, uri_ + " is not the cluster.p2p.port of a vecext peer", delivery};
	if (delivery == Delivery::kRefused)
		return {ErrorKind::kInternal, name() + " refused the call: " + failure.what(), delivery};
	if (failure.code() == rpc::Code::kDeadlineExceeded || deadline.is_over())
		return {ErrorKind::kTimeout, name() + " did not answer in time", delivery};
	const char *what = delivery == Delivery::kNotSent ? " is unavailable: " : " did not answer: ";
	return {ErrorKind::kInternal, name() + what + failure.what(), delivery};
}

void Link::note_success()
{
	const std::lock_guard lock(mutex_);
	if (failures_.count > 0)
		spdlog::info("{} is reachable", name());
	failures_ = {};
}

void Link::note_failure(const std::string &text)
{
	const std::lock_guard lock(mutex_);
	/* One failure is normal while a peer joins or restarts. */
	if (failures_.count == 1 || (failures_.count > 1 && text != failures_.latest_error))
		spdlog::warn("{}", text);
	failures_ = {failures_.count + 1, text, std::chrono::system_clock::now()};
}

std::chrono::milliseconds Link::silence() const
{
	return std::chrono::duration_cast<std::chrono::milliseconds>(rpc::Clock::now() - heard_.load());
}

model::SendFailures Link::failures() const
{
	const std::lock_guard lock(mutex_);
	return failures_;
}

} /* namespace vecext::peer */
