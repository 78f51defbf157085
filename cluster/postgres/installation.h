/*
 * installation.h: where PostgreSQL's programs are.
 */
#pragma once

#include <string>

namespace vecext::postgres {

struct Installation {
	std::string bin_dir; /* has postgres and initdb */
	std::string version; /* major: "15" */
};

/* In `bin_dir` if one is given, else the first of these: in our bundle, where pg_config says,
 * on the PATH, below /usr/lib/postgresql from the newest. `version` is the one that made the
 * data: another is taken only where there is none of it. For new data (""), vecext
 * must be installed. Throws std::runtime_error. */
Installation find_installation(const std::string &bin_dir, const std::string &version = "");

/* For an upgrade of data of that version. Both throw std::runtime_error with the steps to take.
 * The target is in `bin_dir`, or else the newest with vecext. It has `version` if there is no newer one. */
Installation find_upgrade_target(const std::string &bin_dir, const std::string &version);
Installation find_upgrade_source(const std::string &bin_dir, const std::string &version);

bool is_newer(const Installation &installation, const std::string &version);

/* The step to take if it lacks the extension, as a sentence without its period. */
std::string how_to_install_vecext(const Installation &installation);

} /* namespace vecext::postgres */
