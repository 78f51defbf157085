/*
 * own_backups.cpp: see own_backups.h. The file has a tag on each line.
 */
#include "snapshot/backup/own_backups.h"

#include <spdlog/spdlog.h>
#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <random>

#include "base/files/small_file.h"
#include "snapshot/store/store.h"

namespace vecext::snapshot::backup {

namespace {

/* It is named after the folder's inode, which a copy does not keep. */
std::string file_of_tags(const std::string &folder)
{
	struct stat status = {};
	return fmt::format("{}/{}", folder, stat(folder.c_str(), &status) == 0 ? status.st_ino : 0);
}

} /* namespace */

OwnBackups::OwnBackups(const std::string &storage_path, model::PeerId peer)
	: folder_(storage_path + "/.scheduled_backups"), ending_(fmt::format("-{}{}", peer, kSnapshotSuffix))
{
	std::ifstream file(file_of_tags(folder_));
	for (std::string tag; file >> tag;)
		tags_.push_back(tag);
}

bool OwnBackups::is_foreign(const std::string &name) const
{
	return name.ends_with(ending_) &&
		   std::ranges::none_of(tags_, [&](const std::string &tag) { return name.ends_with(tag + ending_); });
}

std::string OwnBackups::new_tag(const std::vector<std::string> &stored)
{
	std::erase_if(tags_, [&](const std::string &tag) {
		return std::ranges::none_of(stored, [&](const std::string &name) { return name.ends_with(tag + ending_); });
	});
	tags_.push_back(fmt::format("-{:08x}", std::random_device()()));
	std::string lines;
	for (const std::string &tag : tags_)
		lines += tag + "\n";
	try {
		files::create_directories(folder_);
		files::sync_parent(folder_);
		files::replace_file(file_of_tags(folder_), lines);
	} catch (const std::exception &error) {
		spdlog::warn("after a restart, the schedule will not remove its earlier backups: {}", error.what());
	}
	return tags_.back();
}

} /* namespace vecext::snapshot::backup */
