/*
 * migration_world.h: reshardings and promotions with the real Layout, Relay and stages, over shards
 * in memory. Coordinators, leaders and followers each know an older or newer revision. Other steps
 * happen between any two calls of a relay.
 *
 * A broken promise throws std::logic_error.
 */
#pragma once

#include <algorithm>
#include <array>
#include <deque>
#include <list>
#include <random>

#include "collection/metadata/metadata_change.h"
#include "collection/metadata/migration_steps.h"
#include "resharding/relay.h"
#include "shard/routing/layout.h"

namespace vecext::resharding::simulation {

using model::CollectionMetadata;
using model::MigrationStage;
using model::PointId;
using model::ShardId;
using Values = std::map<PointId, std::string>; /* the payloads */

/* Each breaks one rule of cluster/resharding/README.md. */
enum class Mistake : uint8_t { kNone, kNoFence, kEarlyDrain, kSkippedJournal, kNoBarrier, kReadsInPause };

inline void promise(bool holds, const char *what)
{
	if (!holds)
		throw std::logic_error(what);
}

inline bool matches(const model::Filter &filter, const PointId &id)
{
	const auto holds = [&id](const model::Condition &condition) {
		if (const auto *named = std::get_if<model::HasIdCondition>(&condition))
			return std::ranges::find(named->ids, id) != named->ids.end();
		const auto *ring = std::get_if<model::RingCondition>(&condition);
		if (!ring)
			return matches(*std::get<shard::SharedFilter>(condition), id);
		static std::map<std::vector<ShardId>, shard::HashRing> rings;
		const auto known = rings.try_emplace(ring->shards, model::RingVersion::kQdrant, ring->shards).first;
		return known->second.shard_of(id) == ring->shard;
	};
	return std::ranges::all_of(filter.must, holds) && std::ranges::none_of(filter.must_not, holds);
}

struct MemoryShard {
	Values rows;
	std::vector<std::vector<PointId>> journal; /* operation n is at n - 1 */
	size_t pruned = 0;
	size_t leader_knows = 0, follower_knows = 0; /* revisions */

	/* Returns the ids that it has touched. */
	const std::vector<PointId> &apply(const model::UpdateOperation &operation)
	{
		std::vector<PointId> &ids = journal.emplace_back();
		if (const auto *upsert = std::get_if<model::UpsertPoints>(&operation))
			for (const model::Point &point : upsert->points)
				rows[ids.emplace_back(point.id)] = point.payload.value_or("");
		if (const auto *deletion = std::get_if<model::DeletePoints>(&operation))
			for (const PointId &id : deletion->selection.ids)
				if (rows.erase(id) > 0)
					ids.push_back(id);
		if (const auto *overwrite = std::get_if<model::OverwritePayload>(&operation))
			for (auto &row : rows)
				if (matches(overwrite->selection.filter.value_or(model::Filter()), row.first))
					rows[ids.emplace_back(row.first)] = overwrite->payload;
		return ids;
	}

	std::vector<model::Record> scroll(const shard::ScrollPage &page) const
	{
		std::vector<model::Record> records;
		for (auto row = rows.lower_bound(page.from.value_or(PointId()));
			 row != rows.end() && records.size() < page.limit; ++row)
			if (!page.filter || matches(*page.filter, row->first))
				records.push_back({row->first, row->second, {}, {}, {}});
		return records;
	}

	shard::ChangedIds changes_after(uint64_t operation) const
	{
		constexpr uint64_t kAtOnce = 4;
		if (operation < pruned || operation > journal.size())
			return {.operation = journal.size(), .is_lost = true};
		const uint64_t last = std::min<uint64_t>(journal.size(), operation + kAtOnce);
		std::set<PointId> ids;
		for (uint64_t i = operation; i < last; i++)
			ids.insert(journal[i].begin(), journal[i].end());
		return {last, {ids.begin(), ids.end()}, last < journal.size()};
	}
};

class MigrationWorld {
public:
	/* With `has_cuts`, barriers leave peers out. Then only linearizable reads are promised. */
	MigrationWorld(unsigned seed, Mistake mistake)
		: random_(seed), mistake_(mistake), promotes_(below(4) == 0), has_cuts_(below(3) == 0)
	{
		state_.peers[1].joined = true;
		model::CreateCollection request;
		request.shard_number = 1 + below(2);
		if (promotes_)
			request.sharding_method = model::ShardingMethod::kCustom;
		change(collection::AddCollection{"c", request});
		if (promotes_) {
			operate(model::CreateShardKey{"all"});
			operate(model::CreateShardKey{.key = "tenant", .shards_number = 1 + below(2), .is_partial = true});
			selector_ = {{"tenant"}, "all"};
		}
		coordinators_.fill(revisions_.size() - 1);
		for (uint64_t id = 0; id < kPoints; id++)
			send(upsert_of(id));
		while (!requests_.empty())
			deliver();
	}

	void run()
	{
		constexpr int kSteps = 300, kStepsToEnd = 2000;
		for (int i = 0; i < kSteps; i++)
			below(3) == 0 ? run_job() : disturb();
		is_calm_ = true;
		for (int i = 0; newest().sharding.migration || !requests_.empty(); i++) {
			promise(i < kStepsToEnd, "the migration does not end");
			below(3) == 0 ? run_job() : disturb();
		}
		coordinators_.fill(revisions_.size() - 1);
		promise(read(), "the last read is refused");
		size_t rows = 0;
		for (const auto &shard : newest().shards)
			rows += shard.second.key == model::ShardKey("all") && switches > 0
						? 0
						: table(newest(), shard.first).rows.size();
		promise(rows == truth_.size(), "a shard keeps points that belong elsewhere");
	}

	size_t switches = 0, aborts = 0, reads = 0, rerouted = 0;

private:
	static constexpr uint64_t kPoints = 40;

	struct Revision {
		std::shared_ptr<const CollectionMetadata> metadata;
		shard::Layout layout;
	};

	/* An update by filter must change each point that stays, and none twice. */
	struct Request {
		struct Part {
			size_t revision;
			shard::UpdatePart part;
			bool was_refused = false;
		};
		size_t coordinator;
		std::list<Part> parts{};
		std::set<PointId> expected{}, touched{};
	};

	/* A job's view of a shard. */
	class End final : public LedShard {
	public:
		End(MigrationWorld &world, size_t revision, ShardId id) : world_(world), revision_(revision), id_(id) {}

		shard::ReadAnswer read(const shard::ReadRequest &request) override
		{
			const MemoryShard &shard = reach();
			if (const auto *changes = std::get_if<shard::ChangesRead>(&request))
				return shard.changes_after(changes->after.value_or(UINT64_MAX));
			return shard.scroll(std::get<shard::ScrollPage>(request));
		}

		void update(const model::UpdateOperation &operation) override
		{
			reach().apply(operation);
			if (world_.is_unlucky())
				throw model::internal("the outcome is unknown");
		}

	private:
		MemoryShard &reach()
		{
			while (world_.below(2) == 0)
				world_.disturb();
			MemoryShard *shard = world_.at_leader(revision_, id_);
			if (!shard || world_.is_unlucky())
				throw model::internal("the call has failed");
			return *shard;
		}

		MigrationWorld &world_;
		size_t revision_;
		ShardId id_;
	};

	size_t below(size_t limit) { return random_() % limit; }
	bool is_unlucky() { return !is_calm_ && below(25) == 0; }
	const CollectionMetadata &at(size_t revision) const { return *revisions_.at(revision).metadata; }
	const CollectionMetadata &newest() const { return at(revisions_.size() - 1); }
	MemoryShard &table(const CollectionMetadata &known, ShardId id)
	{
		return tables_[{id, known.shards.at(id).table_of(1)}];
	}

	/* Anything but a step of a job. */
	void disturb()
	{
		const size_t lot = below(30);
		if (lot < 6 && !is_calm_)
			send(any_update());
		else if (lot < 14)
			deliver();
		else if (lot < 18)
			read();
		else if (lot < 25)
			learn();
		else if (lot < 28)
			controller();
		else if (lot == 28 && !is_calm_)
			act_as_operator();
		else if (below(8) == 0 && !is_calm_)
			any_table().pruned++;
	}

	/* ---- consensus ---- */

	void change(const collection::MetadataChange &value)
	{
		collection::apply_change(
			value, {.defaults = {}, .max_collections = {}, .in_cluster = true, .unfit = {}, .drives_resharding = true},
			&state_);
		collection::apply_change(collection::ActivateReplicas{1, "c", 1, UINT64_MAX}, {}, &state_);
		edit([](CollectionMetadata *) {});
	}

	void operate(const model::ShardOperation &operation) { change(collection::ChangeShards{"c", operation}); }

	template <class Edit> void edit(const Edit &function)
	{
		const auto next = std::make_shared<CollectionMetadata>(*state_.collections.at("c"));
		function(next.get());
		if (!revisions_.empty() && next->sharding == newest().sharding && next->shards == newest().shards)
			return;
		state_.collections["c"] = next;
		revisions_.push_back({next, {*next, next->shards}});
	}

	MemoryShard &any_table()
	{
		return table(newest(), std::next(newest().shards.begin(), below(newest().shards.size()))->first);
	}

	void learn()
	{
		MemoryShard &shard = any_table();
		const std::array knowers{&coordinators_[0], &coordinators_[1], &shard.leader_knows, &shard.follower_knows};
		*knowers.at(below(knowers.size())) = revisions_.size() - 1;
	}

	void act_as_operator()
	{
		const std::optional<model::Migration> &migration = newest().sharding.migration;
		const bool shrinks = newest().shards.size() > 1 + below(3);
		if (migration && !migration->has_switched() && below(5) == 0) {
			aborts++;
			edit(collection::abort_migration);
		} else if (migration && below(3) == 0) {
			edit(collection::give_up_drain);
		} else if (!migration && !promotes_) {
			operate(model::StartResharding{shrinks ? model::MigrationKind::kDown : model::MigrationKind::kUp});
		} else if (!migration && switches == 0) {
			operate(model::ReplicatePoints{"all", "tenant"});
		}
	}

	void controller()
	{
		const std::optional<model::Migration> &migration = newest().sharding.migration;
		if (!migration)
			return;
		if (collection::needs_barrier(*migration) && !has_cuts_ && mistake_ != Mistake::kNoBarrier)
			for (const ShardId id : collection::shards_in(*migration))
				table(newest(), id).leader_knows = table(newest(), id).follower_knows = revisions_.size() - 1;
		switches += migration->stage == MigrationStage::kSwitching;
		edit(collection::advance_migration);
	}

	/* ---- replicas ---- */

	/* Negative if the replica is behind, positive if it refuses the request. */
	int compare_routing(size_t replica_knows, size_t caller_knows, ShardId id) const
	{
		const auto own = at(replica_knows).shards.find(id);
		if (own == at(replica_knows).shards.end())
			return replica_knows < caller_knows ? -1 : 1;
		const model::Stamp routing = at(caller_knows).shards.at(id).routing;
		return own->second.routing < routing ? -1 : own->second.routing > routing;
	}

	/* Null if the leader refuses. */
	MemoryShard *at_leader(size_t revision, ShardId id)
	{
		MemoryShard &shard = table(at(revision), id);
		if (compare_routing(shard.leader_knows, revision, id) < 0)
			shard.leader_knows = revision;
		return compare_routing(shard.leader_knows, revision, id) == 0 ? &shard : nullptr;
	}

	/* ---- clients ---- */

	model::UpdateOperation upsert_of(uint64_t id)
	{
		return model::UpsertPoints{{{id, {}, std::to_string(++values_)}}, {}, model::UpdateMode::kUpsert, selector_};
	}

	model::UpdateOperation any_update()
	{
		const uint64_t id = below(kPoints), kind = below(10);
		if (kind == 0)
			return model::OverwritePayload{std::to_string(++values_), {{}, model::Filter()}, selector_};
		return kind < 4 ? model::DeletePoints{{{id}, {}, true}, selector_} : upsert_of(id);
	}

	void send(model::UpdateOperation operation)
	{
		Request request{below(coordinators_.size())};
		const size_t revision = coordinators_.at(request.coordinator);
		if (revisions_[revision].layout.is_paused(operation))
			return;
		if (std::holds_alternative<model::OverwritePayload>(operation))
			for (const auto &point : truth_)
				request.expected.insert(point.first);
		for (shard::UpdatePart &part : revisions_[revision].layout.split(std::move(operation)))
			request.parts.push_back({revision, std::move(part)});
		requests_.push_back(std::move(request));
	}

	void deliver()
	{
		if (requests_.empty())
			return;
		const auto request = std::next(requests_.begin(), static_cast<long>(below(requests_.size())));
		Request::Part &next = request->parts.front();
		if (next.was_refused ? route_again(&*request, next) : execute(&*request, &next))
			request->parts.pop_front();
		if (!request->parts.empty())
			return;
		promise(std::ranges::includes(request->touched, request->expected), "an update by filter has missed a point");
		requests_.erase(request);
	}

	bool execute(Request *request, Request::Part *sent)
	{
		MemoryShard *shard = at_leader(sent->revision, sent->part.shard);
		if (mistake_ == Mistake::kNoFence)
			shard = &table(at(sent->revision), sent->part.shard);
		sent->was_refused = !shard;
		for (const PointId &id : shard ? shard->apply(sent->part.operation) : std::vector<PointId>()) {
			promise(request->touched.insert(id).second, "an update has changed a point twice");
			if (shard->rows.contains(id)) {
				truth_[id] = shard->rows.at(id);
				continue;
			}
			truth_.erase(id);
			for (Request &other : requests_)
				other.expected.erase(id);
		}
		return shard != nullptr;
	}

	bool route_again(Request *request, const Request::Part &refused)
	{
		const size_t revision = coordinators_.at(request->coordinator);
		const shard::Layout &layout = revisions_[revision].layout;
		if (revision == refused.revision || layout.is_paused(refused.part.operation))
			return false;
		for (shard::UpdatePart &part : layout.split_again(refused.part))
			request->parts.push_back({revision, std::move(part)});
		rerouted++;
		return true;
	}

	/* Of all points. False if it must be repeated. */
	bool read()
	{
		const size_t revision = coordinators_.at(below(coordinators_.size()));
		const bool is_linearizable = has_cuts_ || below(2) == 0;
		Values seen;
		for (const shard::ReadPart &part : revisions_[revision].layout.for_read(selector_)) {
			const MemoryShard &shard = table(at(revision), part.shard);
			if (is_linearizable
					? (part.is_paused && mistake_ != Mistake::kReadsInPause) || !at_leader(revision, part.shard)
					: compare_routing(shard.follower_knows, revision, part.shard) > 0)
				return false;
			for (const model::Record &record : shard.scroll({{}, UINT64_MAX, part.own_points, {}}))
				promise(seen.emplace(record.id, record.payload.value_or("")).second, "a read has a point twice");
		}
		promise(seen == truth_, "a read differs from the acknowledged updates");
		reads++;
		return true;
	}

	/* ---- the leaders' jobs, as ShardJobs runs them ---- */

	void run_job()
	{
		const ShardId id = std::next(newest().shards.begin(), below(newest().shards.size()))->first;
		const size_t revision = table(newest(), id).leader_knows;
		const CollectionMetadata &seen = at(revision);
		const std::optional<model::Migration> &migration = seen.sharding.migration;
		if (!migration)
			return;
		try {
			for (const auto &relay : migration->relays)
				if (relay.first.to == id && migration->runs_relays() && !relay.second.is_drained)
					run_relay(revision, *migration, relay.first);
			End shard(*this, revision, id);
			if (migration->cleaning.contains(id) &&
				!clean_piece(shard, revisions_[revision].layout.foreign_points(id), {}))
				edit([&](CollectionMetadata *collection) { collection::note_cleaned(seen, id, collection); });
		} catch (const model::Error &) {
			if (below(2) == 0)
				relays_.clear(); /* a crash */
		}
	}

	void run_relay(size_t revision, const model::Migration &migration, model::RelayRoute route)
	{
		std::optional<model::RelayCursor> cursor = migration.relays.at(route).cursor;
		if (cursor && mistake_ == Mistake::kSkippedJournal)
			cursor->operation = table(at(revision), route.from).journal.size();
		Relay &relay = relays_.try_emplace({migration.id, route}, cursor).first->second;
		const shard::Layout &layout = revisions_[revision].layout;
		End source(*this, revision, route.from), target(*this, revision, route.to);
		const bool is_settled =
			relay.step({source, target, layout.relayed_at_source(route), layout.relayed_at_target(route)});
		const bool is_drained =
			migration.stage == MigrationStage::kDraining && (is_settled || mistake_ == Mistake::kEarlyDrain);
		if (is_drained || below(2) == 0)
			edit([&](auto *collection) {
				collection::note_relay(at(revision), route, {relay.cursor(), is_drained}, collection);
			});
	}

	std::mt19937 random_;
	const Mistake mistake_;
	const bool promotes_, has_cuts_;
	bool is_calm_ = false;
	shard::Selector selector_;

	model::ClusterState state_;
	std::deque<Revision> revisions_;
	std::array<size_t, 2> coordinators_{};
	std::map<std::pair<ShardId, model::Stamp>, MemoryShard> tables_;
	std::map<std::pair<model::Stamp, model::RelayRoute>, Relay> relays_;
	std::list<Request> requests_;
	Values truth_;
	uint64_t values_ = 0;
};

} /* namespace vecext::resharding::simulation */
