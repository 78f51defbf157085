/*
 * directory.h: STORAGE/consensus, which is etcd's working directory, and our own files in it.
 *
 * Errors are std::runtime_error and name the file.
 */
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "model/cluster_state.h"
#include "base/process/child.h"

namespace vecext::consensus {

/* Its file makes a storage a peer of a cluster. */
struct Identity {
	std::string cluster{};
	model::PeerId peer = 0;
	uint64_t member = 0;
	model::Revision base = 0; /* of etcd's revisions; above 0 in the successor of another cluster */
};

class Directory {
public:
	static bool has_identity(const std::string &path);
	static std::optional<Identity> identity_in(const std::string &path);

	/* Creates it if need be, for `user` alone. */
	Directory(const std::string &path, std::optional<process::User> user);

	const std::string &path() const { return path_; }
	std::string path_of(const std::string &name) const { return path_ + "/" + name; }
	const std::optional<process::User> &user() const { return user_; }

	std::optional<Identity> identity() const { return identity_in(path_); }
	void set_identity(const Identity &identity) const;
	void remove_identity() const;

	bool has(const std::string &name) const;
	std::string read(const std::string &name) const;
	void remove(const std::string &name) const; /* with all that is below it; durable on return */

	/* Both are durable on return. Only replace() is atomic. */
	void replace(const std::string &name, std::string_view bytes) const;
	void append(const std::string &name, std::string_view bytes) const;

private:
	std::string path_;
	std::optional<process::User> user_;
};

} /* namespace vecext::consensus */
