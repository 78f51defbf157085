/*
 * dispatcher.cpp: see dispatcher.h. Reads and updates; dispatcher_metadata.cpp has the changes.
 */
#include "dispatch/dispatcher.h"

#include <algorithm>

#include "base/scheduling/lanes.h"
#include "collection/inspection.h"
#include "collection/limits/update_checks.h"
#include "collection/replica_service.h"
#include "collection/reports.h"
#include "collection/rows/open_commits.h"
#include "collection/table_of_content.h"
#include "dispatch/cluster.h"
#include "dispatch/embedding.h"
#include "dispatch/update_order.h"
#include "model/levels.h"
#include "model/rows.h"
#include "shard/attached/table.h"

namespace vecext::dispatch {

using collection::Collection;
using collection::ReplicaService;

namespace {

using Filters = std::vector<const model::Filter *>;

/* Of a request or a batch, with those of its prefetches. */
template <class Request> void add_filters(const Request &request, [[maybe_unused]] Filters *filters)
{
	if constexpr (std::ranges::range<Request>)
		for (const auto &part : request)
			add_filters(part, filters);
	if constexpr (std::is_same_v<Request, model::QueryGroupsRequest>)
		add_filters(request.query, filters);
	if constexpr (requires { request.filter; })
		if (request.filter)
			filters->push_back(&*request.filter);
	if constexpr (requires { request.prefetch; })
		add_filters(request.prefetch, filters);
}

/* Texts have lanes of their own, so that a slow service does not delay the collection's other requests. */
void enter_lane(const char *kind, const std::string &name, std::optional<uint64_t> seconds,
				model::Deadline patience = {})
{
	const std::chrono::seconds timeout(std::min<uint64_t>(seconds.value_or(model::kDefaultUpdateTimeout), INT32_MAX));
	scheduling::Worker::enter_lane(kind + (" of collection `" + name + "`"),
								   patience.not_after(std::chrono::steady_clock::now() + timeout).time);
}

void enter_lane(const char *kind, const std::string &name, const model::ReadParams &params)
{
	enter_lane(kind, name, params.timeout_seconds, params.patience);
}

/* Reads, counts the usage, and reports a read that took long, one that timed out, too. */
template <class Request, class Read> auto watched(Collection &collection, const Request &request, const Read &read)
{
	const auto start = std::chrono::steady_clock::now();
	const auto report = [&] {
		const auto &context = collection.context();
		if (std::chrono::steady_clock::now() - start <= context.settings.slow_read)
			return;
		Filters filters;
		add_filters(request, &filters);
		const auto fields = collection::unindexed_fields(*collection.state(), filters);
		if (!collection.is_dropped())
			context.issues->report(collection.name(), fields);
	};
	try {
		auto result = read();
		collection.usage().add_read(collection::traffic_of(result), start);
		report();
		return result;
	} catch (const model::Error &error) {
		if (error.kind() == model::ErrorKind::kTimeout)
			report();
		throw;
	}
}

template <class Stage> bool has_websearch(const Stage &stage)
{
	const auto *text = stage.query ? std::get_if<model::TextQuery>(&*stage.query) : nullptr;
	return (text != nullptr && text->websearch) || std::ranges::any_of(stage.prefetch, has_websearch<model::Prefetch>);
}

} /* namespace */

Dispatcher::Dispatcher(std::shared_ptr<collection::TableOfContent> toc, std::shared_ptr<Cluster> cluster,
					   std::shared_ptr<inference::Embedder> embedder)
	: toc_(std::move(toc)), cluster_(std::move(cluster)),
	  embedder_(embedder ? std::move(embedder) : std::make_shared<inference::Embedder>(config::InferenceSettings())),
	  order_(std::make_shared<UpdateOrder>(!cluster_)),
	  commits_(toc_ ? std::make_shared<collection::OpenCommits>(toc_->pool()) : nullptr)
{
}

/* ---- collections ---- */

std::vector<std::string> Dispatcher::list_collections()
{
	return toc_->names();
}

bool Dispatcher::collection_exists(const std::string &name)
{
	return toc_->exists(name);
}

model::CollectionInfo Dispatcher::collection_info(const std::string &name)
{
	enter_lane("reports", name, std::nullopt);
	const auto found = toc_->get(name);
	return found->with_state([&](const collection::State &state) {
		return collection::full_info(state, found->indexes().builds(), found->usage());
	});
}

model::CollectionInfo Dispatcher::collection_summary(const std::string &name)
{
	const auto found = toc_->get(name);
	return collection::local_info(*found->live_state(), found->indexes().builds(), found->usage());
}

model::Optimizations Dispatcher::optimizations(const std::string &name)
{
	const auto found = toc_->get(name);
	return collection::optimizations(*found->live_state(), found->indexes().builds(), toc_->pool());
}

model::StorageSizes Dispatcher::storage_sizes(const std::string &name)
{
	enter_lane("reports", name, std::nullopt);
	const auto found = toc_->get(name);
	return found->with_state(
		[&](const collection::State &state) { return collection::storage_sizes(state, *found->context().pool); });
}

bool Dispatcher::is_attached(const std::string &name)
{
	const auto found = toc_->find(name);
	return found && found->state()->stored.attached;
}

bool Dispatcher::hides_rows(const std::string &name)
{
	const auto found = toc_->find(name);
	if (!found || !found->state()->stored.attached)
		return false;
	found->remap(); /* a policy may have come a moment ago */
	return found->live_state()->stored.attached->hides_rows;
}

std::string Dispatcher::resolve(const std::string &name)
{
	return toc_->get(name)->name();
}

std::vector<model::AliasDescription> Dispatcher::list_aliases()
{
	return toc_->aliases();
}

std::vector<model::AliasDescription> Dispatcher::collection_aliases(const std::string &name)
{
	const std::string collection = resolve(name);
	std::vector<model::AliasDescription> aliases = toc_->aliases();
	std::erase_if(aliases, [&](const model::AliasDescription &alias) { return alias.collection != collection; });
	return aliases;
}

/* ---- updates ---- */

model::UpdateResult Dispatcher::update(const std::string &name, model::UpdateOperation operation,
									   const model::UpdateParams &params)
{
	std::vector<model::UpdateOperation> operations;
	operations.push_back(std::move(operation));
	return update_batch(name, std::move(operations), params).front();
}

std::vector<model::UpdateResult> Dispatcher::update_batch(const std::string &name,
														  std::vector<model::UpdateOperation> operations,
														  const model::UpdateParams &params)
{
	model::UpdateParams timed = params;
	timed.arrival = scheduling::Worker::arrival();
	enter_lane(inference::slots_in(operations).empty() ? "updates" : "text updates", name, timed.timeout_seconds,
			   timed.begin_until());
	const bool adds_data = std::ranges::any_of(operations, collection::adds_data);
	WriteSet points = write_set_of(operations);
	const auto find_target = [&] {
		if (adds_data && cluster_ && toc_->exists(name)) /* this refusal needs no other peer */
			toc_->write_gate().require_open();
		auto target = cluster_ ? cluster_->find_current(name, points.keys, timed.timeout_seconds) : toc_->get(name);
		if (adds_data)
			toc_->write_gate().require_open();
		return target;
	};
	/* The name and the lock may change while the update waits. A new collection needs a new place. */
	for (std::shared_ptr<Collection> target = toc_->find(name);;) {
		points.collection = target ? target->number() : 0;
		const UpdateOrder::Place place(*order_, points);
		if (!inference::slots_in(operations).empty())
			embed_updates(*embedder_, *find_target(), &operations, timed);
		place.await_turn(timed);
		target = find_target();
		if (target->number() == points.collection)
			return target->update(std::move(operations), timed);
	}
}

/* ---- reads ---- */

std::vector<model::Record> Dispatcher::retrieve(const std::string &name, const model::RetrieveRequest &request,
												const model::ReadParams &params)
{
	const auto collection = find_for_read(name, params);
	prepare_scope(name, params);
	return watched(*collection, request, [&] { return collection->retrieve(request, params); });
}

model::ScrollResult Dispatcher::scroll(const std::string &name, const model::ScrollRequest &request,
									   const model::ReadParams &params)
{
	const auto collection = find_for_read(name, params);
	prepare_scope(name, params);
	return watched(*collection, request, [&] { return collection->scroll(request, params); });
}

uint64_t Dispatcher::count(const std::string &name, const model::CountRequest &request, const model::ReadParams &params)
{
	const auto collection = find_for_read(name, params);
	prepare_scope(name, params);
	return watched(*collection, request, [&] { return collection->count(request, params); });
}

bool Dispatcher::has_point(const std::string &name, const model::Filter &filter)
{
	return toc_->get(name)->has_point(filter);
}

std::vector<model::FacetHit> Dispatcher::facet(const std::string &name, const model::FacetRequest &request,
											   const model::ReadParams &params)
{
	const auto collection = find_for_read(name, params);
	return watched(*collection, request, [&] { return collection->facet(request, params); });
}

std::vector<model::ScoredPoint> Dispatcher::query(const std::string &name, const model::QueryRequest &request,
												  const model::ReadParams &params)
{
	return std::move(query_batch(name, {{request}}, params).front().points);
}

std::vector<model::QueryOutcome> Dispatcher::query_batch(const std::string &name, const model::QueryBatch &batch,
														 const model::ReadParams &params)
{
	if (std::ranges::any_of(batch.requests, inference::has_inputs))
		return query_texts(name, batch, params);
	if (std::ranges::any_of(batch.requests, has_websearch<model::QueryRequest>))
		require_websearch();
	const auto collection = find_for_read(name, params);
	return watched(*collection, batch.requests, [&] { return collection->query(batch, finder(params), params); });
}

/* An older peer would refuse its part too, but with an internal error. */
void Dispatcher::require_websearch() const
{
	if (!has_level(model::kLevelWebsearch))
		throw model::bad_request("`websearch` needs version 0.4.0 of vecextd and of its extension on all peers");
}

std::vector<model::QueryOutcome> Dispatcher::query_texts(const std::string &name, model::QueryBatch batch,
														 model::ReadParams params)
{
	enter_lane("text queries", name, params);
	std::vector<model::QueryOutcome> outcomes =
		embed_queries(*embedder_, *find_for_read(name, params), &batch, &params);
	std::vector<model::QueryOutcome> answered = query_batch(name, batch, params);
	size_t next = 0;
	for (model::QueryOutcome &outcome : outcomes)
		if (!outcome.error)
			outcome = std::move(answered.at(next++));
	return outcomes;
}

std::vector<model::PointGroup> Dispatcher::query_groups(const std::string &name,
														const model::QueryGroupsRequest &request,
														const model::ReadParams &params)
{
	if (inference::has_inputs(request.query)) {
		enter_lane("text queries", name, params);
		model::QueryBatch batch{{request.query}};
		model::ReadParams rest = params;
		embed_queries(*embedder_, *find_for_read(name, params), &batch, &rest);
		model::QueryGroupsRequest embedded = request;
		embedded.query = std::move(batch.requests.front());
		return query_groups(name, embedded, rest);
	}
	if (has_websearch(request.query))
		require_websearch();
	const auto collection = find_for_read(name, params);
	return watched(*collection, request, [&] { return collection->query_groups(request, finder(params), params); });
}

std::vector<model::MatrixRow> Dispatcher::search_matrix(const std::string &name, const model::MatrixRequest &request,
														const model::ReadParams &params)
{
	const auto collection = find_for_read(name, params);
	return watched(*collection, request, [&] { return collection->search_matrix(request, params); });
}

std::vector<model::ReplicaReport> Dispatcher::inspect_indexes(const std::string &name,
															  const model::IndexesRequest &request,
															  const model::ReadParams &params)
{
	enter_lane("reports", name, params);
	const auto found = toc_->get(name);
	return found->admitted(&request, params, [&](const collection::State &state) {
		return collection::inspect_indexes(state, found->context(), ReplicaService(*found).inspector(), request,
										   params);
	});
}

model::RecallReport Dispatcher::measure_recall(const std::string &name, const model::RecallRequest &request,
											   const model::ReadParams &params)
{
	enter_lane("reports", name, params);
	const auto found = toc_->get(name);
	collection::indexed_vector(found->state()->schema, request.vector); /* before the rate limit takes tokens */
	return found->admitted(&request, params, [&](const collection::State &state) {
		return collection::measure_recall(state, found->context(), ReplicaService(*found).inspector(), request, params);
	});
}

/* Finds what a request names beside its own collection. */
std::function<std::shared_ptr<collection::Collection>(const std::string &)> Dispatcher::finder(
	const model::ReadParams &params) const
{
	return [this, &params](const std::string &name) {
		try {
			return find_for_read(name, params);
		} catch (const model::Error &error) {
			if (error.kind() != model::ErrorKind::kNotFound)
				throw;
			throw model::not_found("Collection " + name + " not found");
		}
	};
}

std::shared_ptr<Collection> Dispatcher::find_for_read(const std::string &name, const model::ReadParams &params) const
{
	enter_lane("reads", name, params);
	if (cluster_ && params.consistency && params.consistency->kind == model::ReadConsistency::kAll)
		return cluster_->find_current(name, std::nullopt, params.timeout_seconds);
	return toc_->get(name);
}

/* ---- rows ---- */

bool Dispatcher::is_strict(const std::string &name)
{
	const collection::StatePtr state = toc_->get(name)->state();
	return collection::StrictMode(state->stored.config, state->schema).limits() != nullptr;
}

model::RowsDescription Dispatcher::describe_rows(const std::string &name, bool with_points)
{
	enter_lane("reports", name, std::nullopt);
	model::RowsDescription description = toc_->get(name)->describe_rows(with_points);
	description.version = rows_version();
	static const uint64_t of_node = model::random_commit_number();
	description.deployment = cluster_ ? rows::identity_of(cluster_->store().state()->id) : of_node;
	return description;
}

/* A peer with an older extension has a lower level too. */
bool Dispatcher::has_level(uint32_t level) const
{
	return cluster_ ? model::all_peers_speak(*cluster_->store().state(), level) : toc_->pool().extension().has_lists;
}

uint64_t Dispatcher::rows_version() const
{
	return has_level(model::kLevelRows) ? rows::kNewestVersion : rows::kFirstVersion;
}

std::string Dispatcher::read_rows(const std::string &name, const model::SharedRowQuery &query,
								  const model::ReadParams &params)
{
	if (query->version > rows::kFirstVersion && rows_version() == rows::kFirstVersion)
		throw model::bad_request("A peer or its extension is too old: " + std::string(rows::kUnknownVersion));
	return find_for_read(name, params)->read_rows(query, params);
}

/* ---- the node ---- */

model::QuotaConfig Dispatcher::quota_config()
{
	return toc_->quota()->config();
}

std::optional<model::WriteLock> Dispatcher::write_lock()
{
	return toc_->write_gate().lock();
}

model::QuotaUsage Dispatcher::quota_usage()
{
	return toc_->quota()->usage();
}

model::QuotaExceeded Dispatcher::quota_exceeded()
{
	return toc_->quota()->exceeded();
}

std::vector<model::UnindexedField> Dispatcher::issues()
{
	return toc_->issues()->list();
}

void Dispatcher::clear_issues()
{
	toc_->issues()->clear();
}

bool Dispatcher::has_database()
{
	return toc_->is_ready();
}

bool Dispatcher::is_ready()
{
	return has_database() && (!cluster_ || (cluster_->has_caught_up() && cluster_->store().is_fit()));
}

void Dispatcher::end_calls()
{
	embedder_->stop();
	toc_->end_calls();
}

} /* namespace vecext::dispatch */
