/*
 * port.h: listening sockets, and events that wake a server's threads.
 */
#pragma once

#include <sys/eventfd.h>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/files/descriptor.h"

namespace vecext::api::http {

using files::Descriptor;

/* It is readable from raise() until clear(). */
class Signal : public Descriptor {
public:
	Signal() : Descriptor(files::checked(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK), "create", "an eventfd")) {}

	void raise() const { eventfd_write(get(), 1); }
	void clear() const
	{
		eventfd_t ignored = 0;
		eventfd_read(get(), &ignored);
	}
};

/* Non-blocking sockets that listen at those of the host's addresses that can be bound; with port 0, at
 * only one. Throws std::runtime_error, naming the address, if there is none. */
enum class Addresses : uint8_t { kFirst, kAll };
std::vector<Descriptor> bound_sockets(const std::string &host, uint16_t port, Addresses tried = Addresses::kAll);

/* The same for one Unix socket. It replaces the file, which then belongs to the owner of its folder. */
std::vector<Descriptor> unix_socket(const std::string &path);

uint16_t port_of(int socket); /* 0 for a Unix socket */

/* Accepts all connections that wait. `welcome` owns each: a non-blocking socket that sends without delay.
 * If the system refuses, this logs why and pauses briefly. */
void accept_all(int socket, const std::function<void(int)> &welcome);

} /* namespace vecext::api::http */
