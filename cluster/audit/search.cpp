/*
 * search.cpp: see search.h.
 */
#include "audit/search.h"

#include <simdjson.h>

#include <algorithm>

#include "audit/log_files.h"
#include "base/files/file.h"
#include "vecext/filter/datetime.h"

namespace vecext::audit {

namespace {

constexpr uint64_t kBlockBytes = 1 << 16; /* more than any entry has */

/* Calls take(line) from the last line to the first, until it returns false. */
template <class Take> void read_backwards(const files::File &file, model::Deadline deadline, const Take &take)
{
	std::string text; /* what has been read and not taken */
	for (uint64_t offset = file.size(); offset > 0;) {
		if (deadline.is_over())
			throw model::Error(model::ErrorKind::kTimeout, "the audit log was not searched in time");
		const uint64_t size = std::min(offset, kBlockBytes);
		offset -= size;
		text.resize(std::min<size_t>(text.size(), kBlockBytes));
		text.insert(0, size, '\0');
		file.read(offset, {text.data(), size});
		for (size_t end = text.rfind('\n'); end != std::string::npos; end = text.rfind('\n')) {
			if (!take(text.substr(end + 1)))
				return;
			text.resize(end);
		}
	}
	take(text);
}

/* Unset unless the line is an entry that matches. */
std::optional<int64_t> time_of_match(simdjson::dom::parser &parser, const std::string &line, const Query &query)
{
	const auto entry = parser.parse(line);
	std::string_view text;
	for (const auto &filter : query.filters)
		if (entry[filter.first].get(text) != simdjson::SUCCESS || text != filter.second)
			return std::nullopt;
	int64_t time = 0;
	if (entry["timestamp"].get(text) != simdjson::SUCCESS || !filter::read_datetime(text, &time))
		return std::nullopt;
	return time >= query.from && time < query.to ? std::optional(time) : std::nullopt;
}

void add_matches(const std::string &path, const Query &query, model::Deadline deadline, std::vector<Entry> *entries)
{
	const auto file = files::File::open(path);
	if (!file) /* removed meanwhile */
		return;
	const size_t enough = entries->size() + query.limit;
	simdjson::dom::parser parser;
	read_backwards(*file, deadline, [&](const std::string &line) {
		if (const std::optional<int64_t> time = time_of_match(parser, line, query))
			entries->push_back({*time, line});
		return entries->size() < enough;
	});
}

} /* namespace */

/* After a change of the rotation, the times of two files can overlap. */
std::vector<Entry> find_entries(const config::AuditSettings &settings, Query query, model::Deadline deadline)
{
	if (!settings.enabled)
		throw model::bad_request("Audit logging is not enabled");
	std::vector<Entry> entries;
	for (const LogFile &file : list_files(settings.dir)) {
		if (file.to <= query.from || file.from >= query.to)
			continue;
		add_matches(file.path, query, deadline, &entries);
		keep_newest(query.limit, &entries);
		if (!entries.empty() && entries.size() == query.limit)
			query.from = entries.back().time;
	}
	return entries;
}

void keep_newest(uint64_t limit, std::vector<Entry> *entries)
{
	std::ranges::stable_sort(*entries, std::greater(), &Entry::time);
	entries->resize(std::min<size_t>(entries->size(), limit));
}

} /* namespace vecext::audit */
