/*
 * port.cpp: see port.h.
 */
#include "api/http/port.h"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <memory>
#include <stdexcept>
#include <thread>

namespace vecext::api::http {

namespace {

constexpr int kBacklog = 1024;
constexpr auto kAcceptPause = std::chrono::milliseconds(100);

using AddressList = std::unique_ptr<addrinfo, void (*)(addrinfo *)>;

/* The error's text is put into `error` where there is none. */
AddressList addresses_of(const std::string &host, uint16_t port, std::string &error)
{
	addrinfo hints{};
	hints.ai_flags = AI_PASSIVE | AI_NUMERICSERV;
	hints.ai_socktype = SOCK_STREAM;
	addrinfo *list = nullptr;
	if (const int code = getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &list))
		error = gai_strerror(code);
	return {list, freeaddrinfo};
}

/* Without a descriptor if that fails, and errno says why. */
Descriptor listen_at(const addrinfo &address)
{
	Descriptor socket(::socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
	const int on = 1, off = 0;
	if (socket.get() >= 0 && address.ai_family == AF_INET6) /* "::" takes IPv4 too, whatever the system's default */
		setsockopt(socket.get(), IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off));
	if (socket.get() >= 0 && setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) == 0 &&
		bind(socket.get(), address.ai_addr, address.ai_addrlen) == 0 && ::listen(socket.get(), kBacklog) == 0)
		return socket;
	return Descriptor();
}

} /* namespace */

std::vector<Descriptor> bound_sockets(const std::string &host, uint16_t port, Addresses tried)
{
	std::string error;
	std::vector<Descriptor> sockets;
	const AddressList addresses = addresses_of(host, port, error);
	for (const addrinfo *address = addresses.get(); address; address = address->ai_next) {
		Descriptor socket = listen_at(*address);
		if (socket.get() < 0)
			error = strerror(errno);
		else if (port != 0 || sockets.empty())
			sockets.push_back(std::move(socket));
		if (tried == Addresses::kFirst)
			break;
	}
	if (sockets.empty())
		throw std::runtime_error("cannot listen on " + host + ":" + std::to_string(port) + ": " + error);
	return sockets;
}

std::vector<Descriptor> unix_socket(const std::string &path)
{
	sockaddr_un file{AF_UNIX, {}};
	if (path.copy(file.sun_path, sizeof(file.sun_path) - 1) < path.size())
		throw std::runtime_error("cannot listen on " + path + ": the path is too long");
	addrinfo address{};
	address.ai_family = AF_UNIX;
	address.ai_addr = reinterpret_cast<sockaddr *>(&file);
	address.ai_addrlen = sizeof(file);
	unlink(path.c_str());
	std::vector<Descriptor> sockets;
	struct stat folder {};
	if (sockets.emplace_back(listen_at(address)).get() < 0 ||
		stat(path.substr(0, path.rfind('/')).c_str(), &folder) != 0 ||
		lchown(path.c_str(), folder.st_uid, static_cast<gid_t>(-1)) != 0)
		throw std::runtime_error("cannot listen on " + path + ": " + strerror(errno));
	return sockets;
}

uint16_t port_of(int socket)
{
	sockaddr_storage address{};
	socklen_t length = sizeof(address);
	getsockname(socket, reinterpret_cast<sockaddr *>(&address), &length);
	if (address.ss_family == AF_INET6)
		return ntohs(reinterpret_cast<const sockaddr_in6 &>(address).sin6_port);
	return address.ss_family == AF_INET ? ntohs(reinterpret_cast<const sockaddr_in &>(address).sin_port) : 0;
}

void accept_all(int socket, const std::function<void(int)> &welcome)
{
	for (;;) {
		const int connection = accept4(socket, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
		if (connection >= 0) {
			const int on = 1;
			setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
			welcome(connection);
		} else if (errno != EINTR && errno != ECONNABORTED) {
			break;
		}
	}
	if (errno == EAGAIN)
		return;
	/* Out of file descriptors, most likely. */
	spdlog::warn("cannot accept a connection: {}", strerror(errno));
	std::this_thread::sleep_for(kAcceptPause);
}

} /* namespace vecext::api::http */
