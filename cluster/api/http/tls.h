/*
 * tls.h: the TLS settings of a listener, read from files and read again. For one thread at a time.
 */
#pragma once

#include <openssl/ssl.h>

#include <chrono>
#include <cstdint>
#include <memory>

#include "base/files/tls_files.h"

namespace vecext::api::http {

class TlsContext {
public:
	enum class Protocol : uint8_t { kHttp1, kHttp2 };

	/* Throws std::runtime_error, naming the file. */
	explicit TlsContext(const files::TlsFiles &files, Protocol protocol = Protocol::kHttp1);

	using Context = std::shared_ptr<SSL_CTX>;
	Context current() const { return context_; }

	/* Reads the files again when it is time. Keeps the old certificate, and says so
	 * in the log, when the new one cannot be used. */
	void reload_if_due(std::chrono::steady_clock::time_point now);

private:
	Context read() const;

	const files::TlsFiles files_;
	const Protocol protocol_;
	Context context_;
	std::chrono::steady_clock::time_point read_at_;
};

} /* namespace vecext::api::http */
