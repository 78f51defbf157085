/*
 * directory.cpp: see directory.h.
 */
#include "consensus/directory.h"

#include <simdjson.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "base/files/descriptor.h"
#include "base/files/small_file.h"
#include "model/json_writer.h"

namespace vecext::consensus {

namespace {

namespace fs = std::filesystem;

constexpr char kIdentityFile[] = "identity";
/* Format 2 adds the base. It is written only with one, so that other peers can go back a version. */
constexpr uint64_t kPlainFormat = 1, kDirectoryFormat = 2;

} /* namespace */

bool Directory::has_identity(const std::string &path)
{
	return fs::exists(fs::path(path) / kIdentityFile);
}

Directory::Directory(const std::string &path, std::optional<process::User> user)
	: path_(fs::weakly_canonical(fs::absolute(path))), user_(std::move(user))
{
	if (fs::create_directories(path_))
		files::sync_parent(fs::canonical(path_));
	files::checked(chmod(path_.c_str(), 0700), "protect", path_);
	if (user_)
		files::checked(lchown(path_.c_str(), user_->uid, user_->gid), "change the owner of", path_);
}

std::optional<Identity> Directory::identity_in(const std::string &path)
{
	const std::string file = path + "/" + kIdentityFile;
	if (!fs::exists(file))
		return std::nullopt;
	try {
		simdjson::dom::parser parser;
		const simdjson::dom::element json = parser.parse(files::read_file(file));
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
	model::JsonWriter json = model::json_object();
	json.unsigned_integer("format", identity.base > 0 ? kDirectoryFormat : kPlainFormat)
		.text("cluster", identity.cluster);
	json.unsigned_integer("peer", identity.peer).unsigned_integer("member", identity.member);
	replace(kIdentityFile, json.unless_empty("base", std::to_string(identity.base)).take_object() + "\n");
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
	return files::read_file(path_of(name));
}

void Directory::remove(const std::string &name) const
{
	if (fs::remove_all(path_of(name)) > 0)
		files::sync_parent(path_of(name));
}

void Directory::replace(const std::string &name, std::string_view bytes) const
{
	files::replace_file(path_of(name), bytes, 0600);
}

void Directory::append(const std::string &name, std::string_view bytes) const
{
	files::append_to_file(path_of(name), bytes);
}

} /* namespace vecext::consensus */
