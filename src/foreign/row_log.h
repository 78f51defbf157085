/*
 * row_log.h: bytes that are appended, read at any place, and cut back. They last until the transaction ends.
 *
 * They take work_mem, and then a temporary file. An error in any method leaves the log as it was.
 */
#pragma once

#include <string_view>

#include "pg/compat.h"

extern "C" {
#include "storage/fd.h"
}

namespace vecext::foreign {

/* All zeros is an empty log. */
class RowLog {
public:
	int64 size() const { return in_file_ + (tail_ ? tail_->len : 0); }

	/* Both parts are appended, or none. */
	void append(std::string_view head, std::string_view body);

	/* The bytes lie within one append(). */
	void read(int64 offset, char *into, size_t count);

	void cut(int64 new_size);
	void close();

private:
	void flush();
	void read_file(int64 offset, char *into, size_t count) const;

	StringInfo tail_; /* what follows the file */
	File file_;
	int64 in_file_;

	/* A part of the file, so that small rows in a row take one call of the system. */
	char *window_;
	int64 window_start_, window_end_;
};

} /* namespace vecext::foreign */
