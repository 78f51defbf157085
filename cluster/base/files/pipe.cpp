/*
 * pipe.cpp: see pipe.h.
 */
#include "base/files/pipe.h"

#include <chrono>

#include "model/error.h"

namespace vecext::files {

namespace {

constexpr size_t kPipeBytes = 512 << 10;
constexpr std::chrono::milliseconds kStopCheckPeriod{50};

} /* namespace */

class Pipe::Reader final : public Source {
public:
	explicit Reader(std::shared_ptr<Pipe> pipe) : pipe_(std::move(pipe)) {}
	~Reader() override { *pipe_->stop_ = true; }

	bool next(std::string *block) override
	{
		Pipe &pipe = *pipe_;
		std::unique_lock lock(pipe.mutex_);
		pipe.changed_.wait(lock, [&] { return pipe.is_closed_ || !pipe.buffer_.empty(); });
		if (pipe.failure_)
			std::rethrow_exception(pipe.failure_);
		block->clear();
		block->swap(pipe.buffer_);
		pipe.changed_.notify_all();
		return !block->empty();
	}

private:
	const std::shared_ptr<Pipe> pipe_;
};

std::unique_ptr<Source> Pipe::reader_of(std::shared_ptr<Pipe> pipe)
{
	return std::make_unique<Reader>(std::move(pipe));
}

void Pipe::append(std::string_view bytes)
{
	std::unique_lock lock(mutex_);
	while (!*stop_ && buffer_.size() >= kPipeBytes)
		changed_.wait_for(lock, kStopCheckPeriod);
	if (*stop_)
		throw model::Error(model::ErrorKind::kUnavailable, "the receiver has gone");
	buffer_.append(bytes);
	changed_.notify_all();
}

void Pipe::close(const std::exception_ptr &failure)
{
	const std::lock_guard lock(mutex_);
	is_closed_ = true;
	failure_ = failure;
	changed_.notify_all();
}

} /* namespace vecext::files */
