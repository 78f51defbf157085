/*
 * own_names.h: how SQL names the extension's types, operators and functions.
 *
 * Sessions search only pg_catalog, because other roles may create objects in the extension's schema. So a statement
 * that names one of our objects without these functions fails. A schema alone is not enough: another role's overload
 * wins if it fits the arguments better. No overload wins over an exact match, so all arguments get their exact types.
 *
 * A process serves one database. Each new session tells it what the extension has there. Until the first one, the
 * schema is taken to be public, and all functions and operators are taken to exist.
 */
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/deadline.h"

namespace vecext::postgres {

class Connection;

/* `schema` is quoted. Only objects of a superuser or of the extension's installer count. Within a transaction, it
 * changes the search_path until that ends. */
void learn_own_names(Connection &connection, const std::string &schema, uint32_t point_id_type,
					 model::Deadline deadline);

/* Quoted. */
std::string own_schema();

/* Whether a type such as "vector(3)" or "point_id[]" is the extension's. */
bool is_own_type(std::string_view type);

/* Adds the schema to a type of the extension. PostgreSQL's types stay as they are. */
std::string type_sql(std::string_view type);

/* OPERATOR(schema.name), with a space on each side. The caller ensures that the operands have its exact types.
 * It binds more tightly than a comparison, and less tightly than + and -. */
std::string own_operator(std::string_view name);

/* A signature is spelled as format_type() does, without our schema: "point_ring(point_id, integer, integer[])" or
 * "<#>(text, textquery)". A type may have the prefix pg_catalog. */
bool has_own(std::string_view signature);

/* A call in which each argument is cast to its type. Defaults must be written out, because a shorter overload would
 * compete with them. If the extension lacks the function, PostgreSQL refuses the call as undefined. */
std::string own_call(std::string_view signature, const std::vector<std::string> &arguments);

/* Adds the schema to the operator class in "USING method (column class ...". The catalog stores definitions without
 * it. Other definitions stay as they are. */
std::string with_own_class(std::string definition);

} /* namespace vecext::postgres */
