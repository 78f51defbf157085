/*
 * refusals.h: the errors for archives that cannot be read.
 */
#pragma once

#include <string>
#include <string_view>

#include "model/error.h"

namespace vecext::snapshot {

/* `place` is the path of a file in the archive. */
model::Error damaged(std::string_view place, const std::string &problem);

/* Data that Qdrant before 1.16.1 may keep in RocksDB. `what` is plural: "payloads". */
model::Error kept_in_rocksdb(std::string_view place, const std::string &what);

/* A sound archive in a form that this version does not read. */
model::Error unknown_form(std::string_view place, const std::string &form);

model::Error shard_not_found(uint32_t shard);

/* The error with "(CONTEXT)" after its text. What a decoder found malformed becomes wrong input. */
model::Error with_context(const model::Error &error, const std::string &context);

/* Untrusted bytes for an error or the log: valid UTF-8 without control characters, and short. */
std::string printable(std::string_view text);

} /* namespace vecext::snapshot */
