/*
 * credentials.h: TLS, or none, for gRPC's listeners and channels.
 *
 * The files are read again for a new connection when those in use are older than
 * `reload_every`. If the new ones cannot be used, as in the middle of a renewal, the old
 * ones stay and the log says why. Open connections are not affected.
 */
#pragma once

#include <memory>
#include <mutex>

#include "base/files/tls_files.h"
#include "peer/rpc/call.h"

struct grpc_server;
struct grpc_channel_credentials;

namespace vecext::rpc {

class Credentials {
public:
	/* Null: no TLS. Throws std::runtime_error, naming the file that cannot be used. */
	explicit Credentials(const files::TlsFiles *files);

	/* Returns the port, or 0 on failure. Call it once. This object must outlive the server. */
	int listen(grpc_server *server, const std::string &address);

	std::shared_ptr<grpc_channel_credentials> for_channel();

private:
	struct Pem;

	std::shared_ptr<const Pem> current();

	const bool has_tls_;
	const files::TlsFiles files_;
	std::mutex mutex_;
	std::shared_ptr<const Pem> pem_, served_;
	Clock::time_point next_read_;
};

} /* namespace vecext::rpc */
