/*
 * file.h: an open file that is read at any offset and written at its end.
 *
 * It is never mapped. So it adds nothing to the process's resident memory, and a file that
 * shrinks gives an error instead of SIGBUS. A full disk is kInsufficientStorage.
 */
#pragma once

#include "base/files/bytes.h"
#include "base/files/descriptor.h"
#include "model/error.h"

namespace vecext::files {

class File final : public Bytes, public Sink {
public:
	/* A regular file, for reading. Null if there is none at `path`. */
	static std::shared_ptr<File> open(const std::string &path);

	/* The path must be new. */
	static std::shared_ptr<File> create(const std::string &path);

	/* A file without a name, which not even a crash leaves behind. Creates the directory. */
	static std::shared_ptr<File> temporary(const std::string &directory);

	File(int descriptor, std::string name, uint64_t size); /* owns the descriptor; the name is for errors */

	uint64_t size() const override { return size_; }
	void read(uint64_t offset, std::span<char> out) const override;
	void append(std::string_view bytes) override;
	void overwrite(uint64_t offset, std::string_view bytes); /* within size() */

	/* The next append() overwrites from the beginning. The file keeps its pages. */
	void rewind() { size_ = 0; }

	/* Starts to write what was appended to disk, and waits for the part that the last call started. */
	void write_behind();
	void sync();

private:
	const Descriptor descriptor_;
	const std::string name_;
	uint64_t size_;
	uint64_t writing_from_ = 0, writing_to_ = 0;
};

/* "cannot VERB OBJECT: REASON", from errno. */
model::Error system_failure(const char *verb, const std::string &object);

void create_directories(const std::string &path);
void sync_directory(const std::string &path);

/* Throws kInsufficientStorage unless the directory's file system has room for `what`. */
void require_room(const std::string &directory, uint64_t bytes, const std::string &what);

} /* namespace vecext::files */
