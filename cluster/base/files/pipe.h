/*
 * pipe.h: bytes from one thread to another, with little memory between them.
 */
#pragma once

#include <atomic>
#include <condition_variable>
#include <exception>
#include <mutex>

#include "base/files/bytes.h"

namespace vecext::files {

class Pipe final : public Sink {
public:
	/* The reader's end. When it is destroyed, or `stop` is set, append() throws. Its destructor
	 * sets `stop` and never waits. */
	static std::unique_ptr<Source> reader_of(std::shared_ptr<Pipe> pipe);

	explicit Pipe(std::shared_ptr<std::atomic<bool>> stop) : stop_(std::move(stop)) {}

	void append(std::string_view bytes) override;

	/* The reader gets the rest and the end, or `failure` if that is not null. */
	void close(const std::exception_ptr &failure);

private:
	class Reader;

	const std::shared_ptr<std::atomic<bool>> stop_;
	std::mutex mutex_;
	std::condition_variable changed_;
	std::string buffer_;
	bool is_closed_ = false;
	std::exception_ptr failure_;
};

} /* namespace vecext::files */
