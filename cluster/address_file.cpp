/*
 * address_file.cpp: see address_file.h.
 */
#include "address_file.h"

#include <spdlog/spdlog.h>
#include <sys/file.h>

#include <cstdio>

#include "model/json_writer.h"

namespace vecext {

namespace {

std::string host_to_call(const std::string &host)
{
	if (host.empty() || host == "0.0.0.0")
		return "127.0.0.1";
	if (host == "::" || host == "[::]")
		return "[::1]";
	return host.find(':') == std::string::npos || host.starts_with('[') ? host : "[" + host + "]";
}

std::string json_of(const Addresses &addresses)
{
	model::JsonWriter out;
	out.begin_object();
	out.unsigned_integer("pid", getpid()).text("url", addresses.url);
	if (addresses.grpc_port)
		out.unsigned_integer("grpc_port", *addresses.grpc_port);
	if (!addresses.socket_directory.empty())
		out.text("sql_host", addresses.socket_directory).unsigned_integer("sql_port", addresses.sql_port);
	return out.take_object() + "\n";
}

} /* namespace */

std::string local_url(const std::string &host, uint16_t port, bool has_tls)
{
	return (has_tls ? "https://" : "http://") + host_to_call(host) + ":" + std::to_string(port);
}

/* files::replace_file() will not do, because the lock must be there before the name. */
AddressFile::AddressFile(const std::string &storage, const Addresses &addresses) : path_(storage + "/addresses.json")
{
	const std::string fresh = path_ + ".new", text = json_of(addresses);
	unlink(fresh.c_str()); /* we may be root in another user's directory, so the file must be new */
	file_ = files::Descriptor(open(fresh.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
	if (file_.get() >= 0 && flock(file_.get(), LOCK_EX | LOCK_NB) == 0 &&
		write(file_.get(), text.data(), text.size()) == std::ssize(text) && rename(fresh.c_str(), path_.c_str()) == 0)
		return;
	spdlog::warn("cannot write {}: {}", path_, std::generic_category().message(errno));
	unlink(fresh.c_str());
}

AddressFile::~AddressFile()
{
	unlink(path_.c_str());
}

} /* namespace vecext */
