/*
 * credentials.cpp: reads and checks PEM files, and hands them to gRPC.
 */
#include "peer/rpc/credentials.h"

#include <grpc/grpc.h>
#include <grpc/grpc_security.h>
#if __has_include(<grpc/credentials.h>)
#include <grpc/credentials.h>
#endif
#include <openssl/err.h>
#include <openssl/pem.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "base/files/small_file.h"
#include "peer/rpc/library.h"

namespace vecext::rpc {

namespace {

constexpr std::chrono::seconds kRetryAfterBadFiles{10};

template <class Read, class Object> auto parse_pem(const std::string &text, Read read, void (*release)(Object *))
{
	const std::unique_ptr<BIO, decltype(&BIO_free)> input(BIO_new_mem_buf(text.c_str(), -1), BIO_free);
	char password[] = ""; /* without one, OpenSSL would ask the terminal */
	return std::unique_ptr<Object, void (*)(Object *)>(read(input.get(), nullptr, nullptr, password), release);
}

void require_of_pem(bool holds, const std::string &otherwise)
{
	ERR_clear_error();
	if (!holds)
		throw std::runtime_error(otherwise);
}

} /* namespace */

struct Credentials::Pem {
	/* gRPC wants an authority even where no client is asked for a certificate. */
	explicit Pem(const files::TlsFiles &files)
		: key(files::read_file(files.key)), chain(files::read_file(files.certificate)),
		  authority(files.client_ca.empty() ? chain : files::read_file(files.client_ca))
	{
		const auto own = parse_pem(chain, PEM_read_bio_X509_AUX, X509_free);
		const auto secret = parse_pem(key, PEM_read_bio_PrivateKey, EVP_PKEY_free);
		const auto root = parse_pem(authority, PEM_read_bio_X509_AUX, X509_free);
		require_of_pem(own != nullptr, files.certificate + " holds no certificate");
		require_of_pem(secret != nullptr, files.key + " holds no unencrypted private key");
		require_of_pem(root != nullptr, files.client_ca + " holds no certificate");
		require_of_pem(X509_check_private_key(own.get(), secret.get()) == 1,
					   files.key + " is not the key of " + files.certificate);
	}

	grpc_ssl_pem_key_cert_pair pair() const { return {key.c_str(), chain.c_str()}; }

	const std::string key, chain, authority;
};

Credentials::Credentials(const files::TlsFiles *files)
	: has_tls_(files != nullptr), files_(files ? *files : files::TlsFiles()),
	  pem_(files ? std::make_shared<Pem>(*files) : nullptr), next_read_(Clock::now() + files_.reload_every)
{
	set_up_library();
}

int Credentials::listen(grpc_server *server, const std::string &address)
{
	const auto fetch = [](void *argument, grpc_ssl_server_certificate_config **config) {
		auto *self = static_cast<Credentials *>(argument);
		const auto pem = self->current();
		const std::lock_guard lock(self->mutex_);
		if (std::exchange(self->served_, pem) == pem)
			return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_UNCHANGED;
		const auto pair = pem->pair();
		*config = grpc_ssl_server_certificate_config_create(pem->authority.c_str(), &pair, 1);
		return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_NEW;
	};
	const auto request = files_.client_ca.empty() ? GRPC_SSL_DONT_REQUEST_CLIENT_CERTIFICATE
												  : GRPC_SSL_REQUEST_AND_REQUIRE_CLIENT_CERTIFICATE_AND_VERIFY;
	grpc_server_credentials *made =
		has_tls_ ? grpc_ssl_server_credentials_create_with_options(
					   grpc_ssl_server_credentials_create_options_using_config_fetcher(request, fetch, this))
				 : grpc_insecure_server_credentials_create();
	const int port = grpc_server_add_http2_port(server, address.c_str(), made);
	grpc_server_credentials_release(made);
	return port;
}

std::shared_ptr<grpc_channel_credentials> Credentials::for_channel()
{
	if (!has_tls_)
		return {grpc_insecure_credentials_create(), grpc_channel_credentials_release};
	const auto pem = current();
	auto pair = pem->pair();
	return {grpc_ssl_credentials_create(pem->authority.c_str(), &pair, nullptr, nullptr),
			grpc_channel_credentials_release};
}

std::shared_ptr<const Credentials::Pem> Credentials::current()
{
	const std::lock_guard lock(mutex_);
	const auto now = Clock::now();
	if (files_.reload_every.count() == 0 || now < next_read_)
		return pem_;
	try {
		pem_ = std::make_shared<Pem>(files_);
		next_read_ = now + files_.reload_every;
	} catch (const std::exception &error) {
		spdlog::warn("TLS certificate for gRPC: {}", error.what());
		next_read_ = now + std::min(files_.reload_every, kRetryAfterBadFiles);
	}
	return pem_;
}

} /* namespace vecext::rpc */
