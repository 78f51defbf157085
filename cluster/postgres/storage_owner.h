/*
 * storage_owner.h: whose files a storage holds. PostgreSQL runs only as the owner of its data.
 */
#pragma once

#include <string>

namespace vecext::postgres {

/* The user of PostgreSQL and etcd, for process::unprivileged_user(). It is `wanted`, or for "" the owner of the
 * existing data. Throws std::runtime_error, with the command that helps, if the storage is another user's. */
std::string storage_user(const std::string &storage, const std::string &wanted);

} /* namespace vecext::postgres */
