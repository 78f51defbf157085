/*
 * network.h: calls between the peers of a cluster, as bytes.
 *
 * A Network serves this peer's methods and calls those of others by peer id. It keeps the
 * address book, greets every peer in it each second, and tunnels etcd's connections to
 * them. README.md describes the protocol. Safe to use from many threads.
 */
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "model/cluster_status.h"
#include "model/error.h"
#include "model/levels.h"
#include "peer/address.h"
#include "peer/rpc/client.h"

namespace vecext::peer {

using model::Deadline;

/* The levels of the peer protocol that a version speaks. Two peers need one in common. */
struct Levels {
	uint32_t lowest = model::kLowestLevel, highest = model::kHighestLevel;
};

struct NetworkOptions {
	PeerId peer_id = 0;
	std::string host = "127.0.0.1";
	uint16_t port = 0; /* 0: any free one */
	/* etcd's working directory, for the address book and the tunnel's sockets. It must exist before
	 * the first learn(). "": the book stays in memory, and there is no tunnel. */
	std::string directory{};
	std::string bootstrap{}; /* one more URI to greet while a peer is unreachable */
	std::optional<files::TlsFiles> tls{};
	std::string api_key{}, alt_api_key{};
	bool enforce_internal_auth = true;
	std::string version{}; /* of vecextd, for error messages */
	Levels levels{};
	unsigned connection_pool_size = 2;
	unsigned threads = 32;                         /* at most, in each pool; they start on demand */
	std::chrono::milliseconds grpc_timeout{60000}; /* of a call without a deadline */
	std::chrono::milliseconds connection_timeout{2000};
	std::chrono::milliseconds silence_timeout{5000}; /* calls to a frozen peer fail after it */
	std::chrono::milliseconds ping_period{1000};
	std::chrono::milliseconds drain_timeout{30000};
};

/* What a method waits for. A handler may call only methods of an earlier pool; otherwise two
 * busy peers could wait for each other for ever. */
enum class Pool : uint8_t {
	kQuick,       /* this peer, for two seconds at most */
	kEtcd,        /* this peer's etcd, on behalf of a peer without one */
	kReplication, /* this peer's PostgreSQL, on behalf of a shard's leader */
	kStorage,     /* this peer's PostgreSQL */
	kPeers,       /* other peers or consensus */
};

/* Who may call a method. Everyone needs the key and the certificate. */
enum class Audience : uint8_t { kMembers, kNewcomersToo };

struct Caller {
	PeerId peer = 0;
	std::string ip{};    /* "10.0.0.7" or "::1" */
	Deadline deadline{}; /* `gone` is valid until the handler returns */
};

/* Another cluster, which takes this peer's address for that of its own peer `expected`. */
struct Rival {
	std::string cluster;
	PeerId expected = 0;
};

/* The caller gets a model::Error as it was thrown, and any other exception as kInternal. */
using Handler = std::function<std::string(std::string_view request, const Caller &caller)>;

enum class Delivery : uint8_t {
	kNotSent, /* the handler did not run: the peer is down, starting or stopping */
	kRefused, /* it did not run: wrong key, cluster, peer or level, or the caller was removed */
	kUnknown, /* it may have run, and may still be running */
};

/* No answer came from the handler. The kind is kTimeout if the deadline is over, else kInternal. */
class TransportError : public model::Error {
public:
	TransportError(model::ErrorKind kind, const std::string &text, Delivery delivery)
		: Error(kind, text), delivery_(delivery)
	{
	}

	Delivery delivery() const { return delivery_; }

private:
	Delivery delivery_;
};

/* A call under way. Its await() throws as Network::call() does. Destroying it cancels the call. */
using PendingCall = std::unique_ptr<rpc::Pending>;

/* Methods are named like "Shards/Read". */
class Network {
public:
	/* Reads the address book. Throws std::runtime_error if it is damaged. */
	explicit Network(NetworkOptions options);
	~Network(); /* stops */

	Network(const Network &) = delete;
	Network &operator=(const Network &) = delete;

	const NetworkOptions &options() const;

	/* The highest level whose features this peer can serve. It still speaks all levels of its options. */
	uint32_t level() const;
	void limit_level(uint32_t level);

	/* Before or after start(). The handler may run until drain() or stop() returns. */
	void serve(std::string_view method, Pool pool, Handler handler, Audience audience = Audience::kMembers);

	/* Calls of this method fail as if this peer were down, with `reason` in their text. */
	void turn_away(std::string_view method, const std::string &reason);

	/* Listens. Throws std::runtime_error, naming the address or file, when it cannot. */
	void start();
	uint16_t port() const; /* after start() */

	/* Turns new calls away and waits for the handlers; after drain_timeout their callers count as
	 * gone. Outgoing calls, greetings and the tunnel go on. */
	void drain();

	/* Drains, then closes the port and the tunnel. A Network does not start again. */
	void stop();

	/* Until it has one, this peer is a newcomer and serves nobody. */
	void set_cluster_id(const std::string &id);

	/* From now on, peers that lack this level neither call nor are called. */
	void require_level(uint32_t level);

	/* Whom the members of a cluster tried to reach here while this peer was a newcomer. */
	std::optional<PeerId> expected_peer() const;
	/* How many other newcomers called this method in that time. */
	size_t early_callers(std::string_view method) const;
	/* The first that has called since then. */
	std::optional<Rival> rival() const;

	/* Throws the handler's model::Error, or a TransportError. */
	std::string call(PeerId peer, std::string_view method, std::string request, Deadline deadline = {});

	/* Neither waits nor uses a thread. If a connection must be made first, waiting sends the request. */
	PendingCall start_call(PeerId peer, std::string_view method, std::string request, Deadline deadline = {});

	/* Calls whichever peer listens there. */
	std::string call_uri(const std::string &uri, std::string_view method, std::string request, Deadline deadline = {});

	/* Takes in the addresses that are newer than the book's, this peer's own too. On return they are
	 * on disk and have their tunnel sockets; greetings spread them. Throws std::runtime_error if the
	 * disk fails; the addresses are in use all the same, and the write is tried again. */
	void learn(const std::vector<Address> &addresses);

	/* Marks the peer's present address as removed, as learn() would. */
	void forget(PeerId peer);

	/* The whole book, with this peer and the removed ones. */
	std::vector<Address> addresses() const;

	/* Whether the book says so of this peer. A peer that was away hears it with its first greeting. */
	bool was_removed() const;

	/* The time since the peer last answered a greeting or a call, or since its address became known.
	 * It reaches ping_period for a healthy peer. A day for a peer without an address. */
	std::chrono::milliseconds silence(PeerId peer) const;
	bool is_silent(PeerId peer) const
	{
		return peer != options().peer_id && silence(peer) >= options().silence_timeout;
	}

	std::map<std::string, model::SendFailures> send_failures() const; /* by URI */

private:
	class Parts;
	std::unique_ptr<Parts> parts_;
};

} /* namespace vecext::peer */
