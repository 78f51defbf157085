/*
 * tls_files.h: where the certificates of a listener or a peer lie.
 */
#pragma once

#include <chrono>
#include <string>

namespace vecext::files {

struct TlsFiles {
	std::string certificate, key;
	std::string client_ca; /* "": clients need no certificate. Between peers it vouches for both sides. */
	std::chrono::seconds reload_every{3600}; /* 0: never */
};

} /* namespace vecext::files */
