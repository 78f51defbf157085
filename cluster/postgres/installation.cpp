/*
 * installation.cpp: looks in the usual places.
 */
#include "postgres/installation.h"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <vector>

#include "base/process/bundle.h"
#include "base/process/child.h"

namespace vecext::postgres {

namespace {

namespace fs = std::filesystem;

bool has_server(const std::string &directory)
{
	return access((directory + "/postgres").c_str(), X_OK) == 0 && access((directory + "/initdb").c_str(), X_OK) == 0;
}

std::vector<std::string> directories_of_path()
{
	std::vector<std::string> directories;
	const char *path = getenv("PATH");
	for (std::string rest = path ? path : ""; !rest.empty();) {
		const size_t colon = std::min(rest.find(':'), rest.size());
		directories.push_back(rest.substr(0, colon));
		rest.erase(0, colon + 1);
	}
	return directories;
}

std::string first_line(const std::string &text)
{
	return text.substr(0, text.find('\n'));
}

std::string directory_of_pg_config()
{
	for (const std::string &directory : directories_of_path()) {
		const std::string program = directory + "/pg_config";
		if (access(program.c_str(), X_OK) == 0)
			return first_line(process::run({{program, "--bindir"}, "/", {}}).output);
	}
	return {};
}

/* PREFIX/lib/postgresql/16/bin before PREFIX/lib/postgresql/15/bin. */
std::vector<std::string> packaged_directories(const std::string &prefix)
{
	std::vector<std::pair<int, std::string>> found;
	std::error_code error;
	for (const auto &entry : fs::directory_iterator(prefix + "/lib/postgresql", error)) {
		const std::string name = entry.path().filename();
		int version = 0;
		std::from_chars(name.data(), name.data() + name.size(), version);
		found.emplace_back(version, entry.path() / "bin");
	}
	std::sort(found.rbegin(), found.rend());
	std::vector<std::string> directories;
	for (auto &[version, directory] : found)
		directories.push_back(std::move(directory));
	return directories;
}

/* "postgres (PostgreSQL) 15.4 (Debian ...)" gives "15". */
std::string major_version(const std::string &bin_dir)
{
	const std::string text = process::run({{bin_dir + "/postgres", "--version"}, "/", {}}).output;
	const size_t digits = text.find_first_of("0123456789");
	if (digits == std::string::npos)
		throw std::runtime_error(bin_dir + "/postgres does not tell its version: " + first_line(text));
	return text.substr(digits, text.find_first_not_of("0123456789", digits) - digits);
}

/* Each once; one that does not run is as good as none. */
std::vector<Installation> all_installations()
{
	const std::string bundle = process::bundle_directory();
	std::vector<std::string> candidates = bundle.empty() ? std::vector<std::string>() : packaged_directories(bundle);
	for (const auto &more :
		 {std::vector{directory_of_pg_config()}, directories_of_path(), packaged_directories("/usr")})
		candidates.insert(candidates.end(), more.begin(), more.end());
	std::vector<Installation> found;
	for (const std::string &directory : candidates) {
		const auto is_known = [&](const Installation &other) { return other.bin_dir == directory; };
		if (directory.empty() || !has_server(directory) || std::any_of(found.begin(), found.end(), is_known))
			continue;
		try {
			found.push_back({directory, major_version(directory)});
		} catch (const std::runtime_error &error) {
			spdlog::warn("{} is left out: {}", directory, error.what());
		}
	}
	return found;
}

bool has_vecext(const Installation &installation)
{
	const std::string program = installation.bin_dir + "/pg_config";
	if (access(program.c_str(), X_OK) != 0)
		return false;
	const std::string share = first_line(process::run({{program, "--sharedir"}, "/", {}}).output);
	return access((share + "/extension/vecext.control").c_str(), R_OK) == 0;
}

Installation choose(const std::string &version)
{
	const std::vector<Installation> all = all_installations();
	if (all.empty())
		throw std::runtime_error("no PostgreSQL server found: install one, or name its programs' directory in "
								 "postgres.bin_dir, or give the address of a running one in postgres.url");
	const auto suits = [&](const Installation &one) {
		return version.empty() ? has_vecext(one) : one.version == version;
	};
	const auto found = std::find_if(all.begin(), all.end(), suits);
	if (found != all.end())
		return *found;
	if (!version.empty())
		return all.front();
	throw std::runtime_error("PostgreSQL " + all.front().version + " in " + all.front().bin_dir +
							 " has no extension vecext, nor has another: install it, or name the directory of a "
							 "PostgreSQL that has it in postgres.bin_dir");
}

} /* namespace */

Installation find_installation(const std::string &bin_dir, const std::string &version)
{
	if (bin_dir.empty())
		return choose(version);
	if (!has_server(bin_dir))
		throw std::runtime_error("postgres.bin_dir: there is no postgres and initdb in " + bin_dir);
	const std::string directory = fs::absolute(bin_dir).string();
	return {directory, major_version(directory)};
}

Installation find_upgrade_target(const std::string &bin_dir, const std::string &version)
{
	std::vector<Installation> newer = bin_dir.empty() ? all_installations() : std::vector{find_installation(bin_dir)};
	std::erase_if(newer, [&](const Installation &one) { return !is_newer(one, version); });
	std::stable_sort(newer.begin(), newer.end(), [](const auto &a, const auto &b) { return is_newer(a, b.version); });
	if (const auto found = std::find_if(newer.begin(), newer.end(), has_vecext); found != newer.end())
		return *found;
	if (!newer.empty())
		throw std::runtime_error("PostgreSQL " + newer.front().version + " has no extension vecext. " +
								 how_to_install_vecext(newer.front()));
	Installation same = find_installation(bin_dir, version);
	if (same.version != version)
		throw std::runtime_error("the database has PostgreSQL " + version + ", and cannot move to the older version " +
								 same.version + " in " + same.bin_dir);
	return same;
}

Installation find_upgrade_source(const std::string &bin_dir, const std::string &version)
{
	if (!bin_dir.empty() && !has_server(bin_dir))
		throw std::runtime_error("--old-bin-dir: there is no postgres and initdb in " + bin_dir);
	for (const Installation &one : bin_dir.empty() ? all_installations() : std::vector{find_installation(bin_dir)})
		if (one.version == version)
			return one;
	throw std::runtime_error(fmt::format("the upgrade needs PostgreSQL {0}, which made the data, but it is not {1}. "
										 "Install postgresql-{0} and postgresql-{0}-vecext, or name the folder of its "
										 "programs with --old-bin-dir",
										 version, bin_dir.empty() ? "installed" : "in " + bin_dir));
}

bool is_newer(const Installation &installation, const std::string &version)
{
	return strtol(installation.version.c_str(), nullptr, 10) > strtol(version.c_str(), nullptr, 10);
}

std::string how_to_install_vecext(const Installation &installation)
{
	return fmt::format(
		"Install the package postgresql-{}-vecext, or run `make install PG_CONFIG={}` in vecext's sources",
		installation.version, process::shell_word(installation.bin_dir + "/pg_config"));
}

} /* namespace vecext::postgres */
