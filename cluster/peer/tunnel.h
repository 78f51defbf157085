/*
 * tunnel.h: carries etcd's connections between peers.
 *
 *   our etcd -> socket "p7-2:1" -> Tunnel == Peers/Raft ==> Tunnel of peer 7 -> socket "p7-2:1" -> its etcd
 *
 * Each connection is one stream, with two threads at each end. When one side closes, the
 * other gets what was written and is then closed too. Safe to use from many threads.
 */
#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "base/scheduling/thread_pool.h"
#include "peer/address.h"
#include "peer/rpc/call.h"

namespace vecext::peer {

class Tunnel {
public:
	/* Opens a stream that reaches the peer's serve(), or throws. */
	using Open = std::function<std::unique_ptr<rpc::Stream>(PeerId)>;

	Tunnel(std::string directory, PeerId own_id, Open open);
	~Tunnel() { stop(); }

	/* Listens for every other member in the book, and disconnects the removed ones. The sockets
	 * get the directory's owner. Throws std::system_error. */
	void follow(const std::vector<Address> &book);

	/* Joins the stream to our etcd until either ends. Throws std::system_error while etcd is down. */
	void serve(rpc::Stream &stream, PeerId caller);

	/* Closes everything for good. Running calls of serve() return soon. */
	void stop();

private:
	class Listener;
	class Connection;

	void listen_on(const std::map<std::string, PeerId> &sockets); /* with mutex_ held */
	void accept_all(const Listener &listener, PeerId peer);
	void forward(int socket, PeerId peer);

	const std::string directory_;
	const PeerId own_id_;
	const Open open_;
	std::mutex mutex_;
	bool stopped_ = false;
	std::string own_socket_;
	std::map<std::string, std::shared_ptr<Listener>> listeners_; /* by socket name */
	std::set<const Connection *> connections_;
	scheduling::ThreadPool threads_;
};

} /* namespace vecext::peer */
