/*
 * vector_rows.h: the vectors of many points as parameters of one statement, whatever
 * kind of column they go to.
 */
#pragma once

#include <string>
#include <vector>

#include "model/vector.h"
#include "postgres/binary.h"
#include "shard/shard_schema.h"

namespace vecext::shard {

/* The first vector of that name, or null. */
const model::Vector *find_vector(const model::NamedVectors &vectors, const std::string &name);

/* One vector of each point, for the FROM item `unnest(...) WITH ORDINALITY AS u (..., row)`. */
struct VectorRows {
	std::string array; /* an argument of unnest(), to be named like the column; "" if none is needed */
	std::string value; /* the column's value in terms of u; NULL for a point without the vector */
};

/* `rows` are null or of the column's kind. */
VectorRows column_rows(const VectorColumn &vector, const std::vector<const model::Vector *> &rows,
					   postgres::Parameters *parameters);

/* The same for one row, where `array` is a plain value. */
VectorRows column_row(const VectorColumn &vector, const model::Vector *row, postgres::Parameters *parameters);

/* column_rows() for points, which have a member `vectors`. */
template <class T>
VectorRows vector_rows(const VectorColumn &vector, const std::vector<const T *> &points,
					   postgres::Parameters *parameters)
{
	std::vector<const model::Vector *> rows;
	rows.reserve(points.size());
	for (const T *point : points)
		rows.push_back(find_vector(point->vectors, vector.name));
	return column_rows(vector, rows, parameters);
}

} /* namespace vecext::shard */
