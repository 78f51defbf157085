/*
 * index_probes.cpp: see index_probes.h.
 */
#include "shard/sql/index_probes.h"

#include <fmt/core.h>

#include <array>
#include <cmath>

#include "postgres/own_names.h"
#include "shard/sql/search_settings.h"

namespace vecext::shard {

namespace {

/* A row for each name. Without names there is one row all the same, for the size of the table. */
constexpr char kProbeSql[] = R"(SELECT pg_table_size({table}::regclass), a.amname::text, pg_get_indexdef(i.indexrelid),
	pg_relation_size(i.indexrelid), pg_stat_get_numscans(i.indexrelid), i.indisvalid,
	CASE WHEN may_read THEN CASE a.amname
		WHEN 'hnsw' THEN {hnsw_pending}
		WHEN 'inverted' THEN {inverted_pending} END END,
	CASE WHEN may_read AND {with_stats} THEN CASE a.amname
		WHEN 'hnsw' THEN to_json({hnsw_stats})::text
		WHEN 'inverted' THEN to_json({inverted_stats})::text END END,
	p.phase,
	CASE WHEN p.tuples_total > 0 OR p.blocks_total = 0 THEN p.tuples_done ELSE p.blocks_done END,
	CASE WHEN p.tuples_total > 0 THEN p.tuples_total ELSE p.blocks_total END
FROM (SELECT) AS one
LEFT JOIN unnest({names}) WITH ORDINALITY AS n (name, place) ON true
LEFT JOIN pg_index i ON i.indexrelid = to_regclass(n.name)
LEFT JOIN pg_class c ON c.oid = i.indexrelid
LEFT JOIN pg_am a ON a.oid = c.relam
LEFT JOIN pg_stat_progress_create_index p
	ON p.datname = current_database() AND p.index_relid = to_regclass(n.name || {successor}),
LATERAL (SELECT i.indisvalid AND (pg_has_role(c.relowner, 'USAGE') OR pg_has_role('pg_read_all_stats', 'USAGE'))) AS r (may_read)
ORDER BY n.place)";

/* At most one row. hnsw_recall_stats() is strict, so it skips an index that it would refuse. */
constexpr char kRecallStatsSql[] =
	"SELECT {} FROM {} AS s WHERE s.expected_recall IS NOT NULL AND s.measured_at IS NOT NULL";
constexpr char kReadableGraph[] = R"(
	SELECT c.oid FROM pg_class c JOIN pg_index i ON i.indexrelid = c.oid JOIN pg_am a ON a.oid = c.relam
	WHERE c.oid = to_regclass($1::text) AND c.relkind = 'i' AND i.indisvalid AND a.amname = 'hnsw'
		AND (pg_has_role(c.relowner, 'USAGE') OR pg_has_role('pg_read_all_stats', 'USAGE')))";

/* A search that may not raise its ef has no target. It is compared with the default one. */
constexpr char kExpectedRecallColumns[] = "s.expected_recall, coalesce(s.target_recall, 0.95)";

/* The curve of pages stands in for a copy that is not measured yet. */
constexpr char kRecallCurveColumn[] = R"(json_build_object('graph', s.graph, 'target_recall', s.target_recall,
	'hnsw_ef', s.ef_search, 'expected_recall', s.expected_recall, 'measured_at', s.measured_at, 'stale', s.stale,
	'curve', ARRAY(SELECT json_build_object('limit', p.k, 'hnsw_ef', p.ef_search, 'recall', p.recall)
		FROM {0} AS p
		WHERE p.graph = CASE WHEN s.graph IN (SELECT graph FROM {0})
			THEN s.graph ELSE 'pages' END
		ORDER BY p.k, p.ef_search))::text)";

/* Only the catalog knows the kind of an attached table's index. */
constexpr char kDenseRecallSql[] = R"(SELECT CASE a.amname WHEN 'inverted' THEN {}
	ELSE {} END FROM pg_class c JOIN pg_am a ON a.oid = c.relam WHERE c.oid = {})";

enum ProbeColumn : uint8_t {
	kTableBytesColumn,
	kMethodColumn,
	kDefinitionColumn,
	kBytesColumn,
	kScansColumn,
	kValidColumn,
	kPendingColumn,
	kStatsColumn,
	kPhaseColumn,
	kDoneColumn,
	kTotalColumn,
};

uint64_t count_at(const postgres::Result &result, int row, ProbeColumn column)
{
	return result.is_null(row, column) ? 0 : static_cast<uint64_t>(std::max<int64_t>(result.integer(row, column), 0));
}

model::BuiltIndex built_index_at(const postgres::Result &result, int row, const std::string &name)
{
	model::BuiltIndex index;
	index.name = name;
	index.method = result.text(row, kMethodColumn);
	index.definition = result.text(row, kDefinitionColumn);
	index.bytes = count_at(result, row, kBytesColumn);
	index.scans = count_at(result, row, kScansColumn);
	index.is_valid = result.boolean(row, kValidColumn);
	if (!result.is_null(row, kPendingColumn))
		index.pending_rows = count_at(result, row, kPendingColumn);
	if (!result.is_null(row, kStatsColumn))
		index.stats = result.text(row, kStatsColumn);
	return index;
}

ProbedIndex probed_index_at(const postgres::Result &result, int row, const std::string &name)
{
	ProbedIndex probed;
	if (!result.is_null(row, kMethodColumn))
		probed.built = built_index_at(result, row, name);
	if (!result.is_null(row, kPhaseColumn))
		probed.progress = {result.text(row, kPhaseColumn), count_at(result, row, kDoneColumn),
						   count_at(result, row, kTotalColumn)};
	return probed;
}

/* The first statement locks the table, so that no index is replaced between the lookup of its name and its use. */
postgres::Result with_indexes_fixed(postgres::Connection &connection, const std::string &table,
									const postgres::Statement &statement, model::Deadline deadline)
{
	const std::array statements{postgres::Statement{.sql = "SELECT FROM " + table + " LIMIT 0"}, statement};
	return connection.execute_all(statements, deadline);
}

/* Also gives the connection the settings of a search without parameters. */
postgres::Statement prepare_recall_stats(const std::string &columns, const std::string &index,
										 const ShardSchema &schema, const VectorColumn &vector,
										 postgres::Connection *connection)
{
	VectorSearch search;
	search.ef = std::max<uint64_t>(vector.hnsw.ef_construct, 10);
	search.aim.raises_ef = schema.may_raise_ef;
	search.ef_with_aim = schema.may_raise_ef ? std::max<uint64_t>(ef_with_default_aim(vector), 10) : 0;
	apply_search_settings(vector, search, connection);
	postgres::Statement probe{
		postgres::Parameters(connection->types()),
		fmt::format(kRecallStatsSql, columns,
					postgres::own_call("hnsw_recall_stats(regclass, integer)", {kReadableGraph, "10"}))};
	probe.parameters.add_text(index);
	return probe;
}

} /* namespace */

ProbedTable probe_indexes(postgres::Pool &pool, const std::string &table, const std::vector<std::string> &names,
						  const std::string &successor, const model::IndexesRequest &request, model::Deadline deadline)
{
	postgres::Statement probe{postgres::Parameters(pool.types())};
	const std::string table_sql = probe.parameters.add_text(table), names_sql = probe.parameters.add_texts(names),
					  successor_sql = probe.parameters.add_text(successor);
	const auto of_index = [](const char *signature) { return postgres::own_call(signature, {"i.indexrelid"}); };
	probe.sql = fmt::format(fmt::runtime(kProbeSql), fmt::arg("hnsw_pending", of_index("hnsw_pending_rows(regclass)")),
							fmt::arg("inverted_pending", of_index("inverted_pending_rows(regclass)")),
							fmt::arg("hnsw_stats", of_index("hnsw_stats(regclass)")),
							fmt::arg("inverted_stats", of_index("inverted_stats(regclass)")),
							fmt::arg("table", table_sql), fmt::arg("names", names_sql),
							fmt::arg("successor", successor_sql), fmt::arg("with_stats", request.with_stats));
	const postgres::Result result = pool.run(deadline, [&](postgres::Connection &connection) {
		return with_indexes_fixed(connection, table, probe, deadline);
	});
	ProbedTable probed{count_at(result, 0, kTableBytesColumn), {}};
	for (size_t i = 0; i < names.size(); i++)
		probed.indexes.push_back(probed_index_at(result, static_cast<int>(i), names[i]));
	return probed;
}

std::vector<double> probe_recall(postgres::Pool &pool, const std::string &table, const std::string &index,
								 const VectorColumn &vector, const model::RecallRequest &request,
								 model::Deadline deadline)
{
	postgres::Statement probe{postgres::Parameters(pool.types())};
	const std::string relation = probe.parameters.add_text(index) + "::regclass";
	const auto recall_sql = [&](const std::string &function, const std::string &effort) {
		return postgres::own_call(function + "(regclass, integer, integer, integer)",
								  {relation, std::to_string(request.sample), std::to_string(request.limit), effort});
	};
	const auto measure = [&](uint32_t ef) {
		/* As an argument, the ef wins over the index's option target_recall. */
		probe.sql =
			vector.varies_in_size()
				? "SELECT " + recall_sql("inverted_recall", "NULL")
				: fmt::format(kDenseRecallSql,
							  recall_sql("inverted_recall",
										 std::to_string(std::min(std::lround(effort_of_lists(ef, {})), 10000L))),
							  recall_sql("hnsw_recall", std::to_string(ef)), relation);
		VectorSearch search;
		search.ef = ef;
		const postgres::Result result = pool.run(deadline, [&](postgres::Connection &connection) {
			apply_search_settings(vector, search, &connection);
			return with_indexes_fixed(connection, table, probe, deadline);
		});
		return result.is_null(0, 0) ? std::nan("") : postgres::read_float8(result.bytes(0, 0));
	};
	/* Each measurement reads the whole table, so values that give the same search share one. */
	std::map<uint32_t, double> measured;
	std::vector<double> recall;
	for (const uint32_t asked : request.efs) {
		const uint32_t ef = vector.sparse ? request.limit : std::max(asked, request.limit);
		if (!measured.contains(ef))
			measured[ef] = measure(ef);
		recall.push_back(measured[ef]);
	}
	return recall;
}

std::optional<model::ExpectedRecall> probe_expected_recall(postgres::Pool &pool, const std::string &index,
														   const ShardSchema &schema, const VectorColumn &vector,
														   model::Deadline deadline)
{
	return pool.run(deadline, [&](postgres::Connection &connection) -> std::optional<model::ExpectedRecall> {
		if (!connection.extension().aims_at_recall)
			return std::nullopt;
		const auto probe = prepare_recall_stats(kExpectedRecallColumns, index, schema, vector, &connection);
		const postgres::Result result = connection.execute(probe.sql, probe.parameters, deadline);
		if (result.rows() == 0)
			return std::nullopt;
		return model::ExpectedRecall{postgres::read_float8(result.bytes(0, 0)),
									 postgres::read_float8(result.bytes(0, 1))};
	});
}

std::optional<std::string> probe_recall_curve(postgres::Pool &pool, const std::string &table, const std::string &index,
											  const ShardSchema &schema, const VectorColumn &vector,
											  model::Deadline deadline)
{
	return pool.run(deadline, [&](postgres::Connection &connection) -> std::optional<std::string> {
		if (!connection.extension().aims_at_recall)
			return std::nullopt;
		const std::string curve = postgres::own_call("hnsw_recall_curve(regclass)", {"to_regclass($1::text)"});
		const auto probe =
			prepare_recall_stats(fmt::format(kRecallCurveColumn, curve), index, schema, vector, &connection);
		const postgres::Result result = with_indexes_fixed(connection, table, probe, deadline);
		return result.rows() > 0 ? std::optional(result.text(0, 0)) : std::nullopt;
	});
}

} /* namespace vecext::shard */
