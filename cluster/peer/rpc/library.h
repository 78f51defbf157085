/*
 * library.h: the one-time setup of gRPC's library.
 */
#pragma once

#include <cstdint>
#include <string>

namespace vecext::rpc {

/* Before any other use of the library. Its messages go to our log. */
void set_up_library();

/* "host:port", with brackets around an IPv6 address. */
std::string address_of(const std::string &host, uint16_t port);

} /* namespace vecext::rpc */
