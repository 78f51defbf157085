/*
 * server.cpp: gRPC's part of a listener (api/http/listener.h).
 *
 * A connection stays in the epoll while its calls run, so other workers read its next calls and
 * notice a caller who goes away. An event names a connection by a number, because the connection
 * may have ended since. Each event lets a worker run one call. While more calls wait, `more_` makes
 * another event.
 */
#include "api/grpc/server.h"

#include <google/protobuf/stubs/common.h>
#include <spdlog/spdlog.h>
#if GOOGLE_PROTOBUF_VERSION < 4022000
#include <google/protobuf/stubs/logging.h>
#endif

#include <deque>
#include <mutex>
#include <set>
#include <stdexcept>

#include "api/grpc/connection.h"
#include "api/grpc/framing.h"
#include "api/http/listener.h"
#include "base/scheduling/memory_account.h"
#include "base/scheduling/update_turns.h"

namespace vecext::api::grpc {

namespace {

using SteadyClock = std::chrono::steady_clock;

/* Counted for a waiting call beside its message, so that small updates have a bound too. */
constexpr uint64_t kCallBytes = 16 << 10;

/* Of each thread, for the messages of the call it runs. */
constexpr size_t kArenaBytes = 64 << 10;

/* A health check names one service at most. */
constexpr size_t kProbeBytes = 1024;

/* What an event of the epoll names. */
constexpr uint64_t kMoreEvent = 1, kFirstConnection = 2;

constexpr uint32_t kHangUps = EPOLLRDHUP | EPOLLHUP | EPOLLERR;
constexpr uint32_t kConnectionEvents = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET;

/* A call from its arrival until its answer. */
struct Job {
	std::shared_ptr<Connection> connection;
	std::shared_ptr<Incoming> call;
	scheduling::WaitingRoom::Place place_in_line; /* of an update that has not begun */
};

Offer offer_of(const Router &router, const ServerOptions &options)
{
	Offer offer{{}, {}, std::min<uint64_t>(options.max_message_bytes, INT32_MAX), options.memory};
	std::set<std::string> services;
	for (size_t place = 0; place < router.methods().size(); place++) {
		const std::string_view name = router.methods()[place].name; /* "/package.Service/Method" */
		offer.methods.emplace(name, place);
		services.emplace(name.substr(1, name.find('/', 1) - 1));
	}
	offer.services.assign(services.begin(), services.end());
	return offer;
}

/* As in other gRPC servers, the wildcard of either version of IP stands for both. */
std::vector<files::Descriptor> listening_sockets(const ServerOptions &options)
{
	if (options.host != "0.0.0.0" && options.host != "::")
		return http::bound_sockets(options.host, options.port);
	try {
		return http::bound_sockets("::", options.port);
	} catch (const std::runtime_error &) {
		return http::bound_sockets("0.0.0.0", options.port);
	}
}

std::string_view or_empty(const std::optional<std::string> &header)
{
	return header ? std::string_view(*header) : std::string_view();
}

/* A call with api-key is judged by it alone, even if it is empty. */
Metadata metadata_of(const Incoming &call)
{
	const CallHeaders &headers = call.headers;
	return {or_empty(headers.api_key),
			headers.api_key ? std::string_view() : or_empty(headers.authorization),
			or_empty(headers.affinity),
			{or_empty(headers.traceparent), or_empty(headers.tracestate), or_empty(headers.request_id), call.since},
			{call.remote,
			 or_empty(headers.forwarded_for),
			 {or_empty(headers.request_id), or_empty(headers.tracing_id), or_empty(headers.traceparent)}}};
}

Outgoing outgoing_of(Reply reply)
{
	if (!reply.response)
		return {reply.code, std::move(reply.text), std::move(reply.retry_after)};
	const size_t size = reply.response->ByteSizeLong();
	if (size > INT32_MAX)
		return {GrpcCode::kResourceExhausted, "the response is too large for a message"};
	Outgoing outgoing{.framed = prefix_for(static_cast<uint32_t>(size))};
	outgoing.framed.resize(kPrefixBytes + size);
	reply.response->SerializeWithCachedSizesToArray(reinterpret_cast<uint8_t *>(outgoing.framed.data()) + kPrefixBytes);
	return outgoing;
}

/* The caller is told what is wrong with a message. From version 22 on, Protobuf writes to Abseil's log instead. */
void quiet_message_errors()
{
#if GOOGLE_PROTOBUF_VERSION < 4022000
	google::protobuf::SetLogHandler([](google::protobuf::LogLevel, const char *, int, const std::string &text) {
		spdlog::debug("protobuf: {}", text);
	});
#endif
}

/* A failure, such as a lack of memory, ends only its connection. */
template <class Work> void on_connection(Connection &connection, const Work &work)
{
	try {
		work();
	} catch (const std::exception &error) {
		spdlog::error("a gRPC connection failed: {}", error.what());
		connection.close();
	}
}

void send_answer(const Job &job, Outgoing outgoing)
{
	on_connection(*job.connection, [&] { job.connection->answer(*job.call, std::move(outgoing)); });
}

} /* namespace */

class Server::Running final : http::Listener::Protocol {
public:
	Running(const ServerOptions &options, std::shared_ptr<const Router> router)
		: router_(std::move(router)), offer_(offer_of(*router_, options)), drain_timeout_(options.drain_timeout),
		  most_(options.threads - 1), updates_(most_),
		  listener_(*this, options.threads, options.at_once, options.max_slow)
	{
		static std::once_flag once;
		std::call_once(once, quiet_message_errors);
		if (!listener_.arm(EPOLL_CTL_ADD, more_.get(), {EPOLLIN | EPOLLET, {.u64 = kMoreEvent}}))
			throw std::runtime_error("cannot wait for gRPC's events");
		const auto tls = options.tls
							 ? std::make_shared<http::TlsContext>(*options.tls, http::TlsContext::Protocol::kHttp2)
							 : nullptr;
		port_ = listener_.listen(listening_sockets(options), tls, std::bind_front(&Running::welcome, this));
	}

	uint16_t port() const { return port_; }

	void stop()
	{
		if (!listener_.drain(drain_timeout_))
			spdlog::warn("some gRPC calls did not end in time");
		for (const auto &connection : all_connections())
			connection->close();
		listener_.stop();
		drop_calls_given_up();
	}

private:
	/* ---- a worker ---- */

	void serve(epoll_event event) override
	{
		if (const std::shared_ptr<Connection> connection = find_connection(event.data.u64))
			on_connection(*connection, [&] { attend(event.data.u64, connection, event.events); });
		run_next();
	}

	std::shared_ptr<Connection> find_connection(uint64_t name)
	{
		const std::lock_guard lock(mutex_);
		const auto found = connections_.find(name);
		return found == connections_.end() ? nullptr : found->second;
	}

	void attend(uint64_t name, const std::shared_ptr<Connection> &connection, uint32_t events)
	{
		using Event = Connection::Event;
		Connection::Calls calls;
		const Connection::Progress progress =
			connection->go_on(events & kHangUps ? Event::kHangUp : Event::kReady, &calls);
		if (progress == Connection::Progress::kOver)
			return forget(name);
		if (progress == Connection::Progress::kUnfinished) /* this makes a new event */
			listener_.arm(EPOLL_CTL_MOD, connection->descriptor(), {kConnectionEvents, {.u64 = name}});
		for (std::shared_ptr<Incoming> &call : calls)
			line_up(std::make_unique<Job>(Job{connection, std::move(call), nullptr}));
	}

	void forget(uint64_t name)
	{
		const std::lock_guard lock(mutex_);
		connections_.erase(name);
	}

	bool is_update(const Job &job) const { return auth::is_change(router_->methods()[job.call->method].need); }

	/* Only health checks need no access, and they never block. */
	bool is_probe(const Job &job) const
	{
		return router_->methods()[job.call->method].need == auth::Need::kNothing &&
			   job.call->framed.size() <= kProbeBytes && most_unpacked_bytes(*job.call, kProbeBytes + 1) <= kProbeBytes;
	}

	void line_up(std::unique_ptr<Job> job)
	{
		if (is_probe(*job))
			return carry_out(*job);
		if (is_update(*job) && !job->call->claim) {
			job->place_in_line = offer_.memory->room.enter(job->call->framed.size() + kCallBytes);
			if (!job->place_in_line)
				return send_answer(*job, {GrpcCode::kUnavailable, scheduling::WaitingRoom::kRefusal});
		}
		const std::lock_guard lock(mutex_);
		waiting_.push_back(std::move(job));
	}

	void run_next()
	{
		std::unique_lock lock(mutex_);
		if (!can_run_more())
			return;
		std::unique_ptr<Job> job = std::move(waiting_.front());
		waiting_.pop_front();
		running_++;
		call_for_more(lock);
		if (is_update(*job)) {
			http::Listener::step_out();
			return finish_event(updates_.begin(job.release()));
		}
		carry_out(*job);
		finish_event(nullptr);
	}

	void take_over(bool has_update_turn) override { finish_event(has_update_turn ? updates_.end() : nullptr); }

	/* `update` has its turn, or is null. */
	void finish_event(Job *update)
	{
		for (; update; update = http::Listener::is_replaced() ? nullptr : updates_.end()) {
			http::Listener::note_update_turn();
			carry_out(*std::unique_ptr<Job>(update));
		}
		if (http::Listener::is_replaced())
			return;
		std::unique_lock lock(mutex_);
		running_--;
		call_for_more(lock);
	}

	bool can_run_more() const { return !waiting_.empty() && running_ < most_; }

	/* Unlocks. */
	void call_for_more(std::unique_lock<std::mutex> &lock) const
	{
		const bool is_needed = can_run_more();
		lock.unlock();
		if (is_needed)
			more_.raise();
	}

	void carry_out(Job &job) const
	{
		job.place_in_line.reset();
		if (!job.call->gone)
			on_connection(*job.connection, [&] { job.connection->answer(*job.call, handle(*job.call)); });
	}

	Outgoing handle(const Incoming &call) const
	{
		scheduling::Worker::Request running([&call] { return &call.gone; }, call.since);
		scheduling::MemoryAccount account(offer_.memory->running, likely_collection(call));
		account.limit_waits(call.deadline);
		try {
			account.reserve_for_body(most_unpacked_bytes(call, offer_.max_message_bytes));
		} catch (const model::Error &error) {
			return {grpc_code(error.kind()), error.what()};
		}
		std::string buffer;
		const Unpacked request = unpack(call.framed, call.headers, offer_.max_message_bytes, &buffer);
		if (request.refusal.code != GrpcCode::kOk)
			return request.refusal;
		thread_local const std::unique_ptr<char[]> block(new char[kArenaBytes]);
		google::protobuf::ArenaOptions options;
		options.initial_block = block.get();
		options.initial_block_size = kArenaBytes;
		google::protobuf::Arena arena(options);
		Reply reply =
			router_->handle(call.method, metadata_of(call), {call.deadline, &call.gone}, request.message, arena);
		running.has_succeeded = reply.code == GrpcCode::kOk;
		Outgoing outgoing = outgoing_of(std::move(reply));
		arena.Reset();
		outgoing = packed(std::move(outgoing), call.headers);
		outgoing.claim = account.close(outgoing.framed.size());
		return outgoing;
	}

	/* ---- the thread in front ---- */

	Urgency watch(SteadyClock::time_point now) override
	{
		const bool was_connected = has_connections(); /* if not, all calls that wait are dropped below */
		for (const auto &connection : all_connections())
			on_connection(*connection, [&] { connection->watch(now); });
		drop_calls_given_up();
		if (offer_.memory->bodies.waiting() > 0)
			return Urgency::kSoon;
		return was_connected ? Urgency::kUsual : Urgency::kIdle;
	}

	bool has_connections() override
	{
		const std::lock_guard lock(mutex_);
		return !connections_.empty();
	}

	void welcome(int descriptor, http::TlsContext::Context tls)
	{
		auto connection = std::make_shared<Connection>(descriptor, std::move(tls), offer_);
		const std::lock_guard lock(mutex_);
		const uint64_t name = next_name_++;
		if (listener_.arm(EPOLL_CTL_ADD, descriptor, {kConnectionEvents, {.u64 = name}}))
			connections_.emplace(name, std::move(connection));
	}

	void begin_draining() override
	{
		for (const auto &connection : all_connections())
			on_connection(*connection, [&] { connection->drain(); });
	}

	std::vector<std::shared_ptr<Connection>> all_connections()
	{
		std::vector<std::shared_ptr<Connection>> all;
		const std::lock_guard lock(mutex_);
		all.reserve(connections_.size());
		for (const auto &named : connections_)
			all.push_back(named.second);
		return all;
	}

	/* Of those that have not begun. */
	void drop_calls_given_up()
	{
		const SteadyClock::time_point now = SteadyClock::now();
		const auto is_given_up = [now](const Job &job) { return job.call->gone || now >= job.call->deadline; };
		std::vector<std::unique_ptr<Job>> dropped;
		for (Job *job : updates_.take_out(is_given_up))
			dropped.emplace_back(job);
		{
			const std::lock_guard lock(mutex_);
			for (std::unique_ptr<Job> &job : waiting_)
				if (is_given_up(*job))
					dropped.push_back(std::move(job));
			std::erase(waiting_, nullptr);
		}
		for (const std::unique_ptr<Job> &job : dropped)
			send_answer(*job, {GrpcCode::kDeadlineExceeded, "the deadline passed while the call waited"});
	}

	const std::shared_ptr<const Router> router_;
	const Offer offer_;
	const std::chrono::seconds drain_timeout_;
	const size_t most_; /* handlers at a time */
	uint16_t port_ = 0;
	const http::Signal more_;
	scheduling::UpdateTurns<Job> updates_; /* owns the jobs in its line */

	std::mutex mutex_; /* never held together with a connection's */
	std::unordered_map<uint64_t, std::shared_ptr<Connection>> connections_;
	uint64_t next_name_ = kFirstConnection;
	std::deque<std::unique_ptr<Job>> waiting_;
	size_t running_ = 0;

	http::Listener listener_; /* last: its threads use the others */
};

Server::Server(const ServerOptions &options, std::shared_ptr<const Router> router)
	: running_(std::make_unique<Running>(options, std::move(router)))
{
}

Server::~Server()
{
	stop();
}

uint16_t Server::port() const
{
	return running_->port();
}

void Server::stop()
{
	running_->stop();
}

} /* namespace vecext::api::grpc */
