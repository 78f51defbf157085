/*
 * index_placement.cpp: see index_placement.h.
 */
#include "collection/catalog/index_placement.h"

#include <fmt/core.h>

#include <algorithm>

#include "model/config_fields.h"
#include "postgres/own_names.h"
#include "shard/sql/text_sql.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection {

using model::Memory;

namespace {

/* The next start repeats a change that a crash has lost, so the commit need not wait. */
constexpr char kPlacingScript[] = R"(DO $$
DECLARE
	wanted record;
BEGIN
	SET LOCAL lock_timeout = '200ms';
	SET LOCAL synchronous_commit = off;
	FOR wanted IN SELECT c.oid::regclass AS index, setting, value FROM (VALUES {}) AS w (name, setting, value)
		JOIN pg_class c ON c.oid = to_regclass('qdrant_storage.' || name)
		WHERE value <> coalesce(
				(SELECT option_value FROM pg_options_to_table(c.reloptions) WHERE option_name = setting),
				CASE setting WHEN 'placement' THEN 'cold' ELSE '' END)
			AND (setting = 'placement' OR {}) -- the extension has version 0.3.0
	LOOP
		EXECUTE format(CASE wanted.value WHEN '' THEN 'ALTER INDEX %s RESET (%s)' ELSE 'ALTER INDEX %s SET (%s = %s)' END,
			wanted.index, wanted.setting, wanted.value);
	END LOOP;
END $$)";

/* `memory` goes before the older flag. */
template <class Settings> Memory asked_by(const Settings &settings, Memory not_on_disk, Memory unset)
{
	if (settings.memory)
		return settings.memory.value_or(unset);
	if (!settings.on_disk)
		return unset;
	return settings.on_disk.value_or(false) ? Memory::kCold : not_on_disk;
}

Memory of_codes(const model::QuantizationConfig &config)
{
	const auto asked = [](const auto &codes) {
		return codes.memory.value_or(codes.always_ram.value_or(false) ? Memory::kPinned : Memory::kCold);
	};
	return std::visit(asked, config);
}

/* One index holds the graph, the codes and perhaps the vectors. The part that asks for most decides. */
Memory of_vector(const model::CollectionConfig &config, const shard::VectorColumn &vector)
{
	if (vector.sparse)
		return asked_by(vector.sparse->index.value_or(model::SparseIndexParams{}), Memory::kPinned, Memory::kCached);
	const auto &codes = vector.params.quantization ? vector.params.quantization : config.quantization;
	return std::max({asked_by(vector.hnsw, Memory::kCached, Memory::kCached),
					 asked_by(vector.params, Memory::kCached, Memory::kCold),
					 codes ? of_codes(*codes) : Memory::kCold});
}

bool have_same_indexes(const StoredCollection &a, const StoredCollection &b)
{
	const auto table = [](const shard::ShardState &shard) { return std::tie(shard.shard, shard.stamp, shard.is_bare); };
	const auto keys = [](const auto &field) { return field.second.key_version; };
	return std::ranges::equal(a.shards, b.shards, {}, table, table) &&
		   std::ranges::equal(a.vectors, b.vectors, {}, &StoredVector::index, &StoredVector::index) &&
		   std::ranges::equal(a.payload_indexes, b.payload_indexes, {}, keys, keys);
}

} /* namespace */

std::map<std::string, Memory> index_placements(const StoredCollection &stored, Memory most)
{
	std::map<std::string, Memory> placements;
	for (const StoredVector &vector : stored.vectors)
		placements[vector.column] = std::min(most, of_vector(stored.config, vector_column(stored.config, vector)));
	for (const auto &field : stored.payload_indexes)
		if (const shard::PayloadIndex &index = field.second; index.schema.text.scoring)
			placements[index.suffix + shard::kScoringIndex] =
				std::min(most, asked_by(index.schema, Memory::kPinned, Memory::kCached));
	return placements;
}

bool needs_placing(const StoredCollection &before, const StoredCollection &after)
{
	return !have_same_indexes(before, after) ||
		   index_placements(before, Memory::kPinned) != index_placements(after, Memory::kPinned);
}

std::string placing_script(const StoredCollection &stored, Memory most, bool normalizes,
						   std::optional<model::ShardId> only)
{
	std::string rows;
	const auto set = [&](const std::string &suffix, const char *setting, std::string_view value) {
		for (const shard::ShardState &shard : stored.shards)
			if (only.value_or(shard.shard) == shard.shard)
				rows += fmt::format("{}('{}_{}', '{}', '{}')", rows.empty() ? "" : ", ",
									shard::shard_table(stored.number, shard.shard), suffix, setting, value);
	};
	for (const auto &index : index_placements(stored, most))
		set(index.first, "placement", model::word_of(index.second));
	for (const StoredVector &vector : stored.vectors)
		if (const model::VectorParams params = vector_column(stored.config, vector).params;
			params.distance == model::Distance::kCosine && !params.multivector && !shard::has_own_cosine(params))
			set(vector.column, "normalized", normalizes ? "on" : "");
	return rows.empty() ? "" : fmt::format(kPlacingScript, rows, postgres::has_own("point_id_key(internal)"));
}

} /* namespace vecext::collection */
