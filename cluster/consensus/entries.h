/*
 * entries.h: keys and values, as etcd has them or is to get them.
 */
#pragma once

#include <map>
#include <string>

#include "model/cluster_state.h"

namespace vecext::consensus {

struct Entry {
	std::string value{};
	model::Revision revision = 0; /* of its last change; 0 before it is committed */
	bool deleted = false;
	bool operator==(const Entry &) const = default;
};

using Entries = std::map<std::string, Entry>; /* by key */

struct Snapshot {
	Entries entries{}; /* none is deleted */
	model::Revision revision = 0;

	void advance(Entries &&changes, model::Revision to)
	{
		for (auto &[key, entry] : changes) {
			if (entry.deleted)
				entries.erase(key);
			else
				entries[key] = std::move(entry);
		}
		revision = to;
	}

	Entries changes_to(const Snapshot &newer) const
	{
		Entries changes;
		for (const auto &[key, entry] : entries)
			if (!newer.entries.contains(key))
				changes[key] = {"", newer.revision, true};
		for (const auto &[key, entry] : newer.entries)
			if (const auto old = entries.find(key); old == entries.end() || old->second != entry)
				changes[key] = entry;
		return changes;
	}
};

/* The limits of one change. etcd's own are a little higher, for the keys that a proposer adds. */
inline constexpr size_t kMaxChangedKeys = 4000, kMaxChangedBytes = 8 << 20;

} /* namespace vecext::consensus */
