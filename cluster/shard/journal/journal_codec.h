/*
 * journal_codec.h: the lists of journal.proto, and its messages from bytes.
 *
 * Decoders check the structure and throw kMalformed. PostgreSQL checks the values themselves.
 */
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "journal.pb.h"
#include "shard/replica/history.h"

namespace vecext::shard {

inline constexpr std::string_view kLowestId{"\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0", 17};
inline constexpr std::string_view kHighestId{"\x01\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff"};

/* No column has empty values, so an empty one stands for NULL. */
void push_value(std::string *list, std::string_view value);
void push_integer(std::string *list, uint64_t value);
std::vector<std::string_view> values_of(std::string_view list);
size_t count_ids(std::string_view list);

/* Between lists and one-dimensional binary arrays of this SQL type. */
std::string array_of(std::string_view list, std::string_view type);
std::string_view list_of(std::string_view array);

void encode_position(replica::Position position, journal::Position *message);
replica::Position decode_position(const journal::Position &message);

journal::Change decode_change(const std::string &bytes); /* gives the entry its ids */
journal::Wanted decode_wanted(const std::string &bytes);
journal::Patch decode_patch(const std::string &bytes);

} /* namespace vecext::shard */
