/*
 * bolt_file.h: reads one value from the database of a stopped etcd, which is a file of bbolt's format 2.
 * etcd itself answers only after it has begun to change that file.
 */
#pragma once

#include <string>
#include <string_view>

namespace vecext::consensus {

/* "" if the file or the key is absent, or if the file is damaged or has another format. */
std::string read_bolt_value(const std::string &path, std::string_view bucket, std::string_view key);

} /* namespace vecext::consensus */
