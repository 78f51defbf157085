/*
 * replica_service.cpp: see replica_service.h.
 */
#include "collection/replica_service.h"

#include "collection/inspection.h"
#include "collection/limits/update_checks.h"
#include "model/error.h"
#include "postgres/disk_room.h"
#include "shard/journal/journaled_shard.h"
#include "shard/local_shard.h"
#include "shard/routing/replica_set.h"

namespace vecext::collection {

namespace {

/* The caller knows an older placement. */
const shard::Replicas &served_replicas(const shard::ShardHolder &shards, const shard::Target &target, ServedAs role)
{
	const auto set = shards.find(target.shard);
	if (set && set->replicas().table)
		return set->replicas();
	const std::string why = "Shard " + std::to_string(target.shard) + " of collection `" + target.name +
							"` is not on the peer that was asked";
	if (role == ServedAs::kLeader)
		throw shard::NotLeader(why, false);
	throw shard::Rerouted(why);
}

shard::LeaderCall leader_call(const shard::Target &target, model::Deadline deadline)
{
	return {target.asking.epoch, target.asking.take_over, deadline, target.routing, false, target.asking.mark};
}

/* The collection's context owns the replicas, so they must not own the collection. */
class StorageHost final : public shard::ReplicaHost {
public:
	StorageHost(const std::shared_ptr<Collection> &owner, std::shared_ptr<shard::LocalShard> table)
		: owner_(owner), name_(owner->name()), quota_(owner->context().quota),
		  memory_(owner->context().settings.replica_memory), table_(std::move(table))
	{
	}

	bool with_columns(std::chrono::steady_clock::time_point until, const Work &work) override
	{
		const std::shared_ptr<Collection> owner = alive();
		owner->settle_doubts();
		const auto columns = owner->hold_columns(until);
		if (!columns)
			return false;
		const StatePtr now = owner->state();
		work(now->schema, now->stored.last_column);
		return true;
	}

	bool has_room(uint8_t free_percent) override
	{
		const model::QuotaExceeded exceeded = quota_->exceeded();
		/* The guard counts bytes. A few percent of a large disk are plenty. */
		return !exceeded.disk_usage && !exceeded.resident_memory &&
			   (postgres::is_disk_guarded() || quota_->usage().disk_usage_percent.value_or(0) + free_percent <= 100);
	}

	bool is_disk_short() override { return quota_->exceeded().disk_usage; }
	bool adds_data(const model::UpdateOperation &operation) override { return collection::adds_data(operation); }
	postgres::Growth growth_of(const model::UpdateOperation &operation) override
	{
		return collection::growth_of(operation);
	}
	scheduling::ByteBudget &write_memory() override { return *memory_; }
	bool is_indexed() override { return !alive()->state()->is_bare(*table_); }
	void build_indexes() override { alive()->indexes().submit_table_build(table_); }
	void require_alive() override { alive(); }
	void check_growth() override { quota_->check_growth(); }

	void check_prepared(const shard::ShardSchema &schema, const shard::UpdateRequest &request) override
	{
		collection::check_prepared(schema, request.known, request.operation);
	}

private:
	std::shared_ptr<Collection> alive() const
	{
		std::shared_ptr<Collection> owner = owner_.lock();
		if (!owner || owner->is_dropped())
			throw model::collection_not_found(name_);
		return owner;
	}

	const std::weak_ptr<Collection> owner_;
	const std::string name_;
	const std::shared_ptr<Quota> quota_;
	const std::shared_ptr<scheduling::ByteBudget> memory_;
	const std::shared_ptr<shard::LocalShard> table_;
};

} /* namespace */

Served<shard::ReadAnswer> ReplicaService::read(const shard::ReadCall &call, ServedAs role,
											   model::Deadline deadline) const
{
	const shard::Target &target = call.target;
	return collection_.with_tables([&](const State &state) {
		const shard::Replicas &replicas = served_replicas(state.shards, target, role);
		const auto read_with = [&](const shard::ShardSchema &schema) {
			return role == ServedAs::kLeader
					   ? replicas.read_as_leader(schema, call.request, leader_call(target, deadline))
					   : replicas.read_here(schema, call.request, target.routing, target.asking.patience, deadline);
		};
		shard::ReadAnswer answer = state.schema.columns() == target.columns
									   ? read_with(state.schema)
									   : read_with(state.schema.restricted_to(target.columns));
		if (auto *status = std::get_if<shard::ShardStatus>(&answer)) {
			model::CollectionInfo info;
			collection_.indexes().builds().describe(&info);
			status->is_building = info.status == model::CollectionStatus::kYellow;
			status->build_error = info.optimizer_error;
		}
		return Served<shard::ReadAnswer>{std::move(answer), replicas.table->points()};
	});
}

Served<shard::UpdateOutcome> ReplicaService::update(const shard::UpdateCall &call, model::Deadline begin_until) const
{
	const StatePtr now = collection_.settled_state();
	const shard::Replicas &replicas = served_replicas(now->shards, call.target, ServedAs::kLeader);
	try {
		if (call.reservation) {
			shard::UpdateOutcome outcome;
			if (replicas.own->reserve(replicas.address, leader_call(call.target, begin_until), *call.reservation))
				outcome.operation = replicas.table->operations();
			return {outcome, replicas.table->points()};
		}
		const shard::UpdateRequest request{call.id, call.target.columns, call.operation};
		return {replicas.own->update(replicas.address, leader_call(call.target, begin_until), request),
				replicas.table->points()};
	} catch (const model::Error &) {
		collection_.require_alive();
		throw;
	}
}

/* One replica after the other, so that an inspection takes only one connection away from searches. */
ReplicaReports ReplicaService::inspect(const shard::InspectionCall &call, model::Deadline deadline) const
{
	const IndexBuilds &builds = collection_.indexes().builds();
	ReplicaReports reports;
	for (const model::ShardId id : call.shards) {
		try {
			reports.push_back(collection_.with_tables([&](const State &state) {
				return inspect_table(state, builds, *collection_.context().pool, id, call.request, deadline);
			}));
		} catch (const postgres::SqlError &error) {
			if (error.kind() == model::ErrorKind::kTimeout)
				throw;
			if (error.kind() == model::ErrorKind::kForbidden)
				throw model::Error(error.kind(),
								   "this reads an attached table's index. Run GRANT pg_read_all_stats TO qdrant_api");
			reports.emplace_back().error =
				model::internal("shard " + std::to_string(id) + ": " + model::bare_text(error));
		}
	}
	return reports;
}

std::shared_ptr<shard::ReplicaStorage> ReplicaService::open_storage(model::ShardId id, model::Stamp stamp) const
{
	const StatePtr now = collection_.state();
	const auto table = now->shards.find_local(id);
	if (!table || table->stamp() != stamp)
		return nullptr;
	const std::shared_ptr<Collection> owner(collection_.shared_from_this(), &collection_);
	return shard::open_journaled_shard(owner->context().pool, owner->number(), table, now->stored.config.wal,
									   std::make_unique<StorageHost>(owner, table));
}

} /* namespace vecext::collection */
