/*
 * collection_replica.cpp: what the storage of a replica gets from its collection.
 */
#include <shared_mutex>

#include "collection/collection.h"
#include "collection/limits/update_checks.h"
#include "model/error.h"
#include "postgres/disk_room.h"
#include "shard/journal/journaled_shard.h"

namespace vecext::collection {

std::shared_ptr<shard::ReplicaStorage> Collection::replica_storage(model::ShardId id, model::Stamp stamp)
{
	/* The collection's context owns the replicas, so they must not own the collection. */
	class Host final : public shard::ReplicaHost {
	public:
		Host(Collection &owner, std::shared_ptr<shard::LocalShard> table)
			: owner_(owner.weak_from_this()), name_(owner.name_), quota_(owner.context_.quota), table_(std::move(table))
		{
		}

		bool with_columns(std::chrono::steady_clock::time_point until, const Work &work) override
		{
			const std::shared_ptr<Collection> owner = alive();
			owner->settle_doubts();
			const std::shared_lock columns(owner->columns_, until);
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
				   (postgres::is_disk_guarded() ||
					quota_->usage().disk_usage_percent.value_or(0) + free_percent <= 100);
		}

		bool adds_data(const model::UpdateOperation &operation) override { return collection::adds_data(operation); }
		uint64_t added_bytes(const model::UpdateOperation &operation) override
		{
			return collection::added_bytes(operation);
		}
		bool is_indexed() override { return !alive()->is_bare(*table_); }
		void build_indexes() override { alive()->submit_table_build(table_); }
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
		const std::shared_ptr<shard::LocalShard> table_;
	};

	const StatePtr now = state();
	const auto table = now->shards.find_local(id);
	if (!table || table->stamp() != stamp)
		return nullptr;
	return shard::open_journaled_shard(context_.pool, number_, table, now->stored.config.wal,
									   std::make_unique<Host>(*this, table));
}

} /* namespace vecext::collection */
