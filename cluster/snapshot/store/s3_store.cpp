/*
 * s3_store.cpp: snapshots in an S3 bucket. Keys begin with storage.snapshots_path, as Qdrant's do.
 *
 * A snapshot is a multipart upload, with one part at a time in a temporary file. S3 keeps the parts of
 * an unfinished upload, and bills for them. So each upload has a local note until it ends, and the
 * next start aborts the uploads whose notes are left.
 */
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <filesystem>
#include <mutex>
#include <random>

#include "base/files/file.h"
#include "snapshot/store/s3_bucket.h"
#include "snapshot/store/store.h"

namespace vecext::snapshot {

namespace {

/* Cloudflare R2 demands equal parts, but S3 takes only 10,000. So they grow late, and then hold 3.5 TB. */
constexpr uint64_t kPartBytes = 64 << 20, kEqualParts = 5000, kLatePartBytes = 10 * kPartBytes;
constexpr size_t kRemoteBlockBytes = 8 << 20;
constexpr std::string_view kNotePrefix = "s3-upload-";

using StopFlag = std::shared_ptr<const std::atomic<bool>>;

std::string key_prefix(const std::string &snapshots_path)
{
	std::string prefix;
	for (const std::filesystem::path &part : std::filesystem::path(snapshots_path).relative_path())
		if (!part.empty() && part != "." && part != "..")
			prefix += part.string() + "/";
	return prefix;
}

class RemoteBytes final : public files::Bytes {
public:
	RemoteBytes(const S3AccountPtr &account, S3Object object, StopFlag stop)
		: stop_(std::move(stop)), bucket_(account, stop_.get()), object_(std::move(object))
	{
	}

	uint64_t size() const override { return object_.size; }

	void read(uint64_t offset, std::span<char> out) const override
	{
		const std::lock_guard lock(mutex_);
		bucket_.read(object_, offset, out);
	}

private:
	const StopFlag stop_;
	mutable std::mutex mutex_;
	mutable S3Bucket bucket_;
	const S3Object object_;
};

std::optional<std::string> read_checksum(S3Bucket &bucket, const S3Object &object)
{
	std::string text(std::min<uint64_t>(object.size, 100), '\0');
	bucket.read(object, 0, text);
	return checksum_in(text);
}

/* A note is the upload's id, a newline, and its key. */
void abort_noted_upload(const S3AccountPtr &account, const std::string &path)
{
	const std::shared_ptr<files::File> file = files::File::open(path);
	const std::string note = file ? files::text_at(*file, 0, file->size()) : "";
	if (const size_t end = note.find('\n'); end != std::string::npos)
		S3Bucket(account).abort_upload(note.substr(end + 1), note.substr(0, end));
	unlink(path.c_str());
}

class NewS3Snapshot final : public NewSnapshot {
public:
	NewS3Snapshot(S3AccountPtr account, const std::string &temp_path, const std::string &notes_path,
				  const std::string &folder, std::string name, const std::atomic<bool> *stop)
		: account_(std::move(account)), bucket_(account_, stop), name_(std::move(name)), key_(folder + name_),
		  part_(files::File::temporary(temp_path))
	{
		std::random_device random;
		note_path_ = fmt::format("{}/{}{:08x}{:08x}", notes_path, kNotePrefix, random(), random());
		files::create_directories(notes_path);
		upload_ = bucket_.begin_upload(key_);
		files::File::create(note_path_)->append(upload_ + "\n" + key_);
	}

	~NewS3Snapshot() override
	{
		try {
			abort_noted_upload(account_, note_path_);
		} catch (const std::exception &error) {
			spdlog::warn("the unfinished upload of {} stays until the next start: {}", key_, error.what());
		}
	}

	NewS3Snapshot(const NewS3Snapshot &) = delete;
	NewS3Snapshot &operator=(const NewS3Snapshot &) = delete;

	void append(std::string_view bytes) override
	{
		while (!bytes.empty()) {
			if (room_in_part() == 0)
				send_part();
			const std::string_view piece = bytes.substr(0, room_in_part());
			part_->append(piece);
			bytes.remove_prefix(piece.size());
		}
	}

	Description commit(const std::string &checksum) override
	{
		send_part();
		bucket_.complete_upload(key_, upload_, tags_);
		const std::optional<S3Object> object = bucket_.find(key_);
		if (!object)
			throw model::internal("S3 has lost the upload of " + key_);
		unlink(note_path_.c_str());
		try {
			bucket_.put(key_ + std::string(kChecksumSuffix), checksum);
		} catch (const model::Error &error) {
			spdlog::warn("the snapshot {} is whole, but its checksum is not stored: {}", key_, error.what());
		}
		return {name_, object->modified, object->size, checksum};
	}

private:
	uint64_t room_in_part() const { return (tags_.size() < kEqualParts ? kPartBytes : kLatePartBytes) - part_->size(); }

	void send_part()
	{
		tags_.push_back(bucket_.put_part(key_, upload_, tags_.size() + 1, part_));
		part_->rewind();
	}

	const S3AccountPtr account_;
	S3Bucket bucket_;
	const std::string name_, key_;
	const std::shared_ptr<files::File> part_;
	std::string upload_, note_path_;
	std::vector<std::string> tags_;
};

class S3Store final : public Store {
public:
	S3Store(const config::SnapshotSettings &settings, std::string notes_path, StopFlag stop)
		: account_(std::make_shared<S3Account>(settings.s3)), temp_path_(settings.temp_path),
		  notes_path_(std::move(notes_path)), prefix_(key_prefix(settings.path)), stop_(std::move(stop))
	{
	}

	std::vector<Description> list(const Scope &scope) override
	{
		S3Bucket bucket(account_, stop_.get());
		const std::string folder = prefix_ + folder_of(scope);
		std::map<std::string, S3Object> objects;
		for (const S3Object &object : bucket.list(folder))
			if (object.key.starts_with(folder))
				objects[object.key.substr(folder.size())] = object;
		std::vector<Description> all;
		for (const auto &entry : objects) {
			if (!is_snapshot_name(entry.first))
				continue;
			all.push_back({entry.first, entry.second.modified, entry.second.size, std::nullopt});
			if (const auto found = objects.find(entry.first + std::string(kChecksumSuffix)); found != objects.end())
				all.back().checksum = read_checksum(bucket, found->second);
		}
		return all;
	}

	std::optional<StoredSnapshot> open(const Scope &scope, const std::string &name) override
	{
		const std::optional<S3Object> object = S3Bucket(account_, stop_.get()).find(prefix_ + folder_of(scope) + name);
		if (!object)
			return std::nullopt;
		std::string version = object->tag;
		std::erase_if(version, [](unsigned char c) { return !std::isalnum(c) && c != '-'; });
		return StoredSnapshot{std::make_shared<const RemoteBytes>(account_, *object, stop_),
							  fmt::format("{:x}-{}", object->size, version), kRemoteBlockBytes, true};
	}

	std::optional<std::string> checksum(const Scope &scope, const std::string &name) override
	{
		S3Bucket bucket(account_, stop_.get());
		const auto object = bucket.find(prefix_ + folder_of(scope) + name + std::string(kChecksumSuffix));
		return object ? read_checksum(bucket, *object) : std::nullopt;
	}

	bool remove(const Scope &scope, const std::string &name) override
	{
		S3Bucket bucket(account_, stop_.get());
		const std::string key = prefix_ + folder_of(scope) + name;
		if (!bucket.find(key))
			return false;
		bucket.remove(key + std::string(kChecksumSuffix));
		bucket.remove(key);
		return true;
	}

	std::unique_ptr<NewSnapshot> create(const Scope &scope, const std::string &name,
										const std::atomic<bool> *stop) override
	{
		return std::make_unique<NewS3Snapshot>(account_, temp_path_, notes_path_, prefix_ + folder_of(scope), name,
											   stop);
	}

	void remove_unfinished() override
	{
		std::error_code absent;
		for (const std::filesystem::path &note : std::filesystem::directory_iterator(notes_path_, absent))
			if (note.filename().string().starts_with(kNotePrefix))
				abort_noted_upload(account_, note);
	}

private:
	const S3AccountPtr account_;
	const std::string temp_path_, notes_path_, prefix_;
	const StopFlag stop_;
};

} /* namespace */

std::unique_ptr<Store> s3_store(const config::SnapshotSettings &settings, const std::string &notes_path, StopFlag stop)
{
	const auto require = [](const std::string &value, const std::string &setting) {
		if (value.empty())
			throw model::internal("snapshots in S3 need storage.snapshots_config.s3_config." + setting);
	};
	require(settings.s3.bucket, "bucket");
	if (settings.s3.role.kind == config::S3Role::kNone) {
		require(settings.s3.access_key, "access_key, or AWS_ACCESS_KEY_ID");
		require(settings.s3.secret_key, "secret_key, or AWS_SECRET_ACCESS_KEY");
	}
	return std::make_unique<S3Store>(settings, notes_path, std::move(stop));
}

} /* namespace vecext::snapshot */
