/*
 * store.cpp: the names in every store.
 */
#include "snapshot/store/store.h"

#include <algorithm>

#include "postgres/sql_text.h"
#include "snapshot/checksum.h"

namespace vecext::snapshot {

bool is_snapshot_name(std::string_view name)
{
	return name.ends_with(kSnapshotSuffix) && name.size() <= kMaxSnapshotNameBytes &&
		   name.find_first_of(std::string_view("/\0", 2)) == std::string_view::npos;
}

std::string stamp_of(std::time_t time)
{
	std::tm parts{};
	char text[32];
	return {text, std::strftime(text, sizeof(text), "%Y-%m-%d-%H-%M-%S", gmtime_r(&time, &parts))};
}

std::string snapshot_name(const Scope &scope, model::PeerId peer, const std::string &stamp, bool is_shared)
{
	if (is_shared && (scope.collection.empty() || scope.shard))
		return snapshot_name(scope, peer, stamp + "-" + std::to_string(peer));
	if (scope.collection.empty())
		return "full-snapshot-" + stamp + std::string(kSnapshotSuffix);
	const std::string owner = scope.shard ? "shard-" + std::to_string(*scope.shard) : std::to_string(peer);
	const std::string end = "-" + owner + "-" + stamp + std::string(kSnapshotSuffix);
	const bool fits = scope.collection.size() + end.size() <= kMaxSnapshotNameBytes;
	return (fits ? scope.collection : postgres::bounded_name(scope.collection)) + end;
}

/* No collection has a colon in its name, so these folders are no other collection's. */
std::string folder_of(const Scope &scope)
{
	if (scope.collection.empty())
		return "";
	std::string folder =
		scope.collection == "." || scope.collection == ".." ? ":" + scope.collection : scope.collection;
	std::replace(folder.begin(), folder.end(), '/', ':');
	return folder + (scope.shard ? "/shards/" + std::to_string(*scope.shard) + "/" : "/");
}

std::optional<std::string> checksum_in(std::string_view text)
{
	const std::string_view first_word = text.substr(0, text.find_first_of(" \r\n"));
	return is_checksum(first_word) ? std::optional(std::string(first_word)) : std::nullopt;
}

} /* namespace vecext::snapshot */
