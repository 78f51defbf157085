/*
 * headroom.h: space on one disk that no File may take, because the database needs it.
 */
#pragma once

#include <cstdint>
#include <string>

namespace vecext::files {

/* On the file system of `directory`. Call it before any file is written. */
void keep_headroom(const std::string &directory, uint64_t bytes);

/* Whether the open file may grow to `size`, and still leave `times` the headroom. */
bool leaves_headroom(int descriptor, uint64_t size, unsigned times = 1);

} /* namespace vecext::files */
