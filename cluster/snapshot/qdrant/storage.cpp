/*
 * storage.cpp: see storage.h.
 */
#include "snapshot/qdrant/storage.h"

#include <spdlog/spdlog.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <filesystem>

#include "base/files/file.h"
#include "base/files/small_file.h"
#include "snapshot/json_entry.h"

namespace vecext::snapshot::qdrant {

namespace {

namespace fs = std::filesystem;

constexpr auto kThroughLinks = fs::directory_options::follow_directory_symlink;

/* It is opened for each read, since a storage can have more files than a process may keep open. */
class ClosedFile final : public files::Bytes {
public:
	explicit ClosedFile(std::string path) : path_(std::move(path)), size_(opened()->size()) {}

	uint64_t size() const override { return size_; }
	void read(uint64_t offset, std::span<char> out) const override { opened()->read(offset, out); }

private:
	std::shared_ptr<files::File> opened() const
	{
		if (std::shared_ptr<files::File> file = files::File::open(path_))
			return file;
		throw std::runtime_error(path_ + " is not a regular file");
	}

	const std::string path_;
	const uint64_t size_;
};

template <class Read> void read_json_if_present(const std::string &path, const Read &read)
{
	if (fs::exists(path))
		read_json({path, files::bytes_of(files::read_file(path))}, read);
}

size_t count_peers(const std::string &storage)
{
	size_t peers = 0;
	read_json_if_present(storage + "/raft_state.json",
						 [&](Json root) { peers = simdjson::dom::object(root["peer_address_by_id"]).size(); });
	return peers;
}

void require_unlocked(const std::string &wal)
{
	const files::Directory folder(wal);
	if (flock(folder.get(), LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK)
		throw std::runtime_error("Qdrant is still running, and has locked " + wal + ". Stop it first");
}

/* Qdrant deletes these when it starts. It writes version.info last. */
bool is_abandoned_segment(const fs::path &folder)
{
	return folder.parent_path().filename() == "segments" &&
		   (folder.extension() == ".deleted" || !fs::exists(folder / "version.info"));
}

Folder open_collection_folder(const fs::path &top)
{
	Folder::Files found;
	for (fs::recursive_directory_iterator entry(top, kThroughLinks), end; entry != end; ++entry) {
		const fs::path &path = entry->path();
		const std::string name = path.lexically_relative(top);
		if (entry.depth() == 0 && path.extension() == ".initializing")
			throw std::runtime_error(path.string() + " shows that Qdrant has not finished restoring a shard");
		if (entry.depth() == 1 && path.filename() == "wal")
			require_unlocked(path);
		if (!entry->is_directory()) {
			found[name] = std::make_shared<ClosedFile>(path);
		} else if (entry.depth() == 2 && is_abandoned_segment(path)) {
			spdlog::warn("{} is left out: Qdrant had deleted this segment, or not finished it", path.string());
			entry.disable_recursion_pending();
		} else {
			found[name + "/"] = nullptr;
		}
	}
	return Folder::of_files(top, std::move(found));
}

std::vector<fs::path> collection_folders(const std::string &storage)
{
	std::vector<fs::path> folders;
	if (fs::exists(fs::symlink_status(storage + "/collections")))
		for (const fs::directory_entry &entry : fs::directory_iterator(storage + "/collections"))
			if (!entry.is_regular_file() && entry.path().filename() != "lost+found" && !fs::is_empty(entry))
				folders.push_back(entry);
	return folders;
}

} /* namespace */

bool storage_has_data(const std::string &path)
{
	try {
		return !collection_folders(path).empty() || count_peers(path) > 1;
	} catch (const std::exception &) {
		return true;
	}
}

std::string storage_stamp(const std::string &path)
{
	std::pair<int64_t, int64_t> newest;
	std::error_code error;
	for (fs::recursive_directory_iterator entry(path + "/collections", kThroughLinks, error), end; entry != end;
		 entry.increment(error))
		if (struct stat file{}; stat(entry->path().c_str(), &file) == 0 && S_ISREG(file.st_mode))
			newest = std::max(newest, {file.st_mtim.tv_sec, file.st_mtim.tv_nsec});
	return fmt::format("{}.{:09}", newest.first, newest.second);
}

Storage open_storage(const std::string &path)
{
	if (const size_t peers = count_peers(path); peers > 1)
		throw std::runtime_error(fmt::format("They belong to one of {} peers, which may lack points", peers));
	Storage storage;
	for (const fs::path &folder : collection_folders(path)) {
		if (!fs::exists(folder / "config.json"))
			throw std::runtime_error(folder.string() + " has no config.json. Move it away if it is not a collection");
		storage.collections.emplace(folder.filename(), open_collection_folder(folder));
	}
	read_json_if_present(path + "/aliases/data.json", [&](Json root) {
		for (const simdjson::dom::key_value_pair alias : simdjson::dom::object(root))
			if (const std::string target{std::string_view(alias.value)}; storage.collections.contains(target))
				storage.aliases.emplace(alias.key, target);
			else
				spdlog::warn("Qdrant's alias {} is left out: there is no collection {}", printable(alias.key),
							 printable(target));
	});
	return storage;
}

} /* namespace vecext::snapshot::qdrant */
