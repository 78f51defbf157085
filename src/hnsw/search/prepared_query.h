/*
 * prepared_query.h: a query in the forms that a search needs: for the index's values, for
 * its codes, and for the table's values. It lies in IndexReader::context, which must be current.
 */
#pragma once

#include "hnsw/search/example_query.h"
#include "hnsw/search/index_reader.h"
#include "hnsw/search/operator_distance.h"

namespace vecext::hnsw {

/* Where rows found get their exact distances from. */
enum class RescoreFrom {
	kNothing, /* they have them, or are not to get any */
	kIndex,   /* the values of nodes, stored apart */
	kTable,
};

struct PreparedQuery {
	SearchQuery core;        /* what the core's searches take */
	float *projection;       /* the query in the code space; null when the index has none */
	NodeCoder coder;         /* compact indexes */
	ExampleSearch *examples; /* the query, if it is a vecquery; else null */
	RescoreFrom rescore;
	float norm; /* where values are rounded in the index and rescored from the table */

	/* How values of the table are measured. */
	IndexFormat heap_format;
	Value heap_value;
	GraphDistance heap_distance;
	OperatorDistance by_operator; /* replaces those three if it decides */
};

/* What hnsw.rescore means for the index. */
RescoreFrom rescore_from(const IndexReader &reader);

/* Sets the query for distance_of_value() alone. */
void prepare_distances(const IndexReader &reader, PreparedQuery &query, NullableDatum given);

/* After prepare_distances(): readies the query for the copy, and for the codes of edges and pending rows. */
void prepare_estimates(IndexReader &reader, PreparedQuery &query, const MetaPage &meta);

/* After prepare_estimates(): readies the query for the codes of a compact index's nodes, unless it is. */
void prepare_node_codes(IndexReader &reader, PreparedQuery &query, const MetaPage &meta);

/* The entry point. Rows may be merged into a graph that was empty, and so without
 * codes, when the search was prepared: their codes are made ready here, so a compact
 * index's graph is entered only after this has given its entry point, or after the
 * search was prepared with a metapage that had one. */
uint32 current_entry_point(IndexReader &reader, PreparedQuery &query);

} /* namespace vecext::hnsw */
