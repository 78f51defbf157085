/*
 * read_statements.h: the statements of a shard's reads, as pure functions of the table and the request.
 */
#pragma once

#include "shard/sql/point_columns.h"
#include "shard/sql/read_target.h"

namespace vecext::shard {

/* A statement that selects the payloads and vectors of points. */
struct PointStatement : postgres::Statement {
	PointStatement(const ReadTarget &target, const Selection &selection);
	PointStatement(const ReadTarget &target, const Selection &selection, postgres::Parameters first_parameters);

	PointColumns columns;
};

/* ---- point_statements.cpp ---- */

/* A row has the id and the columns. Facts add a boolean for each condition. */
PointStatement retrieval_statement(const ReadTarget &target, const Retrieval &read);
PointStatement facts_statement(const ReadTarget &target, const FactsRead &read);

/* A row has the id, the version, the distance and the columns. */
PointStatement search_statement(const OwnTarget &target, const VectorSearch &search);
PointStatement search_statement(const OwnTarget &target, const TextSearch &search);
PointStatement search_statement(const AttachedTarget &target, const VectorSearch &search);
PointStatement search_statement(const AttachedTarget &target, const TextSearch &search);

/* ---- page_statements.cpp ---- */

/* A row has the id and the columns. An OrderedPage adds the value. */
PointStatement page_statement(const AttachedTarget &target, const ScrollPage &page);
PointStatement page_statement(const AttachedTarget &target, const OrderedPage &page);
PointStatement page_statement(const AttachedTarget &target, const Sample &sample);

/* The same among the first matches of `filter.rest`. If too few of those pass `filter.wide`, the last id is NULL. */
PointStatement page_statement(const OwnTarget &target, const ScrollPage &page, const SplitFilter &filter);
PointStatement page_statement(const OwnTarget &target, const OrderedPage &page, const SplitFilter &filter);
PointStatement page_statement(const OwnTarget &target, const Sample &sample, const SplitFilter &filter);

/* ---- count_statements.cpp ---- */

/* One number. `filter` is that of the request, in the form that is to be counted. */
postgres::Statement count_statement(const OwnTarget &target, const PointCount &count, const FilterDifference &filter);
postgres::Statement count_statement(const AttachedTarget &target, const PointCount &count);

/* One row with the hits as JSON. A second column, if there is one, has hits to subtract. */
postgres::Statement facet_statement(const OwnTarget &target, const FacetCount &facet, const FilterDifference &filter);
postgres::Statement facet_statement(const AttachedTarget &target, const FacetCount &facet);

/* A FROM clause in place of the points that pass the filter, read from the index of a plain field (row_indexes.h).
 * Each row of t has a payload with that field alone, and the `weight` of points that have the same. One weight is NULL
 * if the field has too many values. The filter must be one that direct_query() takes whole. */
std::string from_counted_values(const OwnTarget &target, const IndexedField &field, const model::Filter &filter,
								postgres::Parameters *parameters);

/* Returns a row if more than `count` points pass the filter. */
postgres::Statement more_than_statement(const ReadTarget &target, const model::Filter &filter, uint64_t count);

/* One number each. The points include those that SQL has written, and the bytes exclude indexes. */
postgres::Statement total_points_statement(const OwnTarget &target);
postgres::Statement table_bytes_statement(const OwnTarget &target);

/* A row for each field, with the number of points that have a value in it. */
postgres::Statement field_counts_statement(const OwnTarget &target, const std::vector<IndexedField> &fields);

} /* namespace vecext::shard */
