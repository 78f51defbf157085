/*
 * text_indexes.h: the inverted indexes of an attached table that text queries can use.
 *
 * Such an index has one column of texts, or ARRAY[...] of several. It has no predicate.
 */
#pragma once

#include <string>

#include "model/json_members.h"
#include "shard/attached/table.h"

namespace vecext::collection {

/* Defines qdrant_storage.text_indexes_of(relation). */
std::string text_indexes_script();

/* Takes what that function returned. The table has its keys already. An index with any other column is left out. */
void add_text_indexes(model::members::element indexes, shard::AttachedTable *table);

} /* namespace vecext::collection */
