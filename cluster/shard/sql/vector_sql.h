/*
 * vector_sql.h: vectors as columns: their SQL types, distances and indexes. Functions that
 * take a VectorColumn also serve sparse vectors (sparse_sql.h). Dense vectors are stored so:
 *
 * | datatype         | column, up to 16,000 dimensions | beyond   | multivector       |
 * | float32          | vector(n)                       | vector[] | multivec(n)       |
 * | turbo8, turbo16  | vector(n)                       | vector[] | multivec(n)       |
 * | float16, turbo4  | halfvec(n)                      | vector[] | multivec(n, half) |
 * | uint8            | halfvec(n), exact to 2048       | vector[] | multivec(n, half) |
 *
 * A turbo4 vector with VectorParams::has_full_range is stored like turbo8.
 *
 * A vector[] holds pieces of 16,000 dimensions, has no index and is searched
 * exactly. Vectors of a cosine distance are normalized before they are written and
 * compared by inner product, except uint8. The same holds for each row of a
 * multivector. Values travel in single precision whatever the column is.
 */
#pragma once

#include <optional>
#include <string>

#include "model/vector.h"
#include "postgres/binary.h"
#include "shard/shard_schema.h"
#include "shard/vector_scorer.h"
#include "vecext/stored_form.h"

namespace vecext::shard {

std::string column_type(const VectorColumn &vector);

bool is_wide(const model::VectorParams &params);     /* a vector[] */
size_t pieces_of(const model::VectorParams &params); /* of a vector[] */

/* Whether the column is searched by its own cosine: others are normalized when stored. */
bool has_own_cosine(const model::VectorParams &params);
StoredForm stored_form_of(const model::VectorParams &params);

/* `vector`, SQL of type vector, as a value of the column. */
std::string to_column(const model::VectorParams &params, const std::string &vector);
/* The column in single precision. */
std::string from_column(const model::VectorParams &params, const std::string &column);

/* Whether a scorer of several vectors is computed once for a statement, by a
 * subquery, or stands where an index's operator is recognized by it. */
enum class Evaluated : uint8_t { kInPlace, kOnce };

/* SQL that grows with dissimilarity, and where there is one the operator form that an
 * index knows. A score of several vectors has its sign turned. */
std::string distance_sql(const model::VectorParams &params, const std::string &column, const VectorScorer &scorer,
						 Evaluated evaluated, postgres::Parameters *parameters);

float score_of(const model::VectorParams &params, const VectorScorer &scorer, double distance);
bool higher_is_better(model::Distance distance);
/* Whether the best score is the highest: always, where several vectors make it. */
bool is_descending(const model::VectorParams &params, const VectorScorer &scorer);

/* Throws unless a column can hold vectors with these parameters. */
void check_storable(const std::string &name, const model::VectorParams &params);

/* Throws unless the vector has the column's kind and size. A dense vector fits a multivector as one row. */
void check_fits(const VectorColumn &column, const model::Vector &vector);

/* As stored: normalized, truncated to bytes, or without the zeros of a sparse vector. Throws
 * for a vector that does not fit. */
model::Vector as_stored(const VectorColumn &column, model::Vector vector);
model::DenseVector as_stored(const model::VectorParams &params, model::DenseVector vector);

/* `value` for a column of the row t. An equal vector stays as it is stored, so it is neither written nor indexed. */
std::string replacement_sql(const std::string &column, const std::string &value);

/* Whether the index of index_sql() is to hold only codes and links. */
bool leaves_vectors_on_disk(const model::VectorParams &params);

/* Whether lists may replace the graph: the vectors are on disk, and `memory` does not ask for the graph in memory.
 * `hnsw` is the collection's with the vector's own. */
bool allows_lists(const model::VectorParams &params, const model::HnswConfig &hnsw);
/* Whether they do so at any size, because the index is to stay on disk too. */
bool suits_lists(const model::VectorParams &params, const model::HnswConfig &hnsw);

/* About what a point takes in the graph of a vector that allows lists. */
uint64_t on_disk_node_bytes(const VectorColumn &vector, const std::optional<model::QuantizationConfig> &quantization);

/* An index that is cheap to keep, and serves only exact searches. It never equals one of index_sql(). */
std::optional<std::string> scan_index_sql(const VectorColumn &vector);

/* What CREATE INDEX ... ON table takes; none where m is 0 or no index can hold the
 * column. docs/reference/storage.md has the table. */
std::optional<std::string> index_sql(const VectorColumn &vector,
									 const std::optional<model::QuantizationConfig> &quantization);

/* Of a dense vector, or of one row of a multivector. */
uint64_t bytes_of(const model::VectorParams &params);
uint64_t stored_bytes_of(const model::VectorParams &params); /* in its column, without headers */

/* Throws kWrongInput for a value that needs VectorParams::has_full_range. */
void check_turbo4_range(const model::DenseVector &vector);

} /* namespace vecext::shard */
