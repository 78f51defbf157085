/*
 * tls.cpp: see tls.h.
 */
#include "api/http/tls.h"

#include <openssl/err.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <functional>
#include <stdexcept>

namespace vecext::api::http {

namespace {

constexpr std::chrono::seconds kRetryTime(10);

std::string last_error()
{
	char text[256];
	ERR_error_string_n(ERR_get_error(), text, sizeof(text));
	ERR_clear_error();
	return text;
}

/* `load` returns 1 for success. */
void use(const std::string &file, const char *what, const std::function<int(const char *)> &load)
{
	const std::string subject = "TLS " + std::string(what) + " " + file + ": ";
	if (access(file.c_str(), R_OK) != 0)
		throw std::runtime_error(subject + strerror(errno));
	if (load(file.c_str()) != 1)
		throw std::runtime_error(subject + last_error());
}

/* Clients of HTTP/2 insist that the handshake names it. */
int choose_http2(SSL *, const unsigned char **chosen, unsigned char *length, const unsigned char *offered,
				 unsigned offered_bytes, void *)
{
	static constexpr unsigned char kOurs[] = {2, 'h', '2'};
	unsigned char *common = nullptr;
	if (SSL_select_next_proto(&common, length, kOurs, sizeof(kOurs), offered, offered_bytes) != OPENSSL_NPN_NEGOTIATED)
		return SSL_TLSEXT_ERR_ALERT_FATAL;
	*chosen = common;
	return SSL_TLSEXT_ERR_OK;
}

} /* namespace */

TlsContext::TlsContext(const files::TlsFiles &files, Protocol protocol)
	: files_(files), protocol_(protocol), context_(read()), read_at_(std::chrono::steady_clock::now())
{
}

void TlsContext::reload_if_due(std::chrono::steady_clock::time_point now)
{
	if (files_.reload_every.count() == 0 || now - read_at_ < files_.reload_every)
		return;
	read_at_ = now;
	try {
		context_ = read();
	} catch (const std::exception &error) {
		/* A renewal may have replaced only one of the files so far. */
		read_at_ -= std::max<std::chrono::seconds>(files_.reload_every - kRetryTime, {});
		spdlog::error("TLS certificate not reloaded, the old one stays: {}", error.what());
	}
}

TlsContext::Context TlsContext::read() const
{
	const Context context(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
	if (!context)
		throw std::runtime_error("TLS: " + last_error());
	SSL_CTX *raw = context.get();
	SSL_CTX_set_min_proto_version(raw, TLS1_2_VERSION);
	SSL_CTX_set_mode(raw, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
	if (protocol_ == Protocol::kHttp2)
		SSL_CTX_set_alpn_select_cb(raw, choose_http2, nullptr);
	constexpr unsigned char id[] = "vecextd";
	SSL_CTX_set_session_id_context(raw, id, sizeof(id) - 1);
	use(files_.certificate, "certificate",
		[raw](const char *file) { return SSL_CTX_use_certificate_chain_file(raw, file); });
	/* For an encrypted key, OpenSSL would ask at the terminal. */
	SSL_CTX_set_default_passwd_cb(raw, [](char *, int, int, void *) { return 0; });
	/* Only the check notices a key of another type than the certificate's. */
	use(files_.key, "private key", [raw](const char *file) {
		return SSL_CTX_use_PrivateKey_file(raw, file, SSL_FILETYPE_PEM) == 1 ? SSL_CTX_check_private_key(raw) : 0;
	});
	if (!files_.client_ca.empty()) {
		use(files_.client_ca, "certificate authority",
			[raw](const char *file) { return SSL_CTX_load_verify_locations(raw, file, nullptr); });
		/* A client with several certificates chooses by this list. */
		SSL_CTX_set_client_CA_list(raw, SSL_load_client_CA_file(files_.client_ca.c_str()));
		SSL_CTX_set_verify(raw, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
	}
	return context;
}

} /* namespace vecext::api::http */
