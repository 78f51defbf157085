/*
 * index_search.h: one search of an hnsw index: a query in, rows in the order of
 * their exact distances out, batch by batch. Both the access method's scan
 * (scan.cpp) and the filtered scan (src/search) search by it.
 *
 * An IndexSearch owns nothing but memory of its contexts and holds no lock and no
 * pin between calls; it is trivially destructible, so errors may jump over it.
 * Everything of one query lies in reader.context, reset by reset_search().
 *
 * Rows found may have been removed by VACUUM before the caller looks at them:
 * their heap slots can then hold only rows that an MVCC snapshot taken before
 * cannot see. Callers use MVCC snapshots only.
 */
#pragma once

#include <span>

#include "hnsw/search/proposals.h"
#include "hnsw/search/rescoring.h"

namespace vecext::hnsw {

struct IndexSearch {
	/* Kept over queries. */
	IndexReader reader;
	TableValues table;

	/* Of one query. */
	PreparedQuery query;
	ScanProgress progress;
	LayerSearch layer;
	Proposals proposals;
	FoundRows found;
	Rescoring rescoring;
	PendingScanCounters pending_counters;
};

/* Makes a search of `index` in memory of the current context. */
IndexSearch *create_search(Relation index);
void destroy_search(IndexSearch *search);

/* Forgets query and results. */
void reset_search(IndexSearch *search);

/* Sets the query from a datum of the indexed type, or from a vecquery if the caller
 * has set by_examples: converts it, rotates it, and readies graph and layer search
 * for a beam of ef. Call with reader.context current.
 * For a query that has no distance to anything (NULL, zero norm under cosine) any
 * row is as good as another. */
void prepare_search(IndexSearch *search, const MetaPage &meta, Datum datum, bool is_null, uint32 ef);

/* The same, but only for the copy, pending rows and exact distances. */
void prepare_for_copy(IndexSearch *search, const MetaPage &meta, Datum datum, bool is_null);

/* The first batch: pending rows, and the nearest in the copy or on pages; or everything. */
void search_first(IndexSearch *search, const MetaPage &meta, Datum datum, bool is_null, const ScanWants &wants);

/* What next_found() will give next, as far as it is known: at most `most` rows, or a round of the copy. */
std::span<const FoundRow> found_ahead(const IndexSearch *search, uint32 most);

/* Moves on to the next row, searching as ScanWants, hnsw.max_scan_tuples and the
 * memory limit allow. Null at the end. With reader.context current. */
const FoundRow *next_found(IndexSearch *search);

/* Notes on its page that a row is dead to everyone (dead_rows.h). */
void kill_found_row(IndexSearch *search, const FoundRow &row);

} /* namespace vecext::hnsw */
