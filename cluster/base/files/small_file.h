/*
 * small_file.h: files of a node's own state, which are read whole and must survive a crash.
 *
 * A write is on disk when it returns. It may use the room that headroom.h keeps free. It follows no
 * symbolic link in place of the file, because we may be root in a directory of another user.
 * All functions throw std::system_error, naming the path.
 */
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>

namespace vecext::files {

std::string read_file(const std::string &path);

/* After a failure or a crash, the file has all of its old bytes or all of the new ones. The bytes go
 * through PATH.new, so only one thread at a time may replace a file. */
void replace_file(const std::string &path, std::string_view bytes, mode_t mode = 0644);

/* The file must exist. A failure or a crash may leave a part of the bytes. */
void append_to_file(const std::string &path, std::string_view bytes);

/* Makes it durable that the path was created or removed. */
void sync_parent(const std::string &path);

} /* namespace vecext::files */
