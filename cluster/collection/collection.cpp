/*
 * collection.cpp: state, and changes of the configuration.
 */
#include "collection/collection.h"

#include <algorithm>

#include "collection/collection_template.h"
#include "collection/open_shards.h"
#include "model/error.h"
#include "shard/vector_sql.h"

namespace vecext::collection {

using postgres::Deadline;

namespace {

StoredVector *find_vector(StoredCollection *stored, const std::string &name)
{
	for (StoredVector &vector : stored->vectors)
		if (vector.name == name)
			return &vector;
	return nullptr;
}

} /* namespace */

Collection::Collection(CollectionContext context, StoredCollection stored)
	: context_(std::move(context)), number_(stored.number), name_(stored.name),
	  state_(make_state(std::move(stored), nullptr))
{
}

/* ---- state ---- */

Collection::StatePtr Collection::make_state(StoredCollection stored, const State *before) const
{
	shard::ShardSchema schema;
	for (const StoredVector &vector : stored.vectors)
		schema.vectors.push_back(vector_column(stored.config, vector));
	schema.payload_indexes = stored.payload_indexes;
	schema.indexing_threshold_kb = stored.config.optimizers.indexing_threshold.value_or(0);
	schema.revision = stored.revision;
	shard::ShardHolder shards = open_shards(context_, stored, before ? &before->shards : nullptr);
	return std::make_shared<const State>(State{std::move(stored), std::move(schema), std::move(shards)});
}

Collection::StatePtr Collection::state() const
{
	const std::lock_guard lock(state_mutex_);
	return state_;
}

void Collection::set_state(StoredCollection stored)
{
	StatePtr next = make_state(std::move(stored), state().get());
	const std::lock_guard lock(state_mutex_);
	state_ = std::move(next);
}

/* While another change goes on, that one has asked the catalog. */
void Collection::settle_doubts()
{
	if (!in_doubt_)
		return;
	const std::unique_lock lock(changing_, std::try_to_lock);
	if (lock)
		adopt_catalog();
}

void Collection::adopt_catalog()
{
	if (!in_doubt_)
		return;
	std::optional<StoredCollection> stored = context_.catalog->load(number_);
	if (!stored)
		throw model::collection_not_found(name_);
	set_state(*std::move(stored));
	in_doubt_ = false;
}

StoredCollection Collection::stored() const
{
	return state()->stored;
}

model::CollectionConfig Collection::config() const
{
	return state()->stored.config;
}

void Collection::require_alive() const
{
	if (dropped_)
		throw model::collection_not_found(name_);
}

uint64_t Collection::timeout_seconds(const model::ReadParams &params) const
{
	constexpr uint64_t most = 1'000'000;
	return std::min(params.timeout_seconds.value_or(context_.settings.search_timeout_seconds), most);
}

Deadline Collection::deadline(const model::ReadParams &params) const
{
	const Deadline patience(params.patience.until, params.patience.gone);
	return patience.not_after(std::chrono::steady_clock::now() + std::chrono::seconds(timeout_seconds(params)));
}

model::Error Collection::timed_out(const std::string &operation, const model::ReadParams &params) const
{
	return model::Error(model::ErrorKind::kTimeout, "Timeout error: Operation '" + operation + "' timed out after " +
														std::to_string(timeout_seconds(params)) + "s");
}

void Collection::drop()
{
	dropped_ = true;
	try {
		const turns::TableTurns::Turn turn = turns_.for_change([this] { context_.worker->cancel(this); });
		context_.catalog->drop(stored());
	} catch (...) {
		dropped_ = false;
		submit_index_builds();
		throw;
	}
	context_.issues->forget(name_);
}

/* ---- configuration ---- */

model::UpdateResult Collection::changed(const model::UpdateParams &params) const
{
	uint64_t last = 0;
	const StatePtr now = state();
	for (const auto &shard : now->shards.local())
		last = std::max(last, shard->operations());
	return {last, params.wait ? model::UpdateStatus::kCompleted : model::UpdateStatus::kAcknowledged};
}

void Collection::update_config(const model::UpdateCollection &request)
{
	const std::lock_guard lock(changing_);
	require_alive();
	adopt_catalog();
	StoredCollection stored = this->stored();
	stored.config = changed_config(stored.config, request);
	in_catalog([&] { context_.catalog->save_config(number_, stored.config); });
	set_state(std::move(stored));
	submit_index_builds();
}

model::UpdateResult Collection::create_vector_name(const std::string &vector, const model::VectorNameConfig &config,
												   const model::UpdateParams &params)
{
	const auto *dense = std::get_if<model::VectorParams>(&config);
	if (!dense)
		throw model::unsupported("A sparse vector");
	if (dense->multivector)
		throw model::unsupported("A multivector");
	context_.quota->check_growth();
	const std::lock_guard lock(changing_);
	require_alive();
	adopt_catalog();
	StoredCollection stored = this->stored();
	if (const auto found = stored.config.vectors.find(vector); found != stored.config.vectors.end()) {
		if (found->second == *dense)
			return changed(params);
		throw model::wrong_input("Vector `" + vector + "` already exists with another configuration");
	}
	stored.config.vectors[vector] = *dense;
	const turns::TableTurns::Turn turn = turns_.for_change();
	const std::unique_lock columns(columns_);
	stored.vectors.push_back(in_catalog([&] { return context_.catalog->add_vector(stored, vector); }));
	set_state(std::move(stored));
	return changed(params);
}

model::UpdateResult Collection::delete_vector_name(const std::string &vector, const model::UpdateParams &params)
{
	const std::lock_guard lock(changing_);
	require_alive();
	adopt_catalog();
	StoredCollection stored = this->stored();
	const StoredVector *found = find_vector(&stored, vector);
	if (!found)
		throw model::unknown_vector(vector);
	const StoredVector dropped = *found;
	stored.config.vectors.erase(vector);
	const turns::TableTurns::Turn turn = turns_.for_change();
	const std::unique_lock columns(columns_);
	in_catalog([&] { context_.catalog->drop_vector(stored, dropped); });
	std::erase_if(stored.vectors, [&](const StoredVector &other) { return other.name == vector; });
	set_state(std::move(stored));
	return changed(params);
}

} /* namespace vecext::collection */
