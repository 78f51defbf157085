/*
 * tunnel.cpp: Unix sockets, and the copying between a socket and a stream.
 */
#include "peer/tunnel.h"

#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <array>

#include "base/files/descriptor.h"

namespace vecext::peer {

namespace {

constexpr size_t kChunkBytes = 64 << 10;

/* After running out of descriptors or threads. */
constexpr auto kAcceptPause = std::chrono::milliseconds(500);

int new_socket()
{
	return files::checked(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0), "create", "a socket");
}

/* `action` is bind or connect. */
template <class Action>
int at_name(Action action, int socket, const files::Directory &directory, const std::string &name)
{
	sockaddr_un address{AF_UNIX, {}};
	directory.short_path(name).copy(address.sun_path, sizeof(address.sun_path) - 1);
	return action(socket, reinterpret_cast<const sockaddr *>(&address), sizeof(address));
}

bool send_all(int socket, std::string_view bytes)
{
	while (!bytes.empty()) {
		const ssize_t sent = TEMP_FAILURE_RETRY(::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL));
		if (sent < 0)
			return false;
		bytes.remove_prefix(sent);
	}
	return true;
}

} /* namespace */

class Tunnel::Listener {
public:
	Listener(const std::string &directory, const std::string &name)
		: directory_(directory), name_(name), socket_(new_socket())
	{
		const std::string path = directory + "/" + name;
		::unlinkat(directory_.get(), name.c_str(), 0); /* left by a crash */
		files::checked(at_name(::bind, socket_.get(), directory_, name), "bind", path);
		struct stat owner {};
		files::checked(::fstat(directory_.get(), &owner), "examine", directory);
		if (::geteuid() == 0) /* etcd then runs as another user */
			files::checked(::fchownat(directory_.get(), name.c_str(), owner.st_uid, owner.st_gid, AT_SYMLINK_NOFOLLOW),
						   "change the owner of", path);
		files::checked(::listen(socket_.get(), SOMAXCONN), "listen on", path);
	}

	/* Null once it is closed. */
	std::shared_ptr<files::Descriptor> accept() const
	{
		const int socket = TEMP_FAILURE_RETRY(::accept4(socket_.get(), nullptr, nullptr, SOCK_CLOEXEC));
		if (socket < 0 && closed_)
			return nullptr;
		return std::make_shared<files::Descriptor>(files::checked(socket, "accept a connection on", name_));
	}

	void close()
	{
		closed_ = true;
		::unlinkat(directory_.get(), name_.c_str(), 0);
		::shutdown(socket_.get(), SHUT_RDWR);
	}

private:
	const files::Directory directory_;
	const std::string name_;
	const files::Descriptor socket_;
	std::atomic<bool> closed_ = false;
};

/* The tunnel can cut it for as long as it lives. */
class Tunnel::Connection {
public:
	Connection(Tunnel &tunnel, PeerId peer, int socket, rpc::Stream &stream)
		: tunnel_(tunnel), peer_(peer), socket_(socket), stream_(stream)
	{
		const std::lock_guard lock(tunnel_.mutex_);
		tunnel_.connections_.insert(this);
		if (tunnel_.stopped_)
			cut();
	}

	~Connection()
	{
		const std::lock_guard lock(tunnel_.mutex_);
		tunnel_.connections_.erase(this);
	}

	PeerId peer() const { return peer_; }

	void copy_both_ways() const
	{
		const std::jthread outward([this] { copy_to_stream(); });
		/* Reading goes on after a failed send, or the far end might never finish its write. */
		for (;;) {
			const std::optional<std::string> bytes = stream_.read();
			if (!bytes || !send_all(socket_, *bytes))
				::shutdown(socket_, SHUT_RDWR);
			if (!bytes)
				return;
		}
	}

	void cut() const
	{
		stream_.cancel();
		::shutdown(socket_, SHUT_RDWR);
	}

private:
	void copy_to_stream() const
	{
		std::array<char, kChunkBytes> chunk;
		for (;;) {
			const ssize_t size = TEMP_FAILURE_RETRY(::recv(socket_, chunk.data(), chunk.size(), 0));
			if (size <= 0 || !stream_.write(std::string(chunk.data(), size)))
				break;
		}
		stream_.finish();
	}

	Tunnel &tunnel_;
	const PeerId peer_;
	const int socket_;
	rpc::Stream &stream_;
};

Tunnel::Tunnel(std::string directory, PeerId own_id, Open open)
	: directory_(std::move(directory)), own_id_(own_id), open_(std::move(open))
{
}

void Tunnel::follow(const std::vector<Address> &book)
{
	const std::lock_guard lock(mutex_);
	if (stopped_ || directory_.empty())
		return;
	std::map<std::string, PeerId> wanted;
	std::set<PeerId> removed;
	for (const Address &address : book) {
		const std::string name = member_name(address.peer, address.member) + ":1";
		if (address.peer == own_id_)
			own_socket_ = name;
		else if (address.removed)
			removed.insert(address.peer);
		else
			wanted[name] = address.peer;
	}
	for (const Connection *connection : connections_)
		if (removed.contains(connection->peer()))
			connection->cut();
	listen_on(wanted);
}

void Tunnel::listen_on(const std::map<std::string, PeerId> &sockets)
{
	for (const auto &[name, listener] : listeners_)
		if (!sockets.contains(name))
			listener->close();
	std::erase_if(listeners_, [&](const auto &entry) { return !sockets.contains(entry.first); });
	for (const auto &[name, peer] : sockets) {
		if (listeners_.contains(name))
			continue;
		const auto listener = std::make_shared<Listener>(directory_, name);
		threads_.post([this, listener, to = peer] { accept_all(*listener, to); });
		listeners_[name] = listener;
	}
}

void Tunnel::accept_all(const Listener &listener, PeerId peer)
{
	for (;;) {
		try {
			while (const auto socket = listener.accept())
				threads_.post([this, socket, peer] { forward(socket->get(), peer); });
			return;
		} catch (const std::exception &error) {
			spdlog::warn("Tunnel to peer {}: {}", peer, error.what());
			std::this_thread::sleep_for(kAcceptPause);
		}
	}
}

void Tunnel::forward(int socket, PeerId peer)
{
	try {
		const std::unique_ptr<rpc::Stream> stream = open_(peer);
		Connection(*this, peer, socket, *stream).copy_both_ways();
	} catch (const std::exception &error) {
		/* etcd tries again, and the greetings report an unreachable peer. */
		spdlog::debug("Tunnel to peer {}: {}", peer, error.what());
	}
}

void Tunnel::serve(rpc::Stream &stream, PeerId caller)
{
	std::unique_lock lock(mutex_);
	const std::string name = own_socket_;
	lock.unlock();
	const files::Descriptor socket(new_socket());
	/* Connecting must not block on the full backlog of a frozen etcd. */
	::fcntl(socket.get(), F_SETFL, O_NONBLOCK);
	files::checked(at_name(::connect, socket.get(), files::Directory(directory_), name), "connect to", name);
	::fcntl(socket.get(), F_SETFL, 0);
	Connection(*this, caller, socket.get(), stream).copy_both_ways();
}

void Tunnel::stop()
{
	{
		const std::lock_guard lock(mutex_);
		stopped_ = true;
		for (const auto &[name, listener] : listeners_)
			listener->close();
		listeners_.clear();
		for (const Connection *connection : connections_)
			connection->cut();
	}
	threads_.join();
}

} /* namespace vecext::peer */
