/*
 * workspace.h: the files and processes of an upgrade of PostgreSQL, and what a crash leaves of them.
 *
 *     DIRECTORY/upgrade/data      the new files while they are made
 *     DIRECTORY/upgrade/checked   the same, once a server has worked with them
 *     DIRECTORY/data.15           the old files afterwards
 *
 * The upgrade takes effect when DIRECTORY/data is renamed. While that exists, upgrade/ is worthless.
 * The caller holds the StorageLock. Errors are std::runtime_error.
 */
#pragma once

#include <string>

namespace vecext::postgres {

class UpgradeWorkspace {
public:
	explicit UpgradeWorkspace(const std::string &directory);

	const std::string &base() const { return base_; } /* DIRECTORY, absolute */
	std::string path() const { return base_ + "/upgrade"; }
	std::string data() const { return base_ + "/data"; }
	std::string kept(const std::string &version) const { return data() + "." + version; }

	/* pg_upgrade's servers outlive it. So all later children of this process get a mark in their environment. */
	void mark_children() const;
	void end_marked_processes() const;

	/* Puts the new files in place. No server may run. */
	void commit(const std::string &old_version) const;

	/* Completes an upgrade that has taken effect, and removes any other. Call it before the data is used. */
	void settle() const;

private:
	void refuse_misplaced_data() const;

	std::string base_;
};

} /* namespace vecext::postgres */
