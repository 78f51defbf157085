/*
 * server.cpp: workers on one epoll.
 *
 * A connection stays in the epoll while its calls run, so other workers read its next calls and
 * notice a caller who goes away. An event names a connection by a number, because the connection
 * may have ended since. Each event lets a worker run one call. While more calls wait, `more_` makes
 * another event.
 */
#include "api/grpc/server.h"

#include <google/protobuf/stubs/logging.h>
#include <poll.h>
#include <spdlog/spdlog.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>

#include <condition_variable>
#include <deque>
#include <mutex>
#include <set>
#include <stdexcept>
#include <thread>

#include "api/grpc/connection.h"
#include "api/grpc/framing.h"
#include "api/http/port.h"
#include "api/http/tls.h"
#include "base/scheduling/gate.h"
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

constexpr int kWatchMilliseconds = 100;

/* What an event of the epoll names. */
constexpr uint64_t kEndEvent = 0, kMoreEvent = 1, kFirstConnection = 2;

constexpr uint32_t kHangUps = EPOLLRDHUP | EPOLLHUP | EPOLLERR;
constexpr uint32_t kConnectionEvents = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET;

/* A call from its arrival until its answer. */
struct Job {
	std::shared_ptr<Connection> connection;
	std::shared_ptr<Incoming> call;
	std::shared_ptr<void> place_in_line; /* of an update that has not begun */
};

Offer offer_of(const Router &router, uint64_t max_message_bytes)
{
	Offer offer{{}, {}, std::min<uint64_t>(max_message_bytes, INT32_MAX)};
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
std::vector<http::Descriptor> listening_sockets(const ServerOptions &options)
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
			{or_empty(headers.traceparent), or_empty(headers.tracestate), or_empty(headers.request_id), call.since}};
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

/* What is wrong with a message its caller is told. */
void log_message_error(google::protobuf::LogLevel, const char *, int, const std::string &text)
{
	spdlog::debug("protobuf: {}", text);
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

class Server::Running {
public:
	Running(const ServerOptions &options, std::shared_ptr<const Router> router)
		: router_(std::move(router)), offer_(offer_of(*router_, options.max_message_bytes)),
		  drain_timeout_(options.drain_timeout), most_(options.threads - 1),
		  max_waiting_bytes_(options.max_waiting_bytes), sockets_(listening_sockets(options)),
		  port_(http::port_of(sockets_.front().get())),
		  gate_(options.threads, options.at_once ? options.at_once : options.threads), updates_(most_)
	{
		static std::once_flag once;
		std::call_once(once, [] { google::protobuf::SetLogHandler(log_message_error); });
		if (options.tls)
			tls_ = std::make_unique<http::TlsContext>(*options.tls, http::TlsContext::Protocol::kHttp2);
		if (!listen_to(end_.get(), kEndEvent, EPOLLIN, EPOLL_CTL_ADD) ||
			!listen_to(more_.get(), kMoreEvent, EPOLLIN | EPOLLET, EPOLL_CTL_ADD))
			throw std::runtime_error("cannot wait for gRPC's events");
		for (unsigned i = 0; i < options.threads; i++)
			workers_.emplace_back([this, i] { work(i); });
		front_ = std::thread([this] { watch(); });
	}

	~Running() { stop(); }

	uint16_t port() const { return port_; }

	void stop()
	{
		if (workers_.empty())
			return;
		is_draining_ = true;
		http::wake(change_);
		{
			std::unique_lock lock(mutex_);
			if (!emptied_.wait_for(lock, drain_timeout_, [this] { return !is_listening_ && connections_.empty(); }))
				spdlog::warn("some gRPC calls did not end in time");
		}
		has_ended_ = true;
		http::wake(change_);
		front_.join();
		for (const auto &connection : all_connections())
			connection->close();
		http::wake(end_);
		gate_.close();
		for (std::thread &worker : workers_)
			worker.join();
		workers_.clear();
		drop_calls_given_up();
	}

private:
	static http::Descriptor new_event() { return http::checked(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK), "eventfd"); }

	bool listen_to(int descriptor, uint64_t name, uint32_t events, int operation) const
	{
		epoll_event event{};
		event.events = events;
		event.data.u64 = name;
		return epoll_ctl(epoll_.get(), operation, descriptor, &event) == 0;
	}

	/* ---- a worker ---- */

	void work(unsigned worker)
	{
		while (gate_.enter(worker)) {
			epoll_event event{};
			while (epoll_wait(epoll_.get(), &event, 1, -1) < 1) /* interrupted */
				;
			const uint64_t name = event.data.u64;
			if (name == kEndEvent)
				return;
			gate_.begin(worker);
			if (const std::shared_ptr<Connection> connection = find_connection(name))
				on_connection(*connection, [&] { attend(name, connection, event.events); });
			run_next(worker);
			gate_.end(worker);
		}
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
			listen_to(connection->descriptor(), name, kConnectionEvents, EPOLL_CTL_MOD);
		for (std::shared_ptr<Incoming> &call : calls)
			line_up(std::make_unique<Job>(Job{connection, std::move(call), nullptr}));
	}

	void forget(uint64_t name)
	{
		const std::lock_guard lock(mutex_);
		connections_.erase(name);
		emptied_.notify_all();
	}

	bool is_update(const Job &job) const { return auth::is_change(router_->methods()[job.call->method].need); }

	/* Only health checks need no access, and they never block. */
	bool is_probe(const Job &job) const
	{
		return router_->methods()[job.call->method].need == auth::Need::kNothing &&
			   job.call->framed.size() <= kProbeBytes;
	}

	/* An update that finds room in the line may be as large as a message may be. */
	void line_up(std::unique_ptr<Job> job)
	{
		if (is_probe(*job))
			return carry_out(*job);
		if (is_update(*job)) {
			const uint64_t bytes = job->call->framed.size() + kCallBytes;
			const bool has_room = waiting_bytes_.fetch_add(bytes) < max_waiting_bytes_;
			job->place_in_line = {nullptr, [this, bytes](void *) { waiting_bytes_ -= bytes; }};
			if (!has_room) {
				job->place_in_line.reset();
				return send_answer(*job, {GrpcCode::kUnavailable, "Too many updates wait for others: try again later"});
			}
		}
		const std::lock_guard lock(mutex_);
		waiting_.push_back(std::move(job));
	}

	void run_next(unsigned worker)
	{
		std::unique_lock lock(mutex_);
		if (!can_run_more())
			return;
		std::unique_ptr<Job> job = std::move(waiting_.front());
		waiting_.pop_front();
		running_++;
		call_for_more(lock);
		if (is_update(*job)) {
			gate_.step_out(worker);
			for (job.reset(updates_.begin(job.release())); job; job.reset(updates_.end()))
				carry_out(*job);
		} else {
			carry_out(*job);
		}
		lock.lock();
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
			http::wake(more_);
	}

	void carry_out(Job &job) const
	{
		job.place_in_line.reset();
		if (!job.call->gone)
			on_connection(*job.connection, [&] { job.connection->answer(*job.call, handle(*job.call)); });
	}

	Outgoing handle(const Incoming &call) const
	{
		std::string buffer;
		const Unpacked request = unpack(call.framed, call.headers, offer_.max_message_bytes, &buffer);
		if (request.refusal.code != GrpcCode::kOk)
			return request.refusal;
		thread_local const std::unique_ptr<char[]> block(new char[kArenaBytes]);
		google::protobuf::ArenaOptions options;
		options.initial_block = block.get();
		options.initial_block_size = kArenaBytes;
		google::protobuf::Arena arena(options);
		return outgoing_of(
			router_->handle(call.method, metadata_of(call), {call.deadline, &call.gone}, request.message, arena));
	}

	/* ---- the thread in front ---- */

	void watch()
	{
		while (!has_ended_) {
			std::vector<pollfd> sources = {{change_.get(), POLLIN, 0}};
			for (const http::Descriptor &socket : sockets_)
				sources.push_back({socket.get(), POLLIN, 0});
			poll(sources.data(), sources.size(), needs_watch() ? kWatchMilliseconds : -1);
			uint64_t ignored = 0;
			[[maybe_unused]] const ssize_t got = read(change_.get(), &ignored, sizeof(ignored));
			const SteadyClock::time_point now = SteadyClock::now();
			if (tls_)
				tls_->reload_if_due(now);
			for (size_t i = 1; i < sources.size(); i++)
				if (sources[i].revents)
					http::accept_all(sources[i].fd, [this](int descriptor) { welcome(descriptor); });
			if (is_draining_ && !sockets_.empty())
				begin_draining();
			for (const auto &connection : all_connections())
				connection->watch(now);
			drop_calls_given_up();
		}
	}

	bool needs_watch()
	{
		const std::lock_guard lock(mutex_);
		return !connections_.empty() || waiting_bytes_ > 0;
	}

	void welcome(int descriptor)
	{
		try {
			auto connection = std::make_shared<Connection>(descriptor, tls_ ? tls_->current() : nullptr, offer_);
			const std::lock_guard lock(mutex_);
			const uint64_t name = next_name_++;
			if (listen_to(descriptor, name, kConnectionEvents, EPOLL_CTL_ADD))
				connections_.emplace(name, std::move(connection));
		} catch (const std::exception &error) {
			spdlog::error("a gRPC connection failed: {}", error.what());
		}
	}

	void begin_draining()
	{
		sockets_.clear();
		for (const auto &connection : all_connections())
			on_connection(*connection, [&] { connection->drain(); });
		const std::lock_guard lock(mutex_);
		is_listening_ = false;
		emptied_.notify_all();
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
	const uint64_t max_waiting_bytes_;
	std::vector<http::Descriptor> sockets_; /* of the thread in front */
	const uint16_t port_;
	std::unique_ptr<http::TlsContext> tls_; /* null: plain */
	const http::Descriptor epoll_ = http::checked(epoll_create1(EPOLL_CLOEXEC), "epoll");
	const http::Descriptor end_ = new_event(), more_ = new_event(), change_ = new_event();
	scheduling::Gate gate_;
	scheduling::UpdateTurns<Job> updates_; /* owns the jobs in its line */
	std::atomic<uint64_t> waiting_bytes_ = 0;
	std::atomic<bool> is_draining_ = false, has_ended_ = false;

	std::mutex mutex_; /* never held together with a connection's */
	std::condition_variable emptied_;
	std::unordered_map<uint64_t, std::shared_ptr<Connection>> connections_;
	uint64_t next_name_ = kFirstConnection;
	bool is_listening_ = true;
	std::deque<std::unique_ptr<Job>> waiting_;
	size_t running_ = 0;

	std::vector<std::thread> workers_;
	std::thread front_;
};

Server::Server(const ServerOptions &options, std::shared_ptr<const Router> router)
	: running_(std::make_unique<Running>(options, std::move(router)))
{
}

Server::~Server() = default;

uint16_t Server::port() const
{
	return running_->port();
}

void Server::stop()
{
	running_->stop();
}

} /* namespace vecext::api::grpc */
