/*
 * entry_queue.cpp: see entry_queue.h.
 */
#include "snapshot/entry_queue.h"

namespace vecext::snapshot {

namespace {

constexpr uint64_t kMaxWaitingBytes = 32 << 20;
constexpr std::chrono::milliseconds kQueueGlance{50};

} /* namespace */

EntryQueue::EntryQueue(const Task &task, std::string temp_path, size_t producers)
	: task_(task), temp_path_(std::move(temp_path)), producers_(producers)
{
}

template <class Condition> void EntryQueue::wait_until(std::unique_lock<std::mutex> &lock, const Condition &condition)
{
	do
		task_.require_wanted();
	while (!changed_.wait_for(lock, kQueueGlance, condition));
}

std::shared_ptr<files::File> EntryQueue::temporary_file()
{
	std::shared_ptr<files::File> file;
	if (const std::lock_guard lock(unused_mutex_); !unused_.empty()) {
		file = std::move(unused_.back());
		unused_.pop_back();
	}
	if (!file)
		file = files::File::temporary(temp_path_);
	return {file.get(), [this, file](files::File *) {
				file->rewind();
				const std::lock_guard lock(unused_mutex_);
				unused_.push_back(file);
			}};
}

void EntryQueue::add(const std::string &name, files::BytesPtr start, uint64_t size)
{
	std::unique_lock lock(mutex_);
	wait_until(lock, [this] { return waiting_bytes_ < kMaxWaitingBytes; });
	waiting_bytes_ += start->size();
	waiting_.push_back({name, std::move(start), size});
	changed_.notify_all();
}

void EntryQueue::end_producer()
{
	const std::lock_guard lock(mutex_);
	producers_--;
	changed_.notify_all();
}

void EntryQueue::write_all(TarWriter *archive)
{
	for (;;) {
		std::unique_lock lock(mutex_);
		wait_until(lock, [this] { return !waiting_.empty() || producers_ == 0; });
		if (waiting_.empty())
			return;
		const Waiting next = std::move(waiting_.front());
		waiting_.pop_front();
		waiting_bytes_ -= next.start->size();
		changed_.notify_all();
		lock.unlock();
		archive->add(next.name, *next.start, next.size);
	}
}

} /* namespace vecext::snapshot */
