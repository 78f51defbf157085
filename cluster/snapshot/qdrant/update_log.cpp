/*
 * update_log.cpp: see update_log.h.
 */
#include "snapshot/qdrant/update_log.h"

#include <fmt/core.h>

#include <array>
#include <charconv>

#include "snapshot/json_entry.h"
#include "snapshot/qdrant/cbor.h"
#include "snapshot/qdrant/cursor.h"
#include "snapshot/qdrant/id_tracker.h"

namespace vecext::snapshot::qdrant {

namespace {

constexpr std::string_view kLogMagic("wal\0", 4);
constexpr uint64_t kEmptyLogBytes = 1 << 20, kMaxEntryBytes = 256 << 20;

constexpr std::array<uint32_t, 256> kCrcTable = [] {
	constexpr uint32_t castagnoli = 0x82f63b78;
	std::array<uint32_t, 256> table{};
	for (uint32_t byte = 0; byte < table.size(); byte++) {
		table[byte] = byte;
		for (int bit = 0; bit < 8; bit++)
			table[byte] = table[byte] >> 1 ^ ((table[byte] & 1) != 0 ? castagnoli : 0);
	}
	return table;
}();

uint32_t entry_crc(uint32_t before, std::string_view bytes)
{
	uint32_t crc = 0;
	for (int bit = 0; bit < 32; bit++)
		crc |= (before >> bit & 1) << (31 - bit);
	for (const unsigned char byte : bytes)
		crc = crc >> 8 ^ kCrcTable[(crc ^ byte) & 0xff];
	return ~crc;
}

/* By the number after the prefix. */
std::map<uint64_t, Entry> log_files(const Folder &wal, std::string_view prefix)
{
	std::map<uint64_t, Entry> found;
	for (const std::string &name : wal.names()) {
		if (!name.starts_with(prefix))
			continue;
		uint64_t number = UINT64_MAX;
		const char *end = name.data() + name.size();
		if (std::from_chars(name.data() + prefix.size(), end, number).ptr != end || number > kMaxVersion)
			throw damaged(wal.path(), "`" + printable(name) + "` is not the name of a log");
		found.emplace(number, wal.file(name));
	}
	return found;
}

void for_each_entry(const Entry &file, const std::function<void(std::string_view)> &visit)
{
	Cursor log(file);
	if (log.bytes(0, kLogMagic.size()) != kLogMagic)
		throw unknown_form(file.path, "an unknown header");
	auto crc = log.number<uint32_t>(kLogMagic.size());
	for (uint64_t at = kLogMagic.size() + sizeof(crc); log.size() - at >= sizeof(uint64_t) + sizeof(crc);) {
		const auto length = log.number<uint64_t>(at);
		const uint64_t checked = sizeof(length) + length + (4 - length) % 8;
		if (length == 0 || length > file.bytes->stored_size() || checked + sizeof(crc) > log.size() - at)
			return;
		if (length > kMaxEntryBytes)
			throw damaged(file.path, fmt::format("an operation has {} bytes; the limit is {}", length, kMaxEntryBytes));
		const std::string_view entry = log.bytes(at, checked + sizeof(crc));
		crc = entry_crc(crc, entry.substr(0, checked));
		if (crc != load_number<uint32_t>(entry.data() + checked))
			return;
		visit(entry.substr(sizeof(length), length));
		at += entry.size();
	}
}

} /* namespace */

uint64_t last_flushed_update(const Folder &wal)
{
	const std::optional<Entry> state = wal.find("first-index");
	return state ? read_json(*state, [](Json root) { return uint64_t(root["ack_index"]); }) : 0;
}

void for_each_update(const Folder &wal, uint64_t first,
					 const std::function<void(uint64_t number, const std::string &json)> &visit)
{
	first = std::max(first, last_flushed_update(wal));
	const std::map<uint64_t, Entry> closed = log_files(wal, "closed-");
	uint64_t number = closed.empty() ? 0 : closed.begin()->first;
	const auto take = [&](std::string_view cbor) {
		if (number++ < first)
			return;
		const std::optional<std::string> json = json_of_cbor(cbor);
		if (!json)
			throw damaged(wal.path(), fmt::format("operation {} cannot be decoded", number - 1));
		visit(number - 1, *json);
	};
	for (const auto &file : closed) {
		if (file.first != number)
			throw damaged(file.second.path, fmt::format("the log before it ends at operation {}", number));
		for_each_entry(file.second, take);
	}
	for (const auto &file : log_files(wal, "open-"))
		for_each_entry(file.second, take);
}

void write_empty_update_log(TarWriter *archive, const std::string &wal, uint64_t next)
{
	archive->add(fmt::format("{}/closed-{}", wal, next), *files::bytes_of(std::string(kLogMagic)), kEmptyLogBytes);
}

} /* namespace vecext::snapshot::qdrant */
