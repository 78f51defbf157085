/*
 * id_tracker.cpp: see id_tracker.h.
 */
#include "snapshot/qdrant/id_tracker.h"

#include <fmt/core.h>

#include <tuple>

#include "snapshot/qdrant/cursor.h"

namespace vecext::snapshot::qdrant {

namespace {

constexpr char kTableFile[] = "id_tracker.mappings", kLogFile[] = "mutable_id_tracker.mappings",
			   kLogVersionsFile[] = "mutable_id_tracker.versions";

enum LogKind : uint8_t { kInsertNumber = 1, kInsertUuid, kDeleteNumber, kDeleteUuid };
constexpr uint32_t kNoOffset = UINT32_MAX;

struct LogEntry {
	model::PointId id;
	uint32_t offset; /* kNoOffset deletes */
	uint32_t place;  /* in the log */
};

size_t id_bytes(bool is_uuid)
{
	return is_uuid ? sizeof(model::Uuid) : sizeof(uint64_t);
}

model::PointId id_at(Cursor &file, uint64_t at, bool is_uuid)
{
	if (is_uuid)
		return file.number<model::Uuid>(at);
	return file.number<uint64_t>(at);
}

SegmentPoint with_version(const model::PointId &id, uint32_t offset, Cursor &versions)
{
	const auto version = versions.number<uint64_t>(uint64_t{offset} * sizeof(uint64_t));
	if (version > kMaxVersion)
		throw damaged(versions.path(), fmt::format("point {} has the version {}", model::to_string(id), version));
	return {id, offset, version};
}

/* Holes of a sparse file fail the check of the offset, so a count cannot lie. */
void visit_table(const Folder &segment, const std::function<void(const SegmentPoint &)> &visit)
{
	Cursor table(segment.file(kTableFile)), versions(segment.file("id_tracker.versions")),
		deleted(segment.file("id_tracker.deleted"));
	const auto count = table.number<uint64_t>(0);
	uint64_t at = sizeof(count);
	for (uint64_t offset = 0; offset < count; offset++) {
		const auto kind = table.number<uint8_t>(at);
		const uint64_t offset_at = at + 1 + id_bytes(kind == 1);
		if (kind > 1 || table.number<uint32_t>(offset_at) != offset)
			throw damaged(table.path(), fmt::format("entry {} of {} is invalid", offset, count));
		if (!deleted.bit(0, offset))
			visit(with_version(id_at(table, at + 1, kind == 1), static_cast<uint32_t>(offset), versions));
		at = offset_at + sizeof(uint32_t);
	}
	if (at != table.size())
		throw damaged(table.path(), fmt::format("it has more than the {} entries that it counts", count));
}

/* As Qdrant does, this drops an incomplete last entry. */
std::vector<LogEntry> read_id_log(Cursor log)
{
	std::vector<LogEntry> entries;
	for (uint64_t at = 0; at < log.size();) {
		const auto kind = log.number<uint8_t>(at);
		if (kind < kInsertNumber || kind > kDeleteUuid || entries.size() == UINT32_MAX)
			throw damaged(log.path(), fmt::format("the entry at byte {} has the unknown type {}", at, kind));
		const bool is_uuid = kind == kInsertUuid || kind == kDeleteUuid, inserts = kind <= kInsertUuid;
		const uint64_t offset_at = at + 1 + id_bytes(is_uuid), end = offset_at + (inserts ? sizeof(uint32_t) : 0);
		if (end > log.size())
			break;
		entries.push_back({id_at(log, at + 1, is_uuid), inserts ? log.number<uint32_t>(offset_at) : kNoOffset,
						   static_cast<uint32_t>(entries.size())});
		at = end;
	}
	return entries;
}

/* An entry ends with the next one of its id, or of its offset. Sorting needs less memory than a map. */
void keep_live_entries(std::vector<LogEntry> &entries)
{
	const auto end_earlier = [&](auto key) {
		std::sort(entries.begin(), entries.end(), [&](const LogEntry &a, const LogEntry &b) {
			return std::tie(a.*key, a.place) < std::tie(b.*key, b.place);
		});
		for (size_t i = 1; i < entries.size(); i++)
			if (entries[i - 1].*key == entries[i].*key)
				entries[i - 1].offset = kNoOffset;
	};
	end_earlier(&LogEntry::offset);
	end_earlier(&LogEntry::id);
	std::erase_if(entries, [](const LogEntry &entry) { return entry.offset == kNoOffset; });
	std::sort(entries.begin(), entries.end(), [](const LogEntry &a, const LogEntry &b) { return a.offset < b.offset; });
}

void visit_id_log(const Folder &segment, const std::function<void(const SegmentPoint &)> &visit)
{
	std::vector<LogEntry> entries = read_id_log(Cursor(segment.file(kLogFile)));
	keep_live_entries(entries);
	if (entries.empty())
		return;
	Cursor versions(segment.file(kLogVersionsFile));
	for (const LogEntry &entry : entries)
		visit(with_version(entry.id, entry.offset, versions));
}

} /* namespace */

bool has_id_tracker(const Folder &segment)
{
	if (segment.find("id_tracker.i2e"))
		throw unknown_form(segment.path(), "ids in the form for serverless settings");
	return segment.find(kTableFile) || segment.find(kLogFile);
}

void for_each_point(const Folder &segment, const std::function<void(const SegmentPoint &)> &visit)
{
	if (segment.find(kTableFile))
		visit_table(segment, visit);
	else if (has_id_tracker(segment))
		visit_id_log(segment, visit);
}

/* Newer versions of Qdrant take version 0 for a deleted point. */
void IdTrackerWriter::add(const SegmentPoint &point)
{
	mappings_.append_number(std::holds_alternative<model::Uuid>(point.id) ? kInsertUuid : kInsertNumber);
	std::visit([this](const auto &id) { mappings_.append_number(id); }, point.id);
	mappings_.append_number(point.offset);
	versions_.append_number(std::max<uint64_t>(point.version, 1));
}

void IdTrackerWriter::finish(const std::string &segment)
{
	mappings_.finish(segment + "/" + kLogFile);
	versions_.finish(segment + "/" + kLogVersionsFile);
}

} /* namespace vecext::snapshot::qdrant */
