/*
 * measure.h: exact distances of rows that a search knows only by a code or a rounded value,
 * and lower bounds of these distances.
 */
#pragma once

#include "hnsw/pages/indexed_value.h"
#include "pages/heap_values.h"
#include "hnsw/search/found_rows.h"

namespace vecext::hnsw {

/* How many standard deviations an estimate by a node's code is trusted to. With 3 recall
 * stays as it is, but rows at nearly equal distances change places. */
constexpr float kNodeCodeDeviations = 4;

/* What reads values of the table; kept over queries. The caller sets heap and snapshot. */
struct TableValues {
	Relation heap;
	Snapshot snapshot;
	pages::HeapValues *values; /* opened at first use */
	pg::ToastValues *toast;    /* likewise; for rows whose values the caller has */
	MemoryContext context;     /* of both */
};

/* Where the distance of a row certainly lies, by its value in the index. `doubt` is 0 unless that is rounded,
 * or the operator decides. By examples, that of a rounded value is infinite. */
struct IndexDistance {
	double least;
	float doubt;

	double most() const { return least + doubt; }
};

/* From the distance, the norm and the rounding error of the index's value. */
IndexDistance index_distance(const PreparedQuery &query, float distance, float norm, float rounding_error);

/* Opens table.values if need be. */
pages::HeapValues *heap_values(const IndexReader &reader, TableValues &table);

/* Where the exact distance of a node hardly lies below. `value` is what its record
 * has: a code, or the value itself if that was rounded. */
float distance_bound(const IndexReader &reader, const PreparedQuery &query, float distance, const void *value);

/* The distance of a value of the table: as SQL has it if rescore is kTable, else
 * rounded as the index's values are, for distances to be comparable. False when the
 * value has no distance. */
bool distance_of_datum(TableValues &table, const PreparedQuery &query, Datum value, double *distance);

/* A node's header, and the distance of its value in the index. False unless it has rows. */
bool measure_node(IndexReader &reader, const PreparedQuery &query, uint32 node, NodeHeader *header,
				  IndexDistance *distance);

/* The distance of a row by its node's value in the index. False unless that node has the row. */
bool distance_of_node(IndexReader &reader, const PreparedQuery &query, uint32 node, const RowId &row,
					  IndexDistance *distance);

/* Reads together what exact_distance() needs for these rows, at most pages::kMostRowsAhead. */
void read_exact_ahead(const IndexReader &reader, TableValues &table, const PreparedQuery &query,
					  std::span<const FoundRow> rows);

/* False when the row, or its value, is gone. */
bool exact_distance(IndexReader &reader, TableValues &table, const PreparedQuery &query, const FoundRow &row,
					IndexDistance *distance);
bool distance_in_table(const IndexReader &reader, TableValues &table, const PreparedQuery &query, const RowId &row,
					   double *distance);

} /* namespace vecext::hnsw */
