/*
 * network.cpp: routes incoming calls, and keeps the links and the tunnel equal to the book.
 */
#include "peer/network.h"

#include <spdlog/spdlog.h>

#include "peer/admission.h"
#include "peer/links.h"
#include "peer/tunnel.h"
#include "peer/rpc/library.h"
#include "peer/rpc/server.h"
#include "tracing/trace.h"

namespace vecext::peer {

namespace {

constexpr std::string_view kHello = "Peers/Hello", kRaft = "Peers/Raft";

/* Greetings and the tunnel have their own pools after the five of Pool, so neither load nor
 * drain() holds them up. */
constexpr size_t kHandlerPools = 5, kHelloPool = 5, kRaftPool = 6;
constexpr unsigned kHelloThreads = 4, kRaftStreams = 512;
constexpr unsigned kEtcdThreads = 256; /* each peer without a vote keeps one waiting */

class Unaddressed final : public rpc::Pending {
public:
	explicit Unaddressed(PeerId peer) : peer_(peer) {}

	bool wait_until(rpc::Clock::time_point) override { return true; }

	std::string await() override
	{
		throw TransportError(model::ErrorKind::kInternal, "Peer " + std::to_string(peer_) + " has no known address",
							 Delivery::kNotSent);
	}

private:
	const PeerId peer_;
};

std::string outcome_of(const Handler &handler, std::string_view request, const Caller &caller)
{
	try {
		return encode_answer(handler(request, caller));
	} catch (const model::Error &error) {
		tracing::current().fail(error.what());
		return encode_error(error);
	} catch (const std::exception &error) {
		tracing::current().fail(error.what());
		return encode_error(model::internal(error.what()));
	}
}

/* The spans go back to the caller, which learns only at its end whether its trace is worth keeping. */
rpc::Answer traced(rpc::Answer answer, std::string_view path, const Introduction &from, PeerId self)
{
	if (!from.trace.trace)
		return answer;
	return [answer = std::move(answer), path, self, caller = from.trace, wants_plans = from.wants_plans,
			since = rpc::Clock::now()](std::string_view request) {
		tracing::Trace trace(caller, since);
		trace.recorder().rename(0, path.substr(path.rfind('.') + 1));
		trace.root().set_text(tracing::kPeerKey, std::to_string(self));
		if (wants_plans)
			trace.recorder().want_plans();
		std::string outcome = answer(request);
		trace.root().end();
		append_spans(&outcome, trace.recorder().record().spans);
		return outcome;
	};
}

} /* namespace */

class Network::Parts {
public:
	struct Method {
		Pool pool;
		Handler handler;
		Audience audience;
	};

	std::atomic<uint32_t> level_limit = model::kHighestLevel;

	explicit Parts(NetworkOptions given)
		: options(std::move(given)), book(options.directory), admission(options, book),
		  links(options, [this](Link &link) { greet(link); }),
		  tunnel(options.directory, options.peer_id, [this](PeerId peer) { return open_raft(peer); })
	{
		links.follow(book.all());
	}

	void add(std::string_view name, Method method)
	{
		const std::lock_guard lock(methods_mutex_);
		if (!methods_.emplace(path_of(name), std::move(method)).second)
			throw std::logic_error(std::string(name) + " is served twice");
	}

	void turn_away(std::string_view name, const std::string &reason)
	{
		const std::lock_guard lock(methods_mutex_);
		closed_[path_of(name)] = reason;
	}

	rpc::Route route(const rpc::Arrival &arrival)
	{
		const Introduction from = admission.check(arrival.header, arrival.method);
		if (arrival.method == hello_path_) {
			Admission::check_not_newcomer(from); /* a removed peer may ask, and so learns of its removal */
			return {kHelloPool, [this](std::string_view request) { return answer_hello(request); }};
		}
		if (arrival.method == raft_path_) {
			admission.check_member(from);
			return {kRaftPool, [this, peer = from.peer](rpc::Stream &stream) { tunnel.serve(stream, peer); }};
		}
		const Method &method = find(arrival.method);
		if (method.audience == Audience::kMembers)
			admission.check_member(from);
		const Caller caller{from.peer, arrival.ip, arrival.deadline};
		const auto answer = [&method, caller](std::string_view request) {
			return outcome_of(method.handler, request, caller);
		};
		return {static_cast<size_t>(method.pool), traced(answer, arrival.method, from, options.peer_id)};
	}

	/* Every step runs each time, so that the next greeting repeats one that failed. */
	void learn(const std::vector<Address> &addresses)
	{
		{
			const std::lock_guard lock(learning_);
			const bool has_changed = book.merge(addresses);
			const std::vector<Address> all = book.all();
			links.follow(all);
			if (has_changed)
				greet_all();
			tunnel.follow(all);
		}
		book.save();
	}

	void greet_all()
	{
		if (port != 0 && !admission.cluster_id().empty())
			links.greet_all();
	}

	const NetworkOptions options;
	AddressBook book;
	Admission admission;
	Links links;
	Tunnel tunnel;
	std::atomic<uint16_t> port = 0;
	std::mutex server_mutex;
	std::unique_ptr<rpc::Server> server;

private:
	const Method &find(std::string_view path)
	{
		const std::lock_guard lock(methods_mutex_);
		if (const auto closed = closed_.find(path); closed != closed_.end())
			throw rpc::Failure(rpc::Code::kAborted, closed->second);
		const auto found = methods_.find(path);
		if (found == methods_.end())
			throw rpc::Failure(rpc::Code::kAborted, "it does not serve " + std::string(path) + " yet");
		return found->second;
	}

	std::unique_ptr<rpc::Stream> open_raft(PeerId peer) const
	{
		const std::shared_ptr<Link> link = links.find(peer);
		if (!link)
			throw std::runtime_error("it has no known address");
		return link->open(kRaft, admission.introduce(peer), {rpc::Clock::time_point::max(), &link->retired});
	}

	/* A greeting names no intended peer: when peers have swapped addresses, the answer says so. */
	void greet(Link &link)
	{
		const Deadline deadline(rpc::Clock::now() + options.connection_timeout, &link.retired);
		const Hello answer = decode_hello(link.start(kHello, admission.introduce({}), own_hello(), deadline)->await());
		hear(answer.addresses);
		if (link.peer().value_or(answer.peer) != answer.peer)
			throw std::runtime_error(link.name() + " is unavailable: the address now belongs to peer " +
									 std::to_string(answer.peer));
	}

	std::string answer_hello(std::string_view request)
	{
		hear(decode_hello(request).addresses);
		return encode_answer(own_hello());
	}

	std::string own_hello() const { return encode_hello({options.peer_id, book.all()}); }

	/* About this peer, others can only tell us that its membership has ended, or that a copy of its
	 * storage has started. */
	void hear(const std::vector<Address> &theirs)
	{
		const std::optional<Address> own = book.find(options.peer_id);
		std::vector<Address> news;
		for (const Address &address : theirs) {
			if (address.peer != options.peer_id || (own && address.member == own->member && !address.removed))
				news.push_back(address);
			else if (own && (address.member > own->member || (address.member == own->member && address.removed)))
				news.emplace_back(*own).removed = true;
		}
		try {
			learn(news);
			disk_fails_ = false;
		} catch (const std::system_error &error) {
			if (!disk_fails_.exchange(true))
				spdlog::warn("Addresses of peers: {}", error.what());
		}
	}

	const std::string hello_path_ = path_of(kHello), raft_path_ = path_of(kRaft);
	std::mutex methods_mutex_, learning_;
	std::map<std::string, Method, std::less<>> methods_;     /* entries never change or leave */
	std::map<std::string, std::string, std::less<>> closed_; /* the reasons, by method */
	std::atomic<bool> disk_fails_ = false;
};

Network::Network(NetworkOptions options) : parts_(std::make_unique<Parts>(std::move(options))) {}

Network::~Network()
{
	stop();
}

const NetworkOptions &Network::options() const
{
	return parts_->options;
}

uint32_t Network::level() const
{
	return std::min(parts_->level_limit.load(), options().levels.highest);
}

void Network::limit_level(uint32_t level)
{
	parts_->level_limit = level;
}

void Network::serve(std::string_view method, Pool pool, Handler handler, Audience audience)
{
	parts_->add(method, {pool, std::move(handler), audience});
}

void Network::turn_away(std::string_view method, const std::string &reason)
{
	parts_->turn_away(method, reason);
}

void Network::start()
{
	const NetworkOptions &own = options();
	if (own.tls && own.tls->client_ca.empty())
		throw std::runtime_error("TLS between peers needs tls.ca_cert");
	const rpc::ServerOptions server{
		.host = own.host,
		.port = own.port,
		.tls = own.tls,
		.pools = {own.threads, kEtcdThreads, own.threads, own.threads, own.threads, kHelloThreads, kRaftStreams},
		.silence_timeout = own.silence_timeout};
	parts_->learn({}); /* opens the tunnel's sockets for the stored book */
	const std::lock_guard lock(parts_->server_mutex);
	parts_->server =
		std::make_unique<rpc::Server>(server, [this](const rpc::Arrival &arrival) { return parts_->route(arrival); });
	parts_->port = parts_->server->port();
	if (!own.tls && !parts_->admission.wants_key())
		spdlog::warn("Peers are not authenticated: anyone who reaches {} can read and change all data. "
					 "Set cluster.p2p.enable_tls, or service.api_key with service.enforce_internal_auth",
					 rpc::address_of(own.host, port()));
	parts_->greet_all();
}

uint16_t Network::port() const
{
	return parts_->port;
}

void Network::drain()
{
	const std::lock_guard lock(parts_->server_mutex);
	if (parts_->server)
		parts_->server->drain(kHandlerPools, options().drain_timeout);
}

void Network::stop()
{
	drain();
	const std::lock_guard lock(parts_->server_mutex);
	parts_->links.stop();
	parts_->tunnel.stop();
	parts_->server.reset();
}

void Network::set_cluster_id(const std::string &id)
{
	parts_->admission.set_cluster_id(id);
	parts_->greet_all();
}

void Network::require_level(uint32_t level)
{
	parts_->admission.require_level(level);
}

std::optional<PeerId> Network::expected_peer() const
{
	return parts_->admission.expected_peer();
}

size_t Network::early_callers(std::string_view method) const
{
	return parts_->admission.early_callers(path_of(method));
}

std::optional<Rival> Network::rival() const
{
	return parts_->admission.rival();
}

std::string Network::call(PeerId peer, std::string_view method, std::string request, Deadline deadline)
{
	return start_call(peer, method, std::move(request), deadline)->await();
}

PendingCall Network::start_call(PeerId peer, std::string_view method, std::string request, Deadline deadline)
{
	const std::shared_ptr<Link> link = parts_->links.find(peer);
	if (!link)
		return std::make_unique<Unaddressed>(peer);
	return link->start(method, parts_->admission.introduce(peer), std::move(request), deadline);
}

std::string Network::call_uri(const std::string &uri, std::string_view method, std::string request, Deadline deadline)
{
	const auto link = std::make_shared<Link>(options(), uri, std::nullopt);
	return link->start(method, parts_->admission.introduce({}), std::move(request), deadline)->await();
}

void Network::learn(const std::vector<Address> &addresses)
{
	parts_->learn(addresses);
}

void Network::forget(PeerId peer)
{
	if (std::optional<Address> address = parts_->book.find(peer)) {
		address->removed = true;
		learn({*address});
	}
}

std::vector<Address> Network::addresses() const
{
	return parts_->book.all();
}

bool Network::was_removed() const
{
	const std::optional<Address> own = parts_->book.find(options().peer_id);
	return own && own->removed;
}

std::chrono::milliseconds Network::silence(PeerId peer) const
{
	if (peer == options().peer_id)
		return {};
	const std::shared_ptr<Link> link = parts_->links.find(peer);
	return link ? link->silence() : std::chrono::hours(24);
}

std::map<std::string, model::SendFailures> Network::send_failures() const
{
	return parts_->links.failures();
}

} /* namespace vecext::peer */
