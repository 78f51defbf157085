/*
 * new_archive.h: a tar archive on its way into the store, with its checksum. For one thread at a time.
 */
#pragma once

#include "snapshot/checksum.h"
#include "snapshot/store/store.h"
#include "snapshot/task.h"

namespace vecext::snapshot {

class NewArchive final : public files::Sink {
public:
	NewArchive(std::unique_ptr<NewSnapshot> stored, std::string temp_path, const Task &task)
		: stored_(std::move(stored)), temp_path_(std::move(temp_path)), task_(task)
	{
	}

	void append(std::string_view bytes) override;

	/* Adds a file whose size is known only at its end, although its header needs that. A local store gets the header
	 * afterwards. For S3, the file waits in `temp_path`. */
	void add_entry(const std::string &name, const std::function<void(files::Sink *)> &write);

	Description commit() { return stored_->commit(checksum_.finish()); }

private:
	void hash_from(const files::File &draft, uint64_t offset);

	const std::unique_ptr<NewSnapshot> stored_;
	const std::string temp_path_;
	const Task &task_;
	Checksum checksum_;
};

} /* namespace vecext::snapshot */
