/*
 * conversion.h: SQL that converts between JSON and the columns of an attached table.
 *
 * An expression for a write fails its statement rather than lose part of a value.
 */
#pragma once

#include "postgres/sql_error.h"
#include "shard/table_shape.h"

namespace vecext::shard {

/* Of a json or an array of them, which may have escapes that jsonb refuses. U+0000 gets its stored form
 * (postgres/nul_escape.h), and half of a surrogate pair becomes U+FFFD. */
std::string json_as_jsonb(const std::string &json);

/* The column's member of a jsonb object, in the column's type. */
std::string converted_member(const AttachedColumn &column, const std::string &object);

/* What to assign to the column of the target row t in place of `value`. It protects what a client cannot see or send
 * back. `sent` is the jsonb that the client gave for the column. */
std::string guarded_replacement(const TableShape &shape, const AttachedColumn &column, const std::string &value,
								const std::string &sent);

/* The error with only our own text, if one of these expressions has raised it. */
postgres::SqlError with_refusal_unwrapped(const postgres::SqlError &error);

} /* namespace vecext::shard */
