/*
 * inspection.cpp: see inspection.h.
 */
#include "collection/inspection.h"

#include <algorithm>

#include "collection/attached/refusals.h"
#include "collection/catalog/catalog_script.h"
#include "shard/attached/table.h"
#include "shard/local_shard.h"
#include "shard/row_digests.h"
#include "shard/sql/index_probes.h"
#include "shard/sql/text_sql.h"

namespace vecext::collection {

namespace {

using model::IndexKind;
using model::IndexState;

/* An index that the configuration could ask for. */
struct IndexSlot {
	IndexKind kind;
	std::string name;   /* of the vector or the field */
	std::string suffix; /* of its name in PostgreSQL */
	std::string build;  /* the suffix that its build is known by */
	bool is_expected;   /* the catalog says that it has been built */
};

IndexKind index_kind_of(const shard::VectorColumn &vector)
{
	if (vector.sparse)
		return IndexKind::kSparse;
	return vector.params.multivector ? IndexKind::kMultivector : IndexKind::kDense;
}

std::vector<IndexSlot> index_slots(const shard::ShardSchema &schema)
{
	std::vector<IndexSlot> slots;
	slots.reserve(schema.vectors.size() + schema.payload_indexes.size());
	for (const shard::VectorColumn &vector : schema.vectors)
		slots.push_back({index_kind_of(vector), vector.name, vector.column, vector.column, vector.has_index});
	for (const auto &field : schema.payload_indexes) {
		const std::string &suffix = field.second.suffix;
		slots.push_back({IndexKind::kPayload, field.first, suffix, suffix, true});
		if (field.second.schema.text.scoring)
			slots.push_back({IndexKind::kBm25, field.first, suffix + shard::kScoringIndex, suffix, true});
	}
	if (schema.shape.attached)
		for (IndexSlot &slot : slots)
			slot.is_expected = !schema.shape.attached->index(slot.suffix).empty();
	return slots;
}

/* What a peer knows of the builds for one table. */
struct TableBuilds {
	const IndexBuilds &record;
	std::map<std::string, MissingIndex> outdated;
	bool is_bare; /* a transfer is filling the table, and builds its indexes afterwards */
};

IndexState index_state(const IndexSlot &slot, const model::IndexHealth &index, const TableBuilds &builds)
{
	if (index.progress || builds.record.is_running(slot.build))
		return IndexState::kBuilding;
	if (index.build_error)
		return IndexState::kFailed;
	if (builds.outdated.contains(slot.build))
		return IndexState::kQueued;
	if (index.built)
		return index.built->is_valid ? IndexState::kReady : IndexState::kInvalid;
	if (!slot.is_expected)
		return IndexState::kNone;
	return builds.is_bare ? IndexState::kQueued : IndexState::kMissing;
}

model::IndexHealth index_health(const IndexSlot &slot, const shard::ProbedIndex &probed, const TableBuilds &builds)
{
	model::IndexHealth index{.kind = slot.kind,
							 .name = slot.name,
							 .build_error = builds.record.error(slot.build),
							 .progress = probed.progress,
							 .built = probed.built};
	index.state = index_state(slot, index, builds);
	return index;
}

/* Only replicas that serve searches count. A shard without any replica reads as empty. */
model::Placement searched_replicas(model::Placement placement)
{
	for (auto &entry : placement) {
		auto &replicas = entry.second.replicas;
		const size_t others =
			std::erase_if(replicas, [](const auto &replica) { return replica.second != model::ReplicaState::kActive; });
		if (others > 0 && replicas.empty())
			throw model::Error(model::ErrorKind::kUnavailable,
							   "shard " + std::to_string(entry.first) + " has no active replica");
	}
	return placement;
}

/* With nothing to show, the request fails as a whole. */
void require_some_answer(const ReplicaReports &reports)
{
	if (reports.empty() || std::ranges::any_of(reports, [](const auto &report) { return !report.error; }))
		return;
	if (const std::optional<model::Error> &error = reports.front().error)
		throw model::Error(*error);
}

ReplicaReports inspect_replicas(const State &state, const CollectionContext &context, const InspectHere &here,
								const model::Placement &replicas, const model::Inspection &request,
								const model::ReadParams &params)
{
	ReplicaReports reports =
		gather_reports(state, context.network.get(), here, replicas, request, context.deadline(params));
	for (model::ReplicaReport &report : reports)
		if (report.error && report.error->kind() == model::ErrorKind::kTimeout)
			report.error = context.timed_out("inspect", params);
	return reports;
}

} /* namespace */

ReplicaReports inspect_indexes(const State &state, const CollectionContext &context, const InspectHere &here,
							   const model::IndexesRequest &request, const model::ReadParams &params)
{
	ReplicaReports reports = inspect_replicas(state, context, here, state.placement(), request, params);
	require_some_answer(reports);
	mark_searched_indexes(state.schema, &reports);
	return reports;
}

model::RecallReport measure_recall(const State &state, const CollectionContext &context, const InspectHere &here,
								   const model::RecallRequest &request, const model::ReadParams &params)
{
	ReplicaReports reports =
		inspect_replicas(state, context, here, searched_replicas(state.placement()), request, params);
	return model::RecallReport{mean_recall(reports, request.efs.size()), std::move(reports)};
}

const shard::VectorColumn &indexed_vector(const shard::ShardSchema &schema, const std::string &name)
{
	const shard::VectorColumn &vector = schema.vector(name);
	if (!vector.has_graph())
		throw model::wrong_input("Vector `" + name + "` has no index, so its searches are exact");
	if (schema.shape.attached && schema.shape.attached->index(vector.column).empty())
		throw model::wrong_input("Vector `" + name +
								 "` belongs to a view or a partitioned table. Use hnsw_recall() in SQL");
	return vector;
}

model::ReplicaReport inspect_table(const State &state, const IndexBuilds &record, postgres::Pool &pool,
								   model::ShardId id, const model::Inspection &request, model::Deadline deadline)
{
	const std::shared_ptr<shard::LocalShard> local = state.shards.find_local(id);
	model::ReplicaReport report;
	if (!local) {
		report.error =
			model::internal("shard " + std::to_string(id) + " has no table on peer " + std::to_string(state.self));
		return report;
	}
	const std::string &table = local->table();
	report.points = local->points();
	if (const auto *digests = std::get_if<model::DigestRequest>(&request)) {
		refuse_rows_of_table(state.stored);
		report.digests = shard::read_row_digests(pool, state.stored.number, *local, state.schema, *digests, deadline);
		return report;
	}
	if (const auto *recall = std::get_if<model::RecallRequest>(&request)) {
		const shard::VectorColumn &vector = indexed_vector(state.schema, recall->vector);
		report.recall =
			shard::probe_recall(pool, table, index_of(state.stored, table, vector.column), vector, *recall, deadline);
		return report;
	}

	const std::vector<IndexSlot> slots = index_slots(state.schema);
	std::vector<std::string> names;
	names.reserve(slots.size());
	for (const IndexSlot &slot : slots)
		names.push_back(index_of(state.stored, table, slot.suffix));
	const TableBuilds builds{record, missing_indexes(state.stored), state.is_bare(*local)};
	const shard::ProbedTable probed = shard::probe_indexes(pool, table, names, state.stored.attached ? "" : kNextIndex,
														   std::get<model::IndexesRequest>(request), deadline);
	report.table = table;
	report.table_bytes = probed.bytes;
	for (size_t i = 0; i < slots.size(); i++)
		report.indexes.push_back(index_health(slots[i], probed.indexes[i], builds));
	for (model::IndexHealth &index : report.indexes)
		if (index.kind == IndexKind::kDense && index.built)
			index.built->recall = shard::probe_recall_curve(pool, table, index.built->name, state.schema,
															state.schema.vector(index.name), deadline);
	return report;
}

void add_expected_recalls(const State &state, postgres::Pool &pool, model::Deadline deadline,
						  model::VectorRecalls *recalls)
{
	for (const shard::VectorColumn &vector : state.schema.vectors) {
		std::optional<model::ExpectedRecall> worst;
		for (const auto &local : state.shards.local()) {
			if (vector.varies_in_size() || searches_exactly(state.schema, vector, local->points()))
				continue;
			const std::string index = index_of(state.stored, local->table(), vector.column);
			const auto found = shard::probe_expected_recall(pool, index, state.schema, vector, deadline);
			if (found && (!worst || found->shortfall() > worst->shortfall()))
				worst = found;
		}
		if (worst)
			recalls->push_back({state.stored.name, vector.name, *worst});
	}
}

} /* namespace vecext::collection */
