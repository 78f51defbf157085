/*
 * client.cpp: channels, and calls over them.
 *
 * gRPC does not tell whether a failed call was sent. So a request goes only over a channel
 * that is connected, and every failure before that is NotSent. A channel that has lost its
 * connection is replaced, because it would fail calls during its backoff and would keep
 * its old DNS answer and certificates.
 */
#include "peer/rpc/client.h"

#include <algorithm>
#include <deque>
#include <filesystem>
#include <mutex>
#include <utility>

#include "base/files/descriptor.h"
#include "peer/rpc/batch.h"
#include "peer/rpc/credentials.h"

namespace vecext::rpc {

namespace {

/* A harmless call that waits for a connection. Unlike a channel's state, it says why there is none. */
constexpr std::string_view kProbe = "/grpc.health.v1.Health/Check";

struct Channel {
	grpc_connectivity_state state() const { return grpc_channel_check_connectivity_state(handle.get(), 0); }
	bool is_ready() const { return state() == GRPC_CHANNEL_READY; }
	bool is_alive() const
	{
		const grpc_connectivity_state now = state();
		return now == GRPC_CHANNEL_READY || now == GRPC_CHANNEL_CONNECTING;
	}

	const Clock::time_point made = Clock::now();
	std::optional<files::Directory> directory; /* of a Unix socket */
	Owned<grpc_channel> handle;
};

struct Outgoing {
	Outgoing(std::shared_ptr<Channel> over, std::string_view method, Clock::time_point deadline)
		: channel(std::move(over))
	{
		const grpc_slice name = grpc_slice_from_copied_buffer(method.data(), method.size());
		end.call = grpc_channel_create_call(channel->handle.get(), nullptr, GRPC_PROPAGATE_DEFAULTS, end.queue.get(),
											name, nullptr, to_timespec(deadline), nullptr);
		grpc_slice_unref(name);
	}

	void send(std::string_view header, std::string request)
	{
		whole.send_header(header)
			.send_message(std::move(request))
			.send_close()
			.receive_message()
			.receive_status()
			.start();
	}

	bool wait_until(Clock::time_point time, const std::atomic<bool> *gone)
	{
		while (!whole.wait_until(gone ? std::min(time, Clock::now() + kGlance) : time)) {
			if (gone && *gone)
				end.cancel();
			if (Clock::now() >= time)
				return false;
		}
		return true;
	}

	const std::shared_ptr<Channel> channel;
	CallEnd end;
	Batch whole{end}; /* completes with the status */
};

class ClientStream final : public Stream {
public:
	ClientStream(std::shared_ptr<Channel> channel, std::string_view method, std::string_view header)
		: call_(std::move(channel), method, Clock::time_point::max())
	{
		call_.whole.send_header(header).receive_status().start();
	}

	std::optional<std::string> read() override { return call_.end.read(); }
	bool write(std::string message) override { return call_.end.write(std::move(message)); }
	void finish() override { Batch(call_.end).send_close().start().wait(); }
	void cancel() override { call_.end.cancel(); }

private:
	Outgoing call_;
};

void refuse_if_over(Deadline deadline)
{
	if (Clock::now() >= deadline.time)
		throw NotSent(Code::kDeadlineExceeded, "the deadline passed before the request was sent");
	if (deadline.gone && *deadline.gone)
		throw NotSent(Code::kCancelled, "the caller left before the request was sent");
}

} /* namespace */

class Client::Channels {
public:
	explicit Channels(ClientOptions options) : options_(std::move(options)), slots_(std::max(1u, options_.connections))
	{
	}

	size_t next_slot() { return turn_++ % slots_.size(); }

	/* Connected, or on its way. Throws NotSent. */
	std::shared_ptr<Channel> at(size_t slot)
	{
		const std::lock_guard lock(mutex_);
		try {
			if (!slots_[slot] || !slots_[slot]->is_alive())
				slots_[slot] = make();
		} catch (const std::runtime_error &error) {
			throw NotSent(Code::kUnavailable, error.what());
		}
		return slots_[slot];
	}

	/* One caller's wait for a connection. */
	struct Dial {
		size_t slot = 0;
		Clock::time_point begun = Clock::now();
		std::unique_ptr<Outgoing> probe{};
	};

	/* Null if it is still connecting at `time`. Throws NotSent. */
	std::shared_ptr<Channel> connected(Dial *dial, Deadline deadline, Clock::time_point time)
	{
		for (;;) {
			refuse_if_over(deadline);
			if (!dial->probe) {
				std::shared_ptr<Channel> channel = at(dial->slot);
				if (channel->is_ready())
					return channel;
				const auto until = std::min(deadline.time, dial->begun + options_.connect_timeout);
				dial->probe = std::make_unique<Outgoing>(std::move(channel), kProbe, until);
				dial->probe->send({}, {});
			}
			if (!dial->probe->wait_until(time, deadline.gone))
				return nullptr;
			const std::unique_ptr<Outgoing> probe = std::exchange(dial->probe, nullptr);
			refuse_if_over(deadline);
			if (probe->channel->is_ready())
				return probe->channel;
			if (probe->whole.code() == Code::kDeadlineExceeded)
				throw NotSent(Code::kUnavailable,
							  "no connection within " + std::to_string(options_.connect_timeout.count()) + " ms");
			/* An attempt that began before this call may have just missed the server's return. */
			if (probe->channel->made >= dial->begun)
				throw NotSent(Code::kUnavailable, probe->whole.text());
		}
	}

	/* gRPC cannot end a call while its socket is full, as it is towards a frozen server. Such a call
	 * is kept, so that its caller can turn elsewhere. */
	void abandon(std::unique_ptr<Outgoing> call)
	{
		call->end.cancel();
		const std::lock_guard lock(abandoned_mutex_);
		abandoned_.push_back(std::move(call));
		free_abandoned();
	}

	void tidy()
	{
		if (const std::unique_lock lock(abandoned_mutex_, std::try_to_lock); lock)
			free_abandoned();
	}

private:
	void free_abandoned()
	{
		while (!abandoned_.empty() && abandoned_.front()->whole.is_done())
			abandoned_.pop_front();
	}

	std::shared_ptr<Channel> make()
	{
		if (!credentials_)
			credentials_ = std::make_unique<Credentials>(options_.tls ? &*options_.tls : nullptr);
		auto channel = std::make_shared<Channel>();
		std::string target = "dns:///" + options_.address;
		if (!options_.socket_path.empty()) {
			const auto path = std::filesystem::absolute(options_.socket_path);
			target = "unix:" + channel->directory.emplace(path.parent_path()).short_path(path.filename());
		}
		std::vector<grpc_arg> all = arguments();
		const grpc_channel_args list{all.size(), all.data()};
		channel->handle.reset(grpc_channel_create(target.c_str(), credentials_->for_channel().get(), &list));
		grpc_channel_check_connectivity_state(channel->handle.get(), 1); /* begins to connect */
		return channel;
	}

	std::vector<grpc_arg> arguments() const
	{
		std::vector<grpc_arg> all = connection_arguments(options_.silence_timeout);
		all.push_back(argument(GRPC_ARG_ENABLE_HTTP_PROXY, 0));
		all.push_back(argument(GRPC_ARG_ENABLE_RETRIES, 0));
		all.push_back(argument(GRPC_ARG_SERVICE_CONFIG_DISABLE_RESOLUTION, 1));
		/* Otherwise channels to one address share a connection and its backoff. */
		all.push_back(argument(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1));
		/* Despite its name, this is the time that one attempt may take. */
		all.push_back(argument(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, options_.connect_timeout.count()));
		/* By default, a name server that is silent would block the channel for two minutes. */
		all.push_back(argument(GRPC_ARG_DNS_ARES_QUERY_TIMEOUT_MS, 5 * options_.connect_timeout.count()));
		if (!options_.socket_path.empty()) /* Go's server refuses a path as authority */
			all.push_back(text_argument(GRPC_ARG_DEFAULT_AUTHORITY, "localhost"));
		return all;
	}

	const ClientOptions options_;
	std::atomic<size_t> turn_ = 0;
	std::mutex mutex_;
	std::unique_ptr<Credentials> credentials_;
	std::vector<std::shared_ptr<Channel>> slots_;
	std::mutex abandoned_mutex_;
	std::deque<std::unique_ptr<Outgoing>> abandoned_;
};

class Client::Request final : public Pending {
public:
	Request(std::shared_ptr<Channels> channels, std::string_view method, std::string bytes, Deadline deadline,
			std::string_view header)
		: channels_(std::move(channels)), slot_(channels_->next_slot()), method_(method), header_(header),
		  bytes_(std::move(bytes)), deadline_(deadline)
	{
		channels_->tidy();
	}

	~Request() override
	{
		if (call_)
			channels_->abandon(std::move(call_));
	}

	void send_if_connected()
	{
		try {
			if (auto channel = channels_->at(slot_); channel->is_ready() && !deadline_.is_over())
				send(std::move(channel));
		} catch (const NotSent &) {
			/* wait_until() tries again and reports it. */
		}
	}

	bool wait_until(Clock::time_point time) override
	{
		if (!call_ && !not_sent_)
			connect_and_send(time);
		return not_sent_ || (call_ && call_->wait_until(time, deadline_.gone));
	}

	std::string await() override
	{
		wait_until(Clock::time_point::max());
		if (not_sent_)
			std::rethrow_exception(not_sent_);
		const std::unique_ptr<Outgoing> call = std::move(call_);
		if (call->whole.code() != Code::kOk)
			throw Failure(call->whole.code(), call->whole.text());
		std::optional<std::string> answer = call->whole.message();
		if (!answer)
			throw Failure(Code::kInternal, "the server sent no answer");
		return std::move(*answer);
	}

private:
	void connect_and_send(Clock::time_point time)
	{
		if (!dial_.probe)
			dial_ = {slot_};
		try {
			if (auto channel = channels_->connected(&dial_, deadline_, time))
				send(std::move(channel));
		} catch (const NotSent &) {
			not_sent_ = std::current_exception();
		}
	}

	void send(std::shared_ptr<Channel> channel)
	{
		if (bytes_.size() > kMaxMessageBytes)
			throw NotSent(Code::kResourceExhausted, "the request is larger than 2 GiB");
		call_ = std::make_unique<Outgoing>(std::move(channel), method_, deadline_.time);
		call_->send(header_, std::move(bytes_));
	}

	const std::shared_ptr<Channels> channels_;
	const size_t slot_;
	const std::string method_, header_;
	std::string bytes_;
	const Deadline deadline_;
	Channels::Dial dial_;
	std::unique_ptr<Outgoing> call_;
	std::exception_ptr not_sent_;
};

Client::Client(ClientOptions options) : channels_(std::make_shared<Channels>(std::move(options))) {}

std::string Client::call(std::string_view method, std::string request, Deadline deadline, std::string_view header) const
{
	return Request(channels_, method, std::move(request), deadline, header).await();
}

std::unique_ptr<Pending> Client::start(std::string_view method, std::string request, Deadline deadline,
									   std::string_view header) const
{
	auto pending = std::make_unique<Request>(channels_, method, std::move(request), deadline, header);
	pending->send_if_connected();
	return pending;
}

std::unique_ptr<Stream> Client::open(std::string_view method, Deadline deadline, std::string_view header) const
{
	Channels::Dial dial{channels_->next_slot()};
	return std::make_unique<ClientStream>(channels_->connected(&dial, deadline, Clock::time_point::max()), method,
										  header);
}

} /* namespace vecext::rpc */
