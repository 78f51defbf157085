/*
 * vector_rows.cpp: see vector_rows.h.
 */
#include "shard/sql/vector_rows.h"

#include <algorithm>
#include <span>

#include "postgres/own_names.h"
#include "shard/sql/vector_sql.h"
#include "shard/sql/wide_sql.h"

namespace vecext::shard {

using postgres::Parameters;

namespace {

VectorRows narrow_rows(const VectorColumn &vector, const std::vector<std::span<const float>> &rows,
					   Parameters *parameters)
{
	return {parameters->add_vectors(rows), to_column(vector.params, "u." + vector.column)};
}

/* The pieces of all rows lie in one array, of which each row takes its slice. */
VectorRows wide_rows(const VectorColumn &vector, const std::vector<std::span<const float>> &rows,
					 Parameters *parameters)
{
	std::vector<std::span<const float>> all;
	for (const auto &row : rows)
		for (size_t piece = 0; piece < pieces_of(vector.params); piece++) {
			const size_t at = piece * kPieceDimensions;
			all.push_back(row.empty() ? row : row.subspan(at, std::min(kPieceDimensions, row.size() - at)));
		}
	const std::string array = "(" + parameters->add_vectors(all) + ")";
	const std::string n = std::to_string(pieces_of(vector.params));
	const std::string first = "(u.row - 1) * " + n + " + 1";
	return {"", "CASE WHEN " + array + "[" + first + "] IS NOT NULL THEN " + array + "[" + first + " : u.row * " + n +
					"] END"};
}

template <class Kind> std::vector<const Kind *> rows_as(const std::vector<const model::Vector *> &rows)
{
	std::vector<const Kind *> values;
	values.reserve(rows.size());
	for (const model::Vector *row : rows)
		values.push_back(row ? &std::get<Kind>(*row) : nullptr);
	return values;
}

} /* namespace */

const model::Vector *find_vector(const model::NamedVectors &vectors, const std::string &name)
{
	for (const auto &[key, vector] : vectors)
		if (key == name)
			return &vector;
	return nullptr;
}

VectorRows column_rows(const VectorColumn &vector, const std::vector<const model::Vector *> &rows,
					   Parameters *parameters)
{
	if (vector.sparse)
		return {parameters->add_sparse_vectors(rows_as<model::SparseVector>(rows), vector.sparse_dimensions),
				"u." + vector.column};
	if (vector.params.multivector)
		return {parameters->add_multi_vectors(rows_as<model::MultiVector>(rows)), "u." + vector.column};
	std::vector<std::span<const float>> dense(rows.size());
	for (size_t i = 0; i < rows.size(); i++)
		if (rows[i] != nullptr)
			dense[i] = std::get<model::DenseVector>(*rows[i]);
	return is_wide(vector.params) ? wide_rows(vector, dense, parameters) : narrow_rows(vector, dense, parameters);
}

VectorRows column_row(const VectorColumn &vector, const model::Vector *row, Parameters *parameters)
{
	const std::string column = "u." + vector.column;
	if (row == nullptr)
		return {"", "NULL::" + postgres::type_sql(column_type(vector))};
	if (vector.sparse)
		return {parameters->add_sparse_vector(std::get<model::SparseVector>(*row), vector.sparse_dimensions), column};
	if (vector.params.multivector)
		return {parameters->add_multi_vector(std::get<model::MultiVector>(*row)), column};
	if (is_wide(vector.params))
		return column_rows(vector, {row}, parameters);
	return {parameters->add_vector(std::get<model::DenseVector>(*row)), to_column(vector.params, column)};
}

} /* namespace vecext::shard */
