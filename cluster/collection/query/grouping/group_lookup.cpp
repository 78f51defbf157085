/*
 * group_lookup.cpp: see group_lookup.h.
 */
#include "collection/query/grouping/group_lookup.h"

#include <map>

namespace vecext::collection {

using model::PointGroup;
using model::PointId;

namespace {

using RecordsById = std::map<PointId, model::Record>;

std::optional<PointId> point_named_by(const model::GroupId &group)
{
	if (const auto *text = std::get_if<std::string>(&group)) {
		const auto uuid = model::parse_uuid(*text);
		return uuid ? std::optional<PointId>(*uuid) : std::nullopt;
	}
	if (const auto *number = std::get_if<int64_t>(&group))
		return *number < 0 ? std::nullopt : std::optional<PointId>(static_cast<uint64_t>(*number));
	return PointId(std::get<uint64_t>(group));
}

void note_preferred_key(const PointGroup &group, PointKeys *keys)
{
	const std::optional<PointId> id = point_named_by(group.id);
	const std::optional<model::ShardKey> &key = group.hits.front().shard_key;
	if (id && key)
		keys->try_emplace(*id, *key);
}

void set_lookup(const RecordsById &found, PointGroup *group)
{
	if (const std::optional<PointId> id = point_named_by(group->id); id && found.contains(*id))
		group->lookup = found.at(*id);
}

} /* namespace */

model::RetrieveRequest lookup_request(const model::WithLookup &lookup, const std::vector<PointGroup> &groups)
{
	model::RetrieveRequest request;
	request.with_payload = lookup.with_payload;
	request.with_vectors = lookup.with_vectors;
	for (const PointGroup &group : groups)
		if (const std::optional<PointId> id = point_named_by(group.id))
			request.ids.push_back(*id);
	return request;
}

void add_lookups(const ShardReads &reads, const model::RetrieveRequest &request, std::vector<PointGroup> *groups)
{
	RecordsById found;
	std::vector<PointId> missing = request.ids;
	const auto look_under = [&](const PointKeys &keys) {
		for (model::Record &record : reads.retrieve(missing, {request.with_payload, request.with_vectors}, keys))
			found.emplace(record.id, std::move(record));
	};
	if (reads.has_several_keys()) {
		PointKeys preferred;
		for (const PointGroup &group : *groups)
			note_preferred_key(group, &preferred);
		look_under(preferred);
		std::erase_if(missing, [&](const PointId &id) { return found.contains(id) || !preferred.contains(id); });
	}
	look_under({});
	for (PointGroup &group : *groups)
		set_lookup(found, &group);
}

} /* namespace vecext::collection */
