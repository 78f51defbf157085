/*
 * sparse_sql.cpp: see sparse_sql.h.
 */
#include "shard/sql/sparse_sql.h"

#include <algorithm>
#include <cmath>

#include "model/error.h"
#include "postgres/own_names.h"
#include "shard/sql/filter_sql.h"
#include "shard/sql/scorer_sql.h"
#include "vecext/sparse_limits.h"

namespace vecext::shard {

namespace {

using SparseQueries = std::vector<const model::SparseVector *>;

/* A vector that is not empty and shares no index with the queries. */
model::SparseVector disjoint_from(const SparseQueries &queries)
{
	std::vector<uint32_t> used;
	for (const model::SparseVector *query : queries)
		used.insert(used.end(), query->indices.begin(), query->indices.end());
	std::sort(used.begin(), used.end());
	uint32_t unused = 0;
	for (const uint32_t index : used)
		if (index == unused)
			unused++;
	return {{unused}, {1}};
}

/* Writes the vectors of a query, weighted by their IDF if the column has that modifier. */
struct SparseOperands {
	static constexpr char kConstructorPrefix[] = "vecquery_sparse_", kType[] = "sparsevec";

	const VectorColumn &vector;
	const std::string &table;
	std::string corpus; /* a condition on t; "" for all points */
	postgres::Parameters *parameters;

	std::string one(const model::Vector &query) const
	{
		const auto &sparse = std::get<model::SparseVector>(query);
		return weighted(parameters->add_sparse_vector(sparse, vector.sparse_dimensions), {&sparse});
	}

	std::string list(const std::vector<model::Vector> &queries) const
	{
		SparseQueries rows;
		rows.reserve(queries.size());
		for (const model::Vector &query : queries)
			rows.push_back(&std::get<model::SparseVector>(query));
		std::string array = parameters->add_sparse_vectors(rows, vector.sparse_dimensions);
		if (!vector.uses_idf())
			return array;
		return "ARRAY(SELECT " + weighted("e.query", rows) + " FROM unnest(" + array +
			   ") WITH ORDINALITY AS e (query, place) ORDER BY e.place)";
	}

	/* `query` is SQL for one of the `values`. */
	std::string weighted(const std::string &query, const SparseQueries &values) const
	{
		if (!vector.uses_idf())
			return query;
		if (corpus.empty())
			return "(SELECT " +
				   postgres::own_call("sparsevec_idf(sparsevec, regclass)",
									  {query, "'" + table + "_" + vector.column + "'"}) +
				   ")";
		return "(SELECT " + postgres::own_call("sparsevec_corpus_idf(sparsevec, sparsevec)", {"c.value", query}) +
			   " FROM (" + corpus_rows(values) + ") AS c (value))";
	}

	/* Qdrant counts the empty vectors of a corpus. The aggregate skips them, so they get a stand-in.
	 * The last row does not count; it shows the query to the aggregate when the corpus is empty. */
	std::string corpus_rows(const SparseQueries &queries) const
	{
		const std::string column = "t." + vector.column,
						  stand_in = parameters->add_sparse_vector(disjoint_from(queries));
		return "SELECT CASE WHEN " + column + postgres::own_operator("=") +
			   "'{}/4294967296'::" + postgres::type_sql("sparsevec") + " THEN " + stand_in + " ELSE " + column +
			   " END FROM " + table + " AS t WHERE " + corpus + " UNION ALL SELECT NULL";
	}
};

} /* namespace */

SearchSql ranked_by(const std::string &distance, const std::string &condition)
{
	return {distance, " AND " + condition, " ORDER BY " + distance + ", t.id DESC"};
}

model::SparseVector as_sparsevec(const std::string &name, model::SparseVector vector)
{
	size_t kept = 0;
	for (size_t i = 0; i < vector.indices.size(); i++) {
		if (!std::isfinite(vector.values[i]))
			throw model::wrong_input("Sparse vector `" + name + "` has the value " + std::to_string(vector.values[i]) +
									 " at index " + std::to_string(vector.indices[i]) + "; values must be finite");
		if (vector.values[i] == 0)
			continue;
		vector.indices[kept] = vector.indices[i];
		vector.values[kept++] = vector.values[i];
	}
	if (kept > kMaxSparseElements)
		throw model::wrong_input("Sparse vector `" + name + "` has " + std::to_string(kept) +
								 " non-zero values; the limit is " + std::to_string(kMaxSparseElements));
	vector.indices.resize(kept);
	vector.values.resize(kept);
	return vector;
}

SearchSql sparse_search_sql(const ShardSchema &schema, const std::string &table, const VectorSearch &search,
							postgres::Parameters *parameters)
{
	const VectorColumn &vector = schema.vector(search.vector);
	const std::string column = "t." + vector.column;
	if (const auto *context = std::get_if<Context>(&search.scorer); context && context->positive.empty())
		return ranked_by("0::float8", column + " IS NOT NULL"); /* a sum over no pairs */
	SparseOperands operands{vector, table, "", parameters};
	if (search.idf_corpus && vector.uses_idf())
		operands.corpus = filter_sql(*search.idf_corpus, schema, parameters);
	if (const auto *nearest = std::get_if<model::Vector>(&search.scorer)) {
		const auto &sparse = std::get<model::SparseVector>(*nearest);
		const std::string query = parameters->add_sparse_vector(sparse, vector.sparse_dimensions);
		const std::string distance =
			"(" + column + postgres::own_operator("<#>") + operands.weighted(query, {&sparse}) + ")";
		/* coalesce hides the operator from the index. */
		return ranked_by(search.exact ? "coalesce(" + distance + ", 0)" : distance,
						 column + postgres::own_operator("&&") + query);
	}
	const std::string query = std::visit(ScorerSql<SparseOperands>{operands, parameters}, search.scorer);
	return ranked_by("(" + column + postgres::own_operator("<#>") + "(SELECT " + query + "))", column + " IS NOT NULL");
}

} /* namespace vecext::shard */
