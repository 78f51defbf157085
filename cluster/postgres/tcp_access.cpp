/*
 * tcp_access.cpp: see tcp_access.h.
 */
#include "postgres/tcp_access.h"

#include <libpq-fe.h>
#include <spdlog/spdlog.h>

#include <filesystem>
#include <stdexcept>

#include "base/files/small_file.h"
#include "postgres/connection.h"
#include "postgres/sql_text.h"

namespace vecext::postgres {

namespace {

constexpr char kLocalRules[] = "# Written by vecextd at each start.\n"
							   "local all all trust\n"
							   "local replication all trust\n";

constexpr char kUnloggedSession[] =
	" options='-c log_statement=none -c log_min_duration_statement=-1 -c log_min_duration_sample=-1"
	" -c log_transaction_sample_rate=0 -c log_min_error_statement=panic -c pg_stat_statements.track=none'";

/* The server gets only the SCRAM verifier, and logs not even that. "" removes the password. */
void set_password(const std::string &conninfo, const std::string &password)
{
	const std::unique_ptr<PGconn, void (*)(PGconn *)> session(PQconnectdb((conninfo + kUnloggedSession).c_str()),
															  PQfinish);
	const auto require = [&](bool is_done) {
		if (!is_done)
			throw std::runtime_error(std::string("cannot set postgres.password: ") + PQerrorMessage(session.get()));
	};
	require(PQstatus(session.get()) == CONNECTION_OK);
	const std::unique_ptr<char, void (*)(void *)> verifier(
		PQencryptPasswordConn(session.get(), password.c_str(), "postgres", "scram-sha-256"), PQfreemem);
	require(verifier != nullptr);
	const std::string sql =
		"ALTER ROLE postgres PASSWORD " + (password.empty() ? "NULL" : quote_literal(verifier.get()));
	require(PQresultStatus(Result(PQexec(session.get(), sql.c_str())).get()) == PGRES_COMMAND_OK);
}

bool verifies_clients(const TcpAccess::Options &options)
{
	return options.tls && !options.tls->client_ca.empty();
}

} /* namespace */

TcpAccess::TcpAccess(Options options, const DataDirectory &directory)
	: options_(std::move(options)), directory_(directory), rules_(directory.base() + "/tcp_hba.conf"),
	  identity_(directory.base() + "/tcp_server.pem"), authority_(directory.base() + "/tcp_authority.pem")
{
	std::filesystem::remove(identity_);
	std::filesystem::remove(authority_);
	if (options_.host.empty())
		return;
	directory_.write_owned(rules_, kLocalRules);
	copy_tls_files();
}

std::vector<std::string> TcpAccess::arguments() const
{
	std::vector<std::string> all{"--listen_addresses=" + options_.host, "--port=" + std::to_string(options_.port)};
	if (!options_.host.empty())
		all.push_back("--hba_file=" + directory_.for_server(rules_));
	if (const std::string identity = directory_.for_server(identity_); options_.tls)
		all.insert(all.end(), {"--ssl=on", "--ssl_cert_file=" + identity, "--ssl_key_file=" + identity});
	if (verifies_clients(options_))
		all.push_back("--ssl_ca_file=" + directory_.for_server(authority_));
	return all;
}

bool TcpAccess::admit(const std::string &conninfo) const
{
	if (!std::filesystem::exists(rules_))
		return false;
	set_password(conninfo, options_.password);
	if (options_.host.empty()) {
		std::filesystem::remove(rules_);
		return false;
	}
	directory_.write_owned(rules_, fmt::format("{}{} all all all scram-sha-256{}\n", kLocalRules,
											   options_.tls ? "hostssl" : "host",
											   verifies_clients(options_) ? " clientcert=verify-ca" : ""));
	spdlog::info("SQL listens on {}:{}{}", options_.host, options_.port, options_.tls ? " (TLS)" : "");
	return true;
}

bool TcpAccess::renew_certificate()
{
	return options_.tls && options_.tls->reload_every.count() > 0 &&
		   std::chrono::steady_clock::now() - copied_at_ >= options_.tls->reload_every && copy_tls_files();
}

/* The certificate and its key share a file, so that they change together. */
bool TcpAccess::copy_tls_files()
{
	if (!options_.tls)
		return false;
	const files::TlsFiles &tls = *options_.tls;
	copied_at_ = std::chrono::steady_clock::now();
	const std::string identity = files::read_file(tls.certificate) + "\n" + files::read_file(tls.key);
	const std::string authority = verifies_clients(options_) ? files::read_file(tls.client_ca) : "";
	if (identity + authority == copied_)
		return false;
	directory_.write_owned(identity_, identity);
	directory_.write_owned(authority_, authority);
	copied_ = identity + authority;
	return true;
}

} /* namespace vecext::postgres */
