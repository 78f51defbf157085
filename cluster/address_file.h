/*
 * address_file.h: STORAGE/addresses.json tells other programs where a running node listens.
 *
 * The file appears whole, with an exclusive flock(2) that lasts while the node serves. A file
 * without that lock is left over from a crash.
 */
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/files/descriptor.h"

namespace vecext {

struct Addresses {
	std::string url; /* of the REST API, for a client on this machine */
	std::optional<uint16_t> grpc_port;
	std::string socket_directory; /* of the embedded PostgreSQL; "" with another */
	uint16_t sql_port = 0;
};

/* The URL at which this machine reaches a listener on `host`, which may be a wildcard. */
std::string local_url(const std::string &host, uint16_t port, bool has_tls);

class AddressFile {
public:
	/* Only warns if it cannot write, because a node must start on a full disk. */
	AddressFile(const std::string &storage, const Addresses &addresses);
	~AddressFile(); /* removes the file */

	AddressFile(const AddressFile &) = delete;
	AddressFile &operator=(const AddressFile &) = delete;

private:
	const std::string path_;
	files::Descriptor file_;
};

} /* namespace vecext */
