/*
 * origin.cpp: see origin.h.
 */
#include "snapshot/origin.h"

#include <spdlog/spdlog.h>

#include <utility>

#include "base/files/file.h"
#include "model/text.h"
#include "snapshot/checksum.h"
#include "snapshot/refusals.h"
#include "snapshot/store/local_paths.h"
#include "base/http_client/fetch.h"

namespace vecext::snapshot {

namespace {

constexpr size_t kHashedBlockBytes = 256 << 10;

void pass_on(const files::BytesPtr &from, size_t block_bytes, files::Sink *to, Task &task)
{
	const std::unique_ptr<files::Source> source = files::source_of(from, block_bytes);
	for (std::string block; source->next(&block); task.advance(block.size()))
		to->append(block);
}

Origin file_origin(const Context &context, const std::string &path)
{
	std::error_code error;
	if (!std::filesystem::is_regular_file(path, error))
		throw model::bad_request("Snapshot file \"" + printable(path) + "\" does not exist");
	if (!lies_inside(path, context.settings.path))
		throw model::Error(model::ErrorKind::kForbidden,
						   "Snapshot file path must be inside the snapshots directory \"" +
							   std::filesystem::absolute(context.settings.path, error).lexically_normal().string() +
							   "\"");
	return [path](Task &) -> FetchedArchive {
		if (std::shared_ptr<files::File> file = files::File::open(path))
			return {std::move(file), path, checksum_beside(path)};
		throw model::bad_request("Snapshot file \"" + printable(path) + "\" was removed");
	};
}

files::BytesPtr download(const Context &context, http_client::Fetch fetch, const std::string &shown, Task &task)
{
	const std::shared_ptr<files::File> file = files::File::temporary(context.settings.temp_path);
	uint64_t reported = 0;
	fetch.stop = task.stop().get();
	fetch.on_progress = [&](uint64_t done, uint64_t total) {
		if (done == 0) {
			files::require_room(context.settings.temp_path, total, "The download");
			task.begin_step("downloading " + shown, total, "bytes");
			reported = 0;
		}
		task.advance(done - std::exchange(reported, done));
	};
	http_client::fetch(fetch, file.get());
	return file;
}

} /* namespace */

Origin url_origin(const Context &context, const std::string &location, const std::string &api_key)
{
	const std::optional<http_client::Url> url = http_client::parse_url(location);
	if (!url)
		throw model::bad_request("The location is neither a URL such as https://HOST/PATH or file:///PATH, nor the "
								 "name of a snapshot");
	if (url->scheme == "file")
		return file_origin(context, url->path);
	const std::string shown = printable(url->shown());
	if (url->scheme != "http" && url->scheme != "https")
		throw model::bad_request("URL " + shown + " with scheme " + url->scheme + " is not supported");
	if (!context.settings.enable_url_recovery)
		throw model::Error(model::ErrorKind::kForbidden,
						   "Snapshot recovery from remote URLs is disabled in the configuration");
	http_client::Fetch fetch{location, {}, context.certificates, nullptr, {}};
	if (!api_key.empty())
		fetch.secret_headers.push_back("api-key: " + api_key);
	return [&context, fetch, shown](Task &task) { return FetchedArchive{download(context, fetch, shown, task)}; };
}

Origin stored_origin(const Context &context, const StoredSnapshot &snapshot, const std::string &name,
					 const std::optional<std::string> &checksum)
{
	return [&context, snapshot, name, checksum](Task &task) -> FetchedArchive {
		if (!snapshot.is_remote)
			return {snapshot.bytes, name, checksum};
		const std::shared_ptr<files::File> file = files::File::temporary(context.settings.temp_path);
		files::require_room(context.settings.temp_path, snapshot.bytes->size(), "The download");
		task.begin_step("downloading from S3", snapshot.bytes->size(), "bytes");
		pass_on(snapshot.bytes, snapshot.block_bytes, file.get(), task);
		return {file, name, checksum};
	};
}

files::BytesPtr verified(const FetchedArchive &archive, const std::string &given, Task &task)
{
	const std::string expected = model::lower_case(given.empty() ? archive.stored_checksum.value_or("") : given);
	if (expected.empty()) {
		if (!archive.stored_as.empty())
			spdlog::warn("the snapshot {} has no checksum, so damage may go unnoticed", printable(archive.stored_as));
		return archive.bytes;
	}
	task.begin_step("verifying the checksum", archive.bytes->size(), "bytes");
	Checksum checksum;
	pass_on(archive.bytes, kHashedBlockBytes, &checksum, task);
	const std::string found = checksum.finish();
	if (found == expected)
		return archive.bytes;
	std::string problem = "Snapshot checksum mismatch: expected " + expected + ", got " + found;
	if (given.empty())
		problem += ". Either " + printable(archive.stored_as) + " or its .checksum file is damaged";
	throw model::wrong_input(problem);
}

} /* namespace vecext::snapshot */
