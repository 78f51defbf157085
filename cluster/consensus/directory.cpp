/*
 * directory.cpp: see directory.h.
 */
#include "consensus/directory.h"

#include <fcntl.h>
#include <simdjson.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <system_error>

#include "model/json_object.h"

namespace vecext::consensus {

namespace {

namespace fs = std::filesystem;

constexpr char kIdentityFile[] = "identity";
/* Format 2 adds the base. It is written only with one, so that other peers can go back a version. */
constexpr uint64_t kPlainFormat = 1, kDirectoryFormat = 2;

void check_call(bool succeeded, const std::string &path)
{
	if (!succeeded)
		throw std::system_error(errno, std::generic_category(), path);
}

std::string content_of(const std::string &path)
{
	std::string bytes(fs::file_size(path), '\0');
	std::ifstream file(path, std::ios::binary);
	check_call(file.read(bytes.data(), static_cast<std::streamsize>(bytes.size())).good(), path);
	return bytes;
}

class OpenFile {
public:
	OpenFile(std::string path, int flags) : path_(std::move(path)), file_(open(path_.c_str(), flags | O_CLOEXEC, 0600))
	{
		check_call(file_ >= 0, path_);
	}
	~OpenFile() { close(file_); }
	OpenFile(const OpenFile &) = delete;
	OpenFile &operator=(const OpenFile &) = delete;

	void write_durably(std::string_view bytes) const
	{
		while (!bytes.empty()) {
			const ssize_t written = write(file_, bytes.data(), bytes.size());
			check_call(written >= 0 || errno == EINTR, path_);
			bytes.remove_prefix(written > 0 ? static_cast<size_t>(written) : 0);
		}
		sync();
	}

	void sync() const { check_call(fsync(file_) == 0, path_); }

private:
	std::string path_;
	int file_;
};

} /* namespace */

bool Directory::has_identity(const std::string &path)
{
	return fs::exists(fs::path(path) / kIdentityFile);
}

Directory::Directory(const std::string &path, std::optional<process::User> user)
	: path_(fs::weakly_canonical(fs::absolute(path))), user_(std::move(user))
{
	if (fs::create_directories(path_))
		OpenFile(path_of(".."), O_DIRECTORY).sync();
	check_call(chmod(path_.c_str(), 0700) == 0, path_);
	if (user_)
		check_call(lchown(path_.c_str(), user_->uid, user_->gid) == 0, path_);
}

std::optional<Identity> Directory::identity_in(const std::string &path)
{
	const std::string file = path + "/" + kIdentityFile;
	if (!fs::exists(file))
		return std::nullopt;
	try {
		simdjson::dom::parser parser;
		const simdjson::dom::element json = parser.parse(content_of(file));
		const uint64_t format = json["format"].get_uint64();
		if (format != kPlainFormat && format != kDirectoryFormat)
			throw std::runtime_error(path + " has format " + std::to_string(format) +
									 ", but this version of vecextd reads format " + std::to_string(kDirectoryFormat));
		const std::string_view cluster = json["cluster"].get_string();
		const uint64_t base = format == kPlainFormat ? 0 : uint64_t{json["base"].get_uint64()};
		return Identity{std::string(cluster), json["peer"].get_uint64(), json["member"].get_uint64(), base};
	} catch (const simdjson::simdjson_error &error) {
		throw std::runtime_error(file + " is damaged: " + error.what());
	}
}

void Directory::set_identity(const Identity &identity) const
{
	model::JsonObject json;
	json.number("format", identity.base > 0 ? kDirectoryFormat : kPlainFormat).text("cluster", identity.cluster);
	json.number("peer", identity.peer).number("member", identity.member);
	replace(kIdentityFile, json.unless_empty("base", std::to_string(identity.base)).str() + "\n");
}

void Directory::remove_identity() const
{
	remove(kIdentityFile);
}

bool Directory::has(const std::string &name) const
{
	return fs::exists(path_of(name));
}

std::string Directory::read(const std::string &name) const
{
	return content_of(path_of(name));
}

void Directory::remove(const std::string &name) const
{
	if (fs::remove_all(path_of(name)) > 0)
		OpenFile(path_, O_DIRECTORY).sync();
}

/* We may be root in a directory of etcd's user, so no write follows a link. */
void Directory::replace(const std::string &name, std::string_view bytes) const
{
	const std::string fresh = path_of(name + ".new");
	fs::remove(fresh);
	OpenFile(fresh, O_WRONLY | O_CREAT | O_EXCL).write_durably(bytes);
	fs::rename(fresh, path_of(name));
	OpenFile(path_, O_DIRECTORY).sync();
}

void Directory::append(const std::string &name, std::string_view bytes) const
{
	OpenFile(path_of(name), O_WRONLY | O_APPEND | O_NOFOLLOW).write_durably(bytes);
}

} /* namespace vecext::consensus */
