/*
 * shard_keys.cpp: see shard_keys.h.
 */
#include <algorithm>

#include "foreign/values.h"

#include "foreign/shard_keys.h"

extern "C" {
#include "utils/hsearch.h"
}

#include "foreign/transaction.h"

namespace vecext::foreign {

namespace {

struct KnownKey {
	uint64 hash;
	std::string_view jsonb;
};

HTAB *known_keys; /* in TopTransactionContext */

const KnownKey *find_known_key(uint64 hash)
{
	return known_keys ? static_cast<const KnownKey *>(hash_search(known_keys, &hash, HASH_FIND, nullptr)) : nullptr;
}

/* `key_column = ANY (keys)`, or no condition if a key is not known. */
SentTrees condition_on_keys(std::string_view key_column, std::span<const uint64> hashes)
{
	const Message keys, value, tree;
	for (const uint64 hash : hashes) {
		const KnownKey *key = find_known_key(hash);
		if (!key)
			return {};
		keys.field(key->jsonb);
	}
	value.field("jsonb[]");
	value.field(keys.bytes());
	tree.number(rows::Node::kAny);
	tree.field("=");
	tree.number(2);
	tree.number(rows::Node::kColumn);
	tree.field(key_column);
	tree.field("jsonb");
	tree.number(rows::Node::kValue);
	return {1, 1, tree.bytes(), value.bytes()};
}

} /* namespace */

PointName remembered_point(const IdBytes &id, rows::Field key)
{
	const PointName point(id, key);
	if (!key || find_known_key(point.key_hash))
		return point;
	if (!known_keys) {
		follow_transaction();
		HASHCTL keys{};
		keys.keysize = sizeof(uint64);
		keys.entrysize = sizeof(KnownKey);
		keys.hcxt = TopTransactionContext;
		known_keys = hash_create("vecext_fdw shard keys", 16, &keys, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
	}
	MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
	const KnownKey added = {point.key_hash, bytes_of(bytea_of(*key))};
	MemoryContextSwitchTo(before);
	*static_cast<KnownKey *>(hash_search(known_keys, &added.hash, HASH_ENTER, nullptr)) = added;
	return point;
}

IdsUnderKeys ids_under_keys(std::span<const PointName> points)
{
	const std::span ids(static_cast<IdBytes *>(palloc(sizeof(IdBytes) * points.size())), points.size());
	const std::span hashes(static_cast<uint64 *>(palloc(sizeof(uint64) * points.size())), points.size());
	std::ranges::transform(points, ids.begin(), &PointName::id);
	std::ranges::transform(points, hashes.begin(), &PointName::key_hash);
	std::ranges::sort(hashes);
	return {sorted_once(ids), std::span(hashes.begin(), std::ranges::unique(hashes).begin())};
}

ReadRequest read_of_points(const RemoteTable &table, std::string_view key_column, const IdsUnderKeys &points)
{
	const bool names_keys = !key_column.empty() && points.keys;
	return {.table = table,
			.columns = nullptr,
			.has_key = !key_column.empty(),
			.ids = names_keys && points.keys->empty() ? points.ids.first(0) : points.ids,
			.conditions = names_keys ? condition_on_keys(key_column, *points.keys) : SentTrees{}};
}

void forget_shard_keys()
{
	known_keys = nullptr;
}

} /* namespace vecext::foreign */
