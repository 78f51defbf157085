/*
 * row_log.cpp: see row_log.h.
 */
#include "foreign/row_log.h"

#include <algorithm>
#include <utility>

extern "C" {
#include "commands/tablespace.h"
#include "utils/memutils.h"
#include "utils/resowner.h"
#include "utils/wait_event.h"
}

namespace vecext::foreign {

namespace {

constexpr int64 kWindowBytes = 16384;

/* A StringInfo ends at 1 GB. */
constexpr int64 kLongestTail = 256 << 20;

} /* namespace */

void RowLog::append(std::string_view head, std::string_view body)
{
	const auto added = static_cast<int>(head.size() + body.size());
	if (!tail_) {
		MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
		tail_ = makeStringInfo();
		MemoryContextSwitchTo(before);
	}
	if (tail_->len > 0 && int64{tail_->len} + added >= std::min(int64{work_mem} * 1024, kLongestTail))
		flush();
	enlargeStringInfo(tail_, added);
	for (const std::string_view part : {head, body})
		appendBinaryStringInfo(tail_, part.data(), static_cast<int>(part.size()));
}

void RowLog::flush()
{
	if (!window_)
		window_ = static_cast<char *>(MemoryContextAlloc(TopTransactionContext, kWindowBytes));
	if (file_ <= 0) {
		PrepareTempTablespaces();
		ResourceOwner owner = std::exchange(CurrentResourceOwner, TopTransactionResourceOwner);
		file_ = OpenTemporaryFile(false);
		CurrentResourceOwner = owner;
	}
	if (FileWrite(file_, tail_->data, tail_->len, in_file_, WAIT_EVENT_BUFFILE_WRITE) != tail_->len)
		ereport(ERROR, (errcode_for_file_access(), errmsg("could not write to file \"%s\": %m", FilePathName(file_))));
	in_file_ += tail_->len;
	resetStringInfo(tail_);
}

void RowLog::read_file(int64 offset, char *into, size_t count) const
{
	if (!std::cmp_equal(FileRead(file_, into, static_cast<int>(count), offset, WAIT_EVENT_BUFFILE_READ), count))
		ereport(ERROR, (errcode_for_file_access(), errmsg("could not read file \"%s\": %m", FilePathName(file_))));
}

void RowLog::read(int64 offset, char *into, size_t count)
{
	if (offset >= in_file_) {
		std::copy_n(tail_->data + (offset - in_file_), count, into);
		return;
	}
	if (std::cmp_greater(count, kWindowBytes))
		return read_file(offset, into, count);
	if (offset < window_start_ || offset + static_cast<int64>(count) > window_end_) {
		const int64 end = std::min(offset + kWindowBytes, in_file_);
		window_end_ = 0;
		read_file(offset, window_, end - offset);
		window_start_ = offset;
		window_end_ = end;
	}
	std::copy_n(window_ + (offset - window_start_), count, into);
}

void RowLog::cut(int64 new_size)
{
	in_file_ = std::min(in_file_, new_size);
	window_end_ = std::min(window_end_, in_file_);
	if (tail_)
		tail_->len = static_cast<int>(new_size - in_file_);
}

void RowLog::close()
{
	if (file_ > 0)
		FileClose(std::exchange(file_, 0));
}

} /* namespace vecext::foreign */
