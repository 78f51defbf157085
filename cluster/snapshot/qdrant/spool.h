/*
 * spool.h: where the files of a new segment wait until they are whole.
 *
 * A tar header needs the size of its file, and several files of a segment grow at the same time.
 * So each is collected first: in memory while it is small, then in a temporary file.
 */
#pragma once

#include "base/files/file.h"

namespace vecext::snapshot::qdrant {

/* Takes the files of an archive. Calls may come from any thread, and may block. */
class Output {
public:
	virtual ~Output() = default;

	virtual std::shared_ptr<files::File> temporary_file() = 0; /* an empty one */

	/* As TarWriter::add(). */
	virtual void add(const std::string &name, files::BytesPtr start, uint64_t size) = 0;

	void add_text(const std::string &name, const std::string &text) { add(name, files::bytes_of(text), text.size()); }
};

class Spool {
public:
	explicit Spool(Output *output) : output_(output) {}

	uint64_t size() const { return (file_ ? file_->size() : 0) + buffer_.size(); }

	void append(std::string_view bytes)
	{
		buffer_.append(bytes);
		if (buffer_.size() >= kBufferBytes)
			spill();
	}

	template <class Number> void append_number(Number number)
	{
		append({reinterpret_cast<const char *>(&number), sizeof(number)});
	}

	/* Hands the file over, with zeros up to `least_size`. The spool is then empty. */
	void finish(const std::string &name, uint64_t least_size = 0)
	{
		const uint64_t whole = std::max(size(), least_size);
		if (file_)
			spill();
		output_->add(name, file_ ? std::move(file_) : files::bytes_of(buffer_), whole);
		file_ = nullptr;
		buffer_.clear();
	}

private:
	static constexpr size_t kBufferBytes = 128 << 10;

	void spill()
	{
		if (!file_)
			file_ = output_->temporary_file();
		file_->append(buffer_);
		buffer_.clear();
	}

	Output *output_;
	std::string buffer_;
	std::shared_ptr<files::File> file_;
};

} /* namespace vecext::snapshot::qdrant */
