/*
 * local_store.cpp: snapshots in a folder. A file is written under a hidden name at the top, flushed,
 * and then renamed.
 */
#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <random>

#include "base/files/file.h"
#include "snapshot/store/local_paths.h"
#include "snapshot/store/store.h"

namespace vecext::snapshot {

namespace {

/* Dirty pages of a whole snapshot would keep PostgreSQL's commits waiting when they are flushed. */
constexpr uint64_t kWriteBehindBytes = 16 << 20;
constexpr size_t kLocalBlockBytes = 256 << 10;

std::vector<std::string> names_in(const std::string &directory)
{
	std::vector<std::string> names;
	std::error_code error;
	for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
		 entry.increment(error))
		names.push_back(entry->path().filename());
	errno = error.value();
	if (error && errno != ENOENT && errno != ENOTDIR)
		throw files::system_failure("list", directory);
	std::sort(names.begin(), names.end());
	return names;
}

std::optional<Description> describe_file(const std::string &directory, const std::string &name)
{
	struct stat status = {};
	if (stat((directory + name).c_str(), &status) < 0 || !S_ISREG(status.st_mode))
		return std::nullopt;
	return Description{name,
					   std::chrono::system_clock::from_time_t(status.st_mtim.tv_sec) +
						   std::chrono::nanoseconds(status.st_mtim.tv_nsec),
					   static_cast<uint64_t>(status.st_size), checksum_beside(directory + name)};
}

class UnfinishedFile {
public:
	explicit UnfinishedFile(const std::string &prefix)
	{
		std::random_device random;
		path_ = fmt::format("{}{:08x}{:08x}", prefix, random(), random());
		file_ = files::File::create(path_);
	}
	~UnfinishedFile() { unlink(path_.c_str()); }

	UnfinishedFile(const UnfinishedFile &) = delete;
	UnfinishedFile &operator=(const UnfinishedFile &) = delete;

	files::File &file() const { return *file_; }

	void rename_to(const std::string &path) const
	{
		if (rename(path_.c_str(), path.c_str()) < 0)
			throw files::system_failure("rename a new snapshot to", path);
	}

	/* Another node may use the folder too. A file system without hard links leaves a moment for a race. */
	void publish_as(const std::string &path) const
	{
		if (link(path_.c_str(), path.c_str()) == 0)
			return;
		if (errno == EEXIST || access(path.c_str(), F_OK) == 0)
			throw model::Error(model::ErrorKind::kUnavailable, "another node has just stored " + path + ". Try again");
		rename_to(path);
	}

private:
	std::string path_;
	std::shared_ptr<files::File> file_;
};

class NewLocalSnapshot final : public NewSnapshot {
public:
	NewLocalSnapshot(std::string root, const std::string &unfinished, std::string folder, std::string name)
		: root_(std::move(root)), folder_(std::move(folder)), name_(std::move(name)), archive_(root_ + unfinished),
		  checksum_(root_ + unfinished)
	{
	}

	void append(std::string_view bytes) override
	{
		files::File &file = archive_.file();
		const uint64_t before = file.size();
		file.append(bytes);
		if (file.size() / kWriteBehindBytes != before / kWriteBehindBytes)
			file.write_behind();
	}

	files::File *draft() override { return &archive_.file(); }

	/* A crash between the two files leaves a whole snapshot whose checksum is unknown. */
	Description commit(const std::string &checksum) override
	{
		checksum_.file().append(checksum);
		checksum_.file().sync();
		archive_.file().sync();
		const std::string directory = root_ + folder_;
		files::create_directories(directory);
		archive_.publish_as(directory + name_);
		checksum_.rename_to(directory + name_ + std::string(kChecksumSuffix));
		for (size_t slash = root_.size() - 1; slash != std::string::npos; slash = directory.find('/', slash + 1))
			files::sync_directory(directory.substr(0, slash + 1));
		return describe_file(directory, name_)
			.value_or(Description{name_, std::chrono::system_clock::now(), archive_.file().size(), checksum});
	}

private:
	const std::string root_, folder_, name_;
	UnfinishedFile archive_, checksum_;
};

class LocalStore final : public Store {
public:
	LocalStore(const std::string &path, model::PeerId peer)
		: root_(path + "/"), unfinished_(fmt::format(".unfinished-{}-", peer))
	{
	}

	std::vector<Description> list(const Scope &scope) override
	{
		const std::string directory = root_ + folder_of(scope);
		std::vector<Description> all;
		for (const std::string &name : names_in(directory))
			if (auto description = is_snapshot_name(name) ? describe_inside(directory, name) : std::nullopt)
				all.push_back(*std::move(description));
		return all;
	}

	std::optional<StoredSnapshot> open(const Scope &scope, const std::string &name) override
	{
		const std::string directory = root_ + folder_of(scope);
		const std::optional<Description> description = describe_inside(directory, name);
		const std::shared_ptr<files::File> file = description ? files::File::open(directory + name) : nullptr;
		if (!file || !description)
			return std::nullopt;
		const auto time = static_cast<uint64_t>(description->creation_time.time_since_epoch().count());
		return StoredSnapshot{file, fmt::format("{:x}-{:x}", file->size(), time), kLocalBlockBytes, false};
	}

	std::optional<std::string> checksum(const Scope &scope, const std::string &name) override
	{
		return checksum_beside(root_ + folder_of(scope) + name);
	}

	/* The checksum goes first, so that it cannot outlive its snapshot. */
	bool remove(const Scope &scope, const std::string &name) override
	{
		const std::string directory = root_ + folder_of(scope), path = directory + name;
		if (!describe_inside(directory, name))
			return false;
		for (const std::string &file : {path + std::string(kChecksumSuffix), path})
			if (unlink(file.c_str()) < 0 && errno != ENOENT)
				throw files::system_failure("remove", file);
		return true;
	}

	std::unique_ptr<NewSnapshot> create(const Scope &scope, const std::string &name, const std::atomic<bool> *) override
	{
		files::create_directories(root_);
		return std::make_unique<NewLocalSnapshot>(root_, unfinished_, folder_of(scope), name);
	}

	void remove_unfinished() override
	{
		for (const std::string &name : names_in(root_))
			if (name.starts_with(unfinished_))
				unlink((root_ + name).c_str());
	}

private:
	std::optional<Description> describe_inside(const std::string &directory, const std::string &name) const
	{
		return lies_inside(directory + name, root_) ? describe_file(directory, name) : std::nullopt;
	}

	const std::string root_, unfinished_;
};

} /* namespace */

std::optional<std::string> checksum_beside(const std::string &path)
{
	if (const auto file = files::File::open(path + std::string(kChecksumSuffix)))
		return checksum_in(files::text_at(*file, 0, 100));
	std::error_code error;
	const std::string target = std::filesystem::canonical(path, error);
	return error || target == path ? std::nullopt : checksum_beside(target);
}

std::unique_ptr<Store> local_store(const std::string &path, model::PeerId peer)
{
	return std::make_unique<LocalStore>(path, peer);
}

} /* namespace vecext::snapshot */
