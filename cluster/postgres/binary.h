/*
 * binary.h: values of statements in PostgreSQL's binary format.
 *
 * Parameters collects the values of one statement while its SQL is written: each
 * add function returns the placeholder, with its cast, that stands for the value
 * in the SQL. Arrays carry the type of their elements, so that the types of the
 * extension must be known by number: TypeOids. Texts and JSON are parts of payloads or
 * paths into them, and are escaped as nul_escape.h says.
 */
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/point_id.h"
#include "model/vector.h"

namespace vecext::postgres {

/* Of the extension's types in one database. */
struct TypeOids {
	uint32_t point_id = 0, vector = 0, sparsevec = 0, multivec = 0;
};

inline constexpr size_t kPointIdBytes = 17;

class Parameters {
public:
	explicit Parameters(TypeOids types) : types_(types) {}

	/* A value that is already in binary form. Nothing is escaped. */
	std::string add(std::string value, std::string_view type);
	std::string add_array(std::span<const std::optional<std::string_view>> elements, std::string_view type,
						  uint32_t oid);

	std::string add_text(std::string_view text);
	std::string add_integer(int64_t value);
	std::string add_time(int64_t microseconds, std::string_view type); /* since 1970; a timestamp or timestamptz */
	std::string add_number(double value);
	std::string add_jsonb(std::string_view json);
	std::string add_point_id(const model::PointId &id);
	std::string add_vector(std::span<const float> vector);
	/* As a sparsevec of so many dimensions, where 0 means 2^32. No value may be 0. */
	std::string add_sparse_vector(const model::SparseVector &vector, uint32_t dimensions = 0);
	std::string add_multi_vector(const model::MultiVector &vector);

	std::string add_texts(std::span<const std::string> texts);
	std::string add_integers(std::span<const int64_t> integers);
	std::string add_uuids(std::span<const model::Uuid> uuids);
	std::string add_numbers(std::span<const double> numbers);
	std::string add_point_ids(std::span<const model::PointId> ids);
	/* A null pointer is NULL. */
	std::string add_jsonbs(std::span<const std::string *const> texts);
	std::string add_sparse_vectors(std::span<const model::SparseVector *const> vectors, uint32_t dimensions = 0);
	std::string add_multi_vectors(std::span<const model::MultiVector *const> vectors);
	/* An empty vector is NULL. */
	std::string add_vectors(std::span<const std::span<const float>> vectors);

	const TypeOids &types() const { return types_; }
	size_t size() const { return values_.size(); }
	const std::string &value(size_t i) const { return values_[i]; }

private:
	TypeOids types_;
	std::vector<std::string> values_;
};

/* Single values, for COPY. */
std::string binary_point_id(const model::PointId &id);
std::string binary_jsonb(std::string_view json);
std::string binary_sparse_vector(const model::SparseVector &vector);
std::string binary_vectors(const TypeOids &types, std::span<const std::span<const float>> vectors);

/* A multivec is this head and then all its elements. */
inline constexpr size_t kMultivecHeadBytes = 8;
std::string multivec_head(size_t rows, size_t dimensions, bool is_half);

/* What results hold. */
int64_t read_int64(std::string_view bytes);
double read_float8(std::string_view bytes);
model::PointId read_point_id(std::string_view bytes);
std::string read_jsonb(std::string_view bytes); /* unescaped */
std::vector<float> read_vector(std::string_view bytes);
model::SparseVector read_sparse_vector(std::string_view bytes);
model::MultiVector read_multi_vector(std::string_view bytes); /* of single precision */
/* Of a vector[]: its elements, one behind the other. */
std::vector<float> read_vector_pieces(std::string_view bytes);

} /* namespace vecext::postgres */
