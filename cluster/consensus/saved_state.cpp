/*
 * saved_state.cpp: see saved_state.h.
 */
#include "consensus/saved_state.h"

#include <endian.h>
#include <openssl/sha.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "consensus.pb.h"

namespace vecext::consensus {

namespace {

constexpr size_t kRecordHead = 2 * sizeof(uint64_t) + SHA256_DIGEST_LENGTH;
constexpr size_t kLeastRoom = 1 << 20;

std::string record_head(std::string_view body)
{
	unsigned char head[kRecordHead];
	const uint64_t length[] = {htole64(body.size()), ~htole64(body.size())};
	memcpy(head, length, sizeof(length));
	SHA256(reinterpret_cast<const unsigned char *>(body.data()), body.size(), head + sizeof(length));
	return {reinterpret_cast<const char *>(head), sizeof(head)};
}

std::string record_of(std::initializer_list<const Entries *> parts, model::Revision revision)
{
	message::SavedRecord record;
	record.set_revision(revision);
	for (const Entries *part : parts) {
		for (const auto &[key, entry] : *part) {
			message::SavedRecord::Entry *saved = record.add_entries();
			saved->set_key(key);
			saved->set_value(entry.value);
			saved->set_revision(entry.revision);
			saved->set_deleted(entry.deleted);
		}
	}
	const std::string body = record.SerializeAsString();
	return record_head(body) + body;
}

} /* namespace */

std::optional<Snapshot> parse_saved_state(std::string_view bytes)
{
	Snapshot snapshot;
	while (bytes.size() >= kRecordHead) {
		uint64_t length[2];
		memcpy(length, bytes.data(), sizeof(length));
		if (length[0] != ~length[1])
			return std::nullopt;
		const std::string body(bytes.substr(kRecordHead, le64toh(length[0])));
		if (body.size() < le64toh(length[0]))
			break;
		message::SavedRecord record;
		if (!bytes.starts_with(record_head(body)) || !record.ParseFromString(body))
			return std::nullopt;
		Entries changes;
		for (const auto &entry : record.entries())
			changes[entry.key()] = {entry.value(), entry.revision(), entry.deleted()};
		snapshot.advance(std::move(changes), record.revision());
		bytes.remove_prefix(kRecordHead + body.size());
	}
	if (snapshot.revision == 0)
		return std::nullopt;
	return snapshot;
}

bool SavedState::exists() const
{
	return directory_.has(file_);
}

std::optional<Snapshot> SavedState::load() const
{
	return exists() ? parse_saved_state(directory_.read(file_)) : std::nullopt;
}

void SavedState::remove()
{
	room_ = 0;
	directory_.remove(file_);
}

void SavedState::save(const Snapshot &before, const Entries &changes, model::Revision revision)
{
	/* After a start or a failure the file may end in half a record, so it has no room. */
	const size_t room = std::exchange(room_, 0);
	if (const std::string record = record_of({&changes}, revision); record.size() <= room) {
		directory_.append(file_, record);
		room_ = room - record.size();
		return;
	}
	const std::string whole = record_of({&before.entries, &changes}, revision);
	directory_.replace(file_, whole);
	room_ = std::max(whole.size(), kLeastRoom);
}

} /* namespace vecext::consensus */
