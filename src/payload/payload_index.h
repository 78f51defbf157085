/*
 * payload_index.h: what the planner and direct readers ask of an index.
 */
#pragma once

#include "payload/compiled_filter.h"
#include "vecext/filter/leaf.h"

namespace vecext::payload {

struct PayloadIndex {
	Relation relation;
	filter::FieldIndex field;
	const char *path;

	AttrNumber column() const { return relation->rd_index->indkey.values[0]; }
};

/* `path` is null for another kind of index. The result is valid while the index is open. */
PayloadIndex describe_index(Relation index);

/* The tokenizer of a column of any index, or null unless it has payload_text_ops. Valid while the index is open. */
const filter::TextOptions *text_options_of(Relation index, AttrNumber column);

/* The field of an index by its operator family (payload_*_ops) and the options of its
 * operator class, of which it keeps views; false for an index of another kind. */
bool field_of_index(const char *opfamily, bytea *options, filter::FieldIndex *index);

/* filter::plan_lookup() in the current memory context. */
filter::Lookup lookup_of(const filter::FieldIndex &index, const filter::Condition &query);

/* The path of an index, as written. */
const char *path_of_index(bytea *options);

/* Whether an index with this operator family (by name, payload_*_ops) and these
 * options of its operator class narrows a query down. */
bool narrows_down(const char *opfamily, bytea *options, const filter::Condition &query);

/* The same for a test whatever its value (which is ignored). */
bool serves_test(const char *opfamily, bytea *options, const PayloadTest &test);

/* Whether the lookup of a query compares each key of the index, as for a substring. */
bool reads_all_keys(const char *opfamily, bytea *options, const filter::Condition &query);

} /* namespace vecext::payload */
