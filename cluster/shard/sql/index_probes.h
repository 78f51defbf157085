/*
 * index_probes.h: the SQL that looks into the indexes of a shard's table.
 *
 * Tables and indexes are named with their schema. A table that is gone is kUndefinedTable.
 */
#pragma once

#include "model/database_figures.h"
#include "model/inspection.h"
#include "postgres/pool.h"
#include "shard/shard_schema.h"

namespace vecext::shard {

struct ProbedIndex {
	std::optional<model::BuiltIndex> built;
	std::optional<model::BuildProgress> progress; /* of its successor */
};

struct ProbedTable {
	uint64_t bytes = 0;               /* without indexes */
	std::vector<ProbedIndex> indexes; /* in the order of their names */
};

/* An index is built under its name followed by `successor`. */
ProbedTable probe_indexes(postgres::Pool &pool, const std::string &table, const std::vector<std::string> &names,
						  const std::string &successor, const model::IndexesRequest &request, model::Deadline deadline);

/* As model::ReplicaReport::recall. The index is searched with the settings of a client's search. */
std::vector<double> probe_recall(postgres::Pool &pool, const std::string &table, const std::string &index,
								 const VectorColumn &vector, const model::RecallRequest &request,
								 model::Deadline deadline);

/* Both read what the graph of a dense vector has measured itself, and apply it to a search for ten points without
 * parameters. They return nothing if it is not measured, if our role may not see that, or if the extension is too
 * old. The second gives model::BuiltIndex::recall. */
std::optional<model::ExpectedRecall> probe_expected_recall(postgres::Pool &pool, const std::string &index,
														   const ShardSchema &schema, const VectorColumn &vector,
														   model::Deadline deadline);
std::optional<std::string> probe_recall_curve(postgres::Pool &pool, const std::string &table, const std::string &index,
											  const ShardSchema &schema, const VectorColumn &vector,
											  model::Deadline deadline);

} /* namespace vecext::shard */
