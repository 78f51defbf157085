/*
 * shard_schema.h: what a shard must know of its collection to write SQL: columns of
 * vectors, indexed payload fields, and from which size on an index is searched.
 *
 * A schema never changes: a changed collection hands out a new one, and calls that
 * are going on keep the old (std::shared_ptr<const ShardSchema>).
 */
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "model/cluster_state.h"
#include "model/collection_config.h"
#include "model/payload_index.h"
#include "shard/table_shape.h"

namespace vecext::filter {
enum class FieldType : uint8_t; /* vecext/filter/field_value.h */
}

namespace vecext::shard {

struct VectorColumn {
	std::string name;           /* "" for the default vector */
	std::string column;         /* "v1" */
	model::VectorParams params; /* a sparse vector has size 0 and the distance kDot */
	bool has_index = false;
	model::HnswConfig hnsw; /* the collection's with the vector's own */
	std::optional<model::SparseVectorParams> sparse;
	bool is_scan_index = false;     /* the index is that of scan_index_sql() */
	uint32_t sparse_dimensions = 0; /* of an attached column; 0 means 2^32 */

	bool has_graph() const { return has_index && !is_scan_index; }
	bool varies_in_size() const { return sparse || params.multivector; }
	bool uses_idf() const { return sparse && sparse->modifier == model::Modifier::kIdf; }
};

/* Of the keys that the extension writes into payload indexes (vecext/filter/field_index.h). */
inline constexpr int kKeyVersion = 2;

/* The core's name for a type. */
filter::FieldType field_type(model::PayloadFieldType type);

struct PayloadIndex {
	model::PayloadFieldSchema schema;
	std::string suffix;            /* of the index's name, behind that of the table: "p3" */
	int key_version = kKeyVersion; /* of its oldest keys */
};

/* Names of columns: "v1". They are never reused, so they tell a vector from an earlier one
 * of the same name. */
using Columns = std::vector<std::string>;

/* Of a shard's vectors. Qdrant's default for both thresholds. */
inline constexpr uint64_t kSmallShardKilobytes = 10000;

struct ShardSchema {
	std::vector<VectorColumn> vectors;
	std::map<std::string, PayloadIndex> payload_indexes; /* by path */
	uint64_t indexing_threshold_kb = 0;                  /* 0: no vector counts as indexed */
	model::Revision revision = 0;                        /* which a peer must have adopted to serve our calls */
	TableShape shape{};
	bool may_raise_ef = true; /* false if strict mode limits hnsw_ef */

	Columns columns() const;
	/* Without the vectors that are newer than a request which was prepared for `known`. */
	ShardSchema restricted_to(const Columns &known) const;

	const VectorColumn *find(const std::string &name) const;
	const VectorColumn &vector(const std::string &name) const; /* throws unknown_vector */
	/* Of the field, however its path is spelled; null without an index. */
	const model::PayloadFieldSchema *payload_index(const std::string &path) const;
};

} /* namespace vecext::shard */
