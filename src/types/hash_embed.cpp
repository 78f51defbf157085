/*
 * hash_embed.cpp: the SQL function hash_embed(text, integer) returns vector.
 */
#include "pg/error.h"
#include "types/text_input.h"
#include "types/vector.h"
#include "vecext/hash_embed.h"

using namespace vecext;

VECEXT_FUNCTION(vecext_hash_embed)
{
	const text *value = PG_GETARG_TEXT_PP(0);
	const int32 dimensions = PG_GETARG_INT32(1);

	types::check_dimensions<float>(dimensions);
	types::Vector *vector = types::new_vector(dimensions);
	pg::raise_if_error(hash_embed(types::utf8_of(value), vector->x, static_cast<size_t>(dimensions)));
	PG_RETURN_POINTER(vector);
}
