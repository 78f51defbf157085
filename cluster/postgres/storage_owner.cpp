/*
 * storage_owner.cpp: see storage_owner.h.
 */
#include "postgres/storage_owner.h"

#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <stdexcept>

#include "base/process/child.h"

namespace vecext::postgres {

namespace {

struct Owner {
	uid_t uid;
	gid_t gid;
};

std::optional<Owner> owner_of(const std::string &path)
{
	struct stat found {};
	return stat(path.c_str(), &found) == 0 ? std::optional(Owner{found.st_uid, found.st_gid}) : std::nullopt;
}

void require_owner(const std::string &storage, const char *part, Owner needed)
{
	const std::optional<Owner> found = owner_of(storage + part);
	if (found && found->uid != needed.uid)
		throw std::runtime_error(
			fmt::format("{}{} belongs to user id {}, but user id {} needs it. {} this as root: chown -R {}:{} {}",
						storage, part, found->uid, needed.uid,
						found->uid == 0 ? "Run" : fmt::format("Start vecextd as user id {}, or run", found->uid),
						needed.uid, needed.gid, process::shell_word(storage)));
}

void require_data_owner(const std::string &storage, Owner needed)
{
	for (const char *part : {"/postgres/data", "/postgres/data/global/pg_control"})
		require_owner(storage, part, needed);
}

void require_own_storage(const std::string &storage)
{
	const Owner self{geteuid(), getegid()};
	for (const char *part : {"/postgres", "/consensus"})
		require_owner(storage, part, self);
	require_data_owner(storage, self);
	for (const char *part : {"", "/.lock", "/.reserve", "/tmp"})
		if (access((storage + part).c_str(), R_OK | W_OK) != 0 && errno == EACCES)
			require_owner(storage, part, self);
}

} /* namespace */

std::string storage_user(const std::string &storage, const std::string &wanted)
{
	std::error_code unreachable; /* StorageLock reports it */
	const std::string path = std::filesystem::canonical(storage, unreachable);
	if (unreachable)
		return wanted;
	if (geteuid() != 0) {
		require_own_storage(path);
		return wanted;
	}
	std::optional<Owner> owner = owner_of(path + "/postgres/data");
	for (const char *part : {"/postgres", "/consensus"})
		owner = owner ? owner : owner_of(path + part);
	if (!owner)
		return wanted;
	std::string name = wanted;
	if (name.empty() && owner->uid != 0)
		name = process::user_name(owner->uid).value_or(fmt::format("{}:{}", owner->uid, owner->gid));
	if (const std::optional<process::User> user = process::unprivileged_user(name, "PostgreSQL"))
		require_data_owner(path, {user->uid, user->gid});
	return name;
}

} /* namespace vecext::postgres */
