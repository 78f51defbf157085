/*
 * port.h: listening sockets, and the descriptors that a server owns.
 */
#pragma once

#include <unistd.h>

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace vecext::api::http {

/* A file descriptor that is closed with its owner. */
class Descriptor {
public:
	explicit Descriptor(int number = -1) : number_(number) {}
	Descriptor(Descriptor &&other) noexcept : number_(std::exchange(other.number_, -1)) {}
	Descriptor &operator=(Descriptor &&other) noexcept
	{
		std::swap(number_, other.number_);
		return *this;
	}
	~Descriptor()
	{
		if (number_ >= 0)
			close(number_);
	}

	int get() const { return number_; }

private:
	int number_;
};

/* Owns the result of a system call. Throws std::runtime_error, naming `what`, if the call failed. */
Descriptor checked(int number, const char *what);

/* Makes an eventfd ready. */
void wake(const Descriptor &event);

/* A non-blocking socket that listens. Throws std::runtime_error, naming the address. */
Descriptor bound_socket(const std::string &host, uint16_t port);

/* The same for all addresses of the host that can be bound, at least one. With port 0, only the first. */
std::vector<Descriptor> bound_sockets(const std::string &host, uint16_t port);

uint16_t port_of(int socket);

/* Accepts all connections that wait. `welcome` owns each: a non-blocking socket that sends without delay.
 * If the system refuses, this logs why and pauses briefly. */
void accept_all(int socket, const std::function<void(int)> &welcome);

} /* namespace vecext::api::http */
