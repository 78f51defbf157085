/*
 * tar_index.h: the files of a tar archive by name, read where they lie. Nothing is extracted.
 *
 * Indexing reads only the headers. It checks every size against the archive, and refuses links,
 * names that leave the archive, and an archive without its end. All errors are of refusals.h.
 * Entries and folders never change, and keep the archive open.
 */
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/files/bytes.h"

namespace vecext::snapshot {

inline constexpr size_t kMaxArchiveEntries = 1'000'000;

struct Entry {
	std::string path; /* for errors; it goes through nested archives */
	files::BytesPtr bytes;

	/* The whole of a small file. */
	std::string text() const;
};

class Folder {
public:
	using Files = std::map<std::string, files::BytesPtr>; /* "name/" and null for a folder */

	/* Files that lie in no archive. The path is for errors. */
	static Folder of_files(const std::string &path, Files files);

	/* The top of an archive. The path of the outermost one is "". */
	static Folder of_archive(const Entry &archive);

	std::string path() const;

	/* Names may have several parts: "vectors/config.json". */
	std::optional<Entry> find(const std::string &name) const;
	Entry file(const std::string &name) const; /* throws if it is missing */
	bool has_folder(const std::string &name) const;
	Folder folder(const std::string &name) const; /* empty if it is missing */

	/* Of the files and folders directly in this one. */
	std::vector<std::string> names() const;

private:
	Folder(std::shared_ptr<const Files> files, std::string archive, std::string prefix);

	std::shared_ptr<const Files> files_;
	std::string archive_, prefix_; /* each is "" or ends with a slash */
};

} /* namespace vecext::snapshot */
