/*
 * embedding.cpp: see embedding.h.
 */
#include "dispatch/embedding.h"

#include "base/scheduling/lanes.h"
#include "collection/limits/strict_mode.h"
#include "shard/sql/vector_sql.h"

namespace vecext::dispatch {

namespace {

void require_vector_names(const shard::ShardSchema &schema, const std::vector<inference::Slot> &slots)
{
	for (const inference::Slot &slot : slots)
		schema.vector(*slot.vector_name);
}

} /* namespace */

void embed_updates(inference::Embedder &embedder, collection::Collection &target,
				   std::vector<model::UpdateOperation> *operations, const model::UpdateParams &params)
{
	const std::vector<inference::Slot> slots = inference::slots_in(*operations);
	const collection::StatePtr state = target.settled_state();
	for (const model::UpdateOperation &operation : *operations)
		collection::StrictMode(state->stored.config, state->schema).check_update(operation);
	require_vector_names(state->schema, slots);
	embedder.embed(slots, inference::Purpose::kUpdate, {params.begin_until(), scheduling::Worker::watch_client()});
	for (const inference::Slot &slot : slots)
		shard::as_stored(state->schema.vector(*slot.vector_name), *slot.vector);
}

std::vector<model::QueryOutcome> embed_queries(inference::Embedder &embedder, collection::Collection &target,
											   model::QueryBatch *batch, model::ReadParams *params)
{
	const collection::StatePtr state = target.settled_state();
	const collection::StrictMode strict(state->stored.config, state->schema);
	strict.check_timeout(params->timeout_seconds);
	strict.check_batch(batch->requests.size());
	params->patience = target.context().deadline(*params);
	const auto failure_of = [&](std::span<model::QueryRequest> requests) -> std::optional<model::QueryError> {
		try {
			const std::vector<inference::Slot> slots = inference::slots_in(requests);
			require_vector_names(state->schema, slots);
			embedder.embed(slots, inference::Purpose::kSearch, params->patience);
			return std::nullopt;
		} catch (const model::Error &error) {
			const bool is_of_input =
				error.kind() == model::ErrorKind::kWrongInput || error.kind() == model::ErrorKind::kInference;
			if (!is_of_input || batch->on_error == model::QueryBatch::kFailBatch)
				throw;
			return model::QueryError{model::QueryError::kBadRequest, model::bare_text(error)};
		}
	};
	std::vector<model::QueryOutcome> outcomes(batch->requests.size());
	if (!failure_of(batch->requests))
		return outcomes;
	std::vector<model::QueryRequest> all = std::exchange(batch->requests, {});
	for (size_t i = 0; i < all.size(); i++) {
		outcomes[i].error = failure_of({&all[i], 1});
		if (!outcomes[i].error)
			batch->requests.push_back(std::move(all[i]));
	}
	return outcomes;
}

} /* namespace vecext::dispatch */
