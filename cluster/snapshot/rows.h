/*
 * rows.h: turns a segment's points into rows of COPY, and back.
 *
 * A row has id, version, payload and the schema's vectors, in this order. shard/sql/vector_sql.h says
 * which type holds each datatype. A value that fits its column is copied bit for bit.
 */
#pragma once

#include "postgres/copy.h"
#include "shard/shard_schema.h"
#include "snapshot/codec.h"
#include "snapshot/qdrant/segment.h"

namespace vecext::snapshot {

std::string row_columns(const shard::ShardSchema &schema);

/* How a column's vectors are written into a segment. The turbo types become the floats that hold them here. */
model::VectorParams as_written(model::VectorParams params);

/* Throws unless the segment's vectors have the kinds, sizes and distances of their columns. Those
 * without a column are returned. */
std::vector<std::string> check_vectors(const qdrant::Segment &segment, const shard::ShardSchema &schema);

/* Reads a checked segment. The schema and the codec outlive it. */
class RowReader {
public:
	RowReader(const qdrant::Segment &segment, const shard::ShardSchema &schema, const Codec &codec,
			  postgres::TypeOids types);

	/* Errors name the point. */
	void copy(const qdrant::SegmentPoint &point, postgres::CopyIn *rows);

private:
	struct Column {
		const shard::VectorColumn *vector;
		model::Datatype type{};                      /* of the elements in the segment */
		std::optional<qdrant::DenseVectors> dense{}; /* all are unset if the segment lacks the vector */
		std::optional<qdrant::MultiVectors> multi{};
		std::optional<qdrant::SparseVectors> sparse{};
	};

	void copy_vector(Column &column, uint32_t offset, postgres::CopyIn *rows) const;

	const Codec &codec_;
	const postgres::TypeOids types_;
	qdrant::PageStore payloads_;
	std::vector<Column> columns_;
};

/* Writes one segment into `folder`. The schema outlives it. */
class RowWriter {
public:
	RowWriter(qdrant::Output *output, std::string folder, const shard::ShardSchema &schema);

	void add(const postgres::CopiedRow &row);
	uint32_t points() const { return points_; }
	bool is_full() const; /* of rows of a multivector */

	/* Returns the segment's version: `operation`, or a point's if that is higher. */
	uint64_t finish(uint64_t operation);

private:
	struct Column {
		const shard::VectorColumn *vector;
		std::variant<qdrant::DenseVectorsWriter, qdrant::MultiVectorsWriter, qdrant::SparseVectorsWriter> writer;
	};

	void add_vector(Column &column, std::optional<std::string_view> value);

	qdrant::Output *const output_;
	const std::string folder_;
	qdrant::IdTrackerWriter ids_;
	qdrant::PageStoreWriter payloads_;
	std::vector<Column> columns_;
	uint32_t points_ = 0;
	uint64_t version_ = 1;
	std::string elements_;
};

} /* namespace vecext::snapshot */
