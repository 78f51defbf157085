/*
 * entry_queue.h: takes files from the threads that read tables to the one that writes the archive.
 * So PostgreSQL goes on while a file is hashed and stored. Few files wait at a time.
 */
#pragma once

#include <condition_variable>
#include <deque>

#include "snapshot/qdrant/spool.h"
#include "snapshot/tar_writer.h"
#include "snapshot/task.h"

namespace vecext::snapshot {

/* Every wait ends with an exception when the task is stopped. It outlives its temporary files. */
class EntryQueue final : public qdrant::Output {
public:
	EntryQueue(const Task &task, std::string temp_path, size_t producers);

	std::shared_ptr<files::File> temporary_file() override;
	void add(const std::string &name, files::BytesPtr start, uint64_t size) override;

	/* Each producer calls it after its last file. */
	void end_producer();

	/* Until all producers have ended. */
	void write_all(TarWriter *archive);

private:
	struct Waiting {
		std::string name;
		files::BytesPtr start;
		uint64_t size;
	};

	template <class Condition> void wait_until(std::unique_lock<std::mutex> &lock, const Condition &condition);

	const Task &task_;
	const std::string temp_path_;
	std::mutex unused_mutex_;
	std::vector<std::shared_ptr<files::File>> unused_; /* their pages are cached, so they are cheaper than new ones */
	std::mutex mutex_;
	std::condition_variable changed_;
	std::deque<Waiting> waiting_; /* after unused_, to which its files return */
	uint64_t waiting_bytes_ = 0;
	size_t producers_;
};

} /* namespace vecext::snapshot */
