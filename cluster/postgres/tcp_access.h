/*
 * tcp_access.h: the embedded server's TCP port, which it has only on request.
 *
 *     DIRECTORY/tcp_hba.conf   used instead of data/pg_hba.conf, in which initdb trusts loopback
 *     DIRECTORY/tcp_*.pem      copies of the TLS files, with the owner and mode that PostgreSQL demands
 *
 * The rules admit nobody over TCP until the password is set. So a former password never works after a restart.
 * Errors are std::runtime_error.
 */
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/files/tls_files.h"
#include "postgres/data_directory.h"

namespace vecext::postgres {

class TcpAccess {
public:
	struct Options {
		std::string host{};           /* "": no TCP */
		uint16_t port = kDefaultPort; /* also in the name of the Unix socket */
		std::string password{};       /* of the role postgres */
		std::optional<files::TlsFiles> tls{};
	};

	/* Before the server starts. `directory` outlives it. */
	TcpAccess(Options options, const DataDirectory &directory);

	/* For the server's command line, which no configuration file can override. */
	std::vector<std::string> arguments() const;

	/* Once the server runs. Sets the password, or removes that of an earlier start. True if the server must reload. */
	bool admit(const std::string &conninfo) const;

	/* Call it often, from one thread. True if the server must reload. */
	bool renew_certificate();

private:
	bool copy_tls_files();

	const Options options_;
	const DataDirectory &directory_;
	const std::string rules_, identity_, authority_; /* paths */
	std::string copied_;
	std::chrono::steady_clock::time_point copied_at_;
};

} /* namespace vecext::postgres */
