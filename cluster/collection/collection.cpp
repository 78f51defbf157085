/*
 * collection.cpp: state, and changes of the configuration.
 */
#include "collection/collection.h"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "collection/attached/refusals.h"
#include "collection/catalog/catalog_script.h"
#include "collection/catalog/catalog_views.h"
#include "collection/catalog/timed_change.h"
#include "model/error.h"
#include "postgres/fail_fast.h"
#include "postgres/sql_error.h"
#include "shard/attached/table.h"
#include "shard/routing/replica_set.h"

namespace vecext::collection {

using model::Deadline;

namespace {

/* A peer indexes so many in a moment. In the background it would wait for unrelated builds and snapshots. */
constexpr uint64_t kFewPoints = 1000;

constexpr char kTurnHolders[] = "an index build or a snapshot";

} /* namespace */

Collection::Collection(CollectionContext context, StoredCollection stored)
	: context_(std::move(context)), number_(stored.number), name_(stored.name),
	  state_(make_state(context_, std::move(stored), nullptr))
{
}

/* ---- state ---- */

StatePtr Collection::state() const
{
	const std::lock_guard lock(state_mutex_);
	return state_;
}

StatePtr Collection::live_state() const
{
	require_alive();
	StatePtr now = state();
	if (const auto &table = now->stored.attached; table && !table->problem.empty())
		throw model::not_found("Collection `" + name_ + "` cannot be used: " + table->problem);
	return now;
}

StatePtr Collection::settled_state()
{
	require_alive();
	settle_doubts();
	StatePtr now = state();
	if (!now->stored.attached || now->stored.attached->problem.empty())
		return now;
	remap(); /* the table may be back */
	return live_state();
}

void Collection::set_state(StoredCollection stored)
{
	StatePtr next = make_state(context_, std::move(stored), state().get());
	const std::lock_guard lock(state_mutex_);
	state_ = std::move(next);
	has_new_state_.notify_all();
}

StatePtr Collection::await_newer_state(const StatePtr &known, Deadline until) const
{
	constexpr std::chrono::milliseconds kLookAtDeadline{50};
	context_.pool->expect_update(); /* the worker needs no core meanwhile */
	std::unique_lock lock(state_mutex_);
	while (state_ == known && !until.is_over()) {
		require_alive();
		has_new_state_.wait_for(lock, kLookAtDeadline);
	}
	return until.is_over() ? nullptr : state_;
}

/* While another change goes on, that one has asked the catalog. */
void Collection::settle_doubts()
{
	if (!in_doubt_)
		return;
	const std::unique_lock lock(changing_, std::try_to_lock);
	if (!lock)
		return;
	if (!context_.network)
		return adopt_catalog();
	try {
		const postgres::FailFast fail_fast;
		adopt_catalog();
	} catch (const postgres::ConnectionLost &) {
		/* Other replicas can serve the request, and adoption tries again. */
	}
}

void Collection::adopt_catalog()
{
	if (!in_doubt_)
		return;
	std::optional<StoredCollection> stored = context_.catalog->load(number_);
	if (!stored)
		throw model::collection_not_found(name_);
	const StatePtr before = state();
	if (!context_.network)
		for (const shard::ShardState &shard : stored->shards)
			before->shards.find_local(shard.shard)->catch_up(shard);
	set_state(*std::move(stored));
	in_doubt_ = false;
	indexes_.follow_change(before->stored);
}

std::shared_ptr<const model::CollectionMetadata> Collection::metadata() const
{
	return state()->metadata;
}

void Collection::require_alive() const
{
	if (dropped_)
		throw model::collection_not_found(name_);
}

/* ---- changes ---- */

bool Collection::edit(const CollectionEdit &edit, const ChangeRules &rules)
{
	const auto lock = TimedChange::lock(changing_);
	require_alive();
	if (state()->stored.attached)
		return edit_attachment(edit);
	adopt_catalog();
	model::CollectionMetadata wanted = *metadata();
	if (!apply_edit(edit, rules, &wanted))
		return false;
	follow(wanted);
	return true;
}

/* An attempt makes reads queue, and interrupts builds and backups. So none is made while it is sure to fail. */
void Collection::adopt(const model::CollectionMetadata &wanted)
{
	const std::lock_guard lock(changing_);
	adopt_catalog();
	if (wanted.revision <= metadata()->revision)
		return;
	const auto locks = [&] {
		const StatePtr now = state();
		return locks_for_change(now->stored, changed_collection(now->stored, wanted, context_.settings.peer_id));
	};
	try {
		is_held_back_ = !obstacles_.have_ended() && !postgres::LockHolders(*context_.pool, locks()).empty();
		if (is_held_back_)
			throw postgres::SqlError(postgres::kLockNotAvailable, "it is waiting for " + obstacles_.first());
		follow(wanted);
		obstacles_ = {};
	} catch (const postgres::SqlError &error) {
		if (!context_.network || error.sqlstate() != postgres::kLockNotAvailable)
			throw;
		if (!is_held_back_)
			obstacles_ = postgres::LockHolders(*context_.pool, locks());
		follow_placement(wanted);
		throw;
	}
}

/* A change of columns or indexes can wait for a reader for hours. Later changes of shard keys and replicas go ahead of
 * it, because reads would be wrong without them. The revision stays, so the rest is tried again. */
void Collection::follow_placement(const model::CollectionMetadata &wanted)
{
	adopt_catalog();
	const StatePtr before = state();
	model::CollectionMetadata partial = *before->metadata;
	if (partial.sharding.migration || wanted.sharding.migration || partial.ring != wanted.ring)
		return;
	partial.shards = placement_without_new_tables(before->stored, wanted.shards, context_.settings.peer_id);
	partial.sharding = wanted.sharding;
	if (partial.shards != before->stored.placement)
		follow(partial);
}

void Collection::amend(const Amend &change)
{
	const std::lock_guard lock(changing_);
	adopt_catalog();
	if (std::optional<StoredCollection> next = change(*state()))
		store(*std::move(next));
}

void Collection::follow(const model::CollectionMetadata &wanted)
{
	const StatePtr before = state();
	StoredCollection next = changed_collection(before->stored, wanted, context_.settings.peer_id);
	put_off_new_indexes(before->stored, &next);
	if (context_.network)
		refuse_lost_tables(before->stored, wanted, context_.settings.peer_id);
	std::vector<std::string> new_fields;
	for (const auto &[path, index] : next.payload_indexes)
		if (!find_payload_index(before->stored, index.suffix))
			new_fields.push_back(path);
	if (!context_.network || (before->local_points() <= kFewPoints && !alters_tables(before->stored, next)))
		for (const std::string &path : new_fields)
			indexes_.build_at_once(turn_for_change(), path, &next.payload_indexes.at(path));
	/* A reader may have come during the build, which another attempt of the whole change would repeat. */
	if (!context_.network && !new_fields.empty() && alters_tables(before->stored, next))
		TimedChange::repeat([&] {
			TimedChange::await_holders(*context_.pool, locks_for_change(before->stored, next));
			store(next);
		});
	else
		store(std::move(next));
	for (const std::string &path : new_fields)
		context_.issues->resolve(name_, path);
}

/* One transaction. While it changes the tables, no build and no update runs. */
void Collection::store(StoredCollection next)
{
	const StatePtr before = state();
	scheduling::TableTurns::Turn turn;
	std::unique_lock columns(columns_, std::defer_lock);
	if (alters_tables(before->stored, next)) {
		turn = turn_for_change();
		while (!columns.try_lock_until(TimedChange::deadline().time))
			TimedChange::keep_waiting("an update");
	}
	require_alive();
	doubting(&in_doubt_, [&] {
		if (!context_.network || !context_.catalog->alter_replicas(before->stored, next, context_.settings.peer_id))
			alter_catalog(before->stored, &next);
	});
	set_state(std::move(next));
	indexes_.follow_change(before->stored);
}

/* A replica that comes back needs the name of its retired table. */
void Collection::alter_catalog(const StoredCollection &before, StoredCollection *after)
{
	const auto comes_back = [&](const shard::ShardState &shard) {
		return retired_.contains(shard.shard) && !find_table(before, shard.shard, shard.stamp);
	};
	try {
		if (std::ranges::any_of(after->shards, comes_back)) {
			context_.catalog->run(renew_views_script(before));
			retired_.clear();
		}
		context_.catalog->alter(before, *after);
	} catch (const postgres::SqlError &error) {
		if (error.sqlstate() != postgres::kLockNotAvailable || !alter_beside_readers(before, after))
			throw;
	}
}

/* A report or a dump can hold the views and tables for hours. Moves, healing and shard keys must not wait for that. */
bool Collection::alter_beside_readers(const StoredCollection &before, StoredCollection *after)
{
	if (!can_views_wait(before, *after))
		return false;
	std::vector<model::ShardId> reused;
	for (shard::ShardState &shard : after->shards) {
		if (!retired_.contains(shard.shard) || find_table(before, shard.shard, shard.stamp))
			continue;
		if (retired_.at(shard.shard) != whole_definition(*after))
			return false;
		shard.is_bare = false;
		reused.push_back(shard.shard);
	}
	/* These come first, because the outcome of the script may stay unknown. */
	for (const shard::ShardState &shard : before.shards)
		if (!find_table(*after, shard.shard, shard.stamp))
			retired_[shard.shard] = shard.is_bare || !missing_indexes(before).empty() ? "" : whole_definition(before);
	renew_views_later();
	context_.catalog->run(alter_beside_readers_script(before, *after, reused));
	spdlog::info("collection {}: its SQL views follow the change of replicas when their readers are done", name_);
	return true;
}

void Collection::resume_renewal_of_views(const std::vector<model::ShardId> &retired)
{
	const std::lock_guard lock(changing_);
	for (const model::ShardId shard : retired)
		retired_[shard] = "";
	renew_views_later();
}

/* After other errors than a lock, the next start renews the views. */
void Collection::renew_views_later()
{
	if (are_views_due_.exchange(true))
		return;
	context_.worker->submit(this, [this, weak = weak_from_this()](postgres::Connection &) {
		scheduling::pause_for(std::chrono::seconds(1));
		const auto alive = weak.lock();
		if (!alive)
			return;
		are_views_due_ = false;
		try {
			const std::lock_guard lock(changing_);
			adopt_catalog();
			if (!dropped_)
				context_.catalog->run(kViewLockLimit + renew_views_script(state()->stored));
			retired_.clear();
		} catch (const postgres::SqlError &error) {
			if (error.sqlstate() == postgres::kLockNotAvailable)
				renew_views_later();
			else
				spdlog::warn("collection {}: its SQL views stay out of date: {}", name_, error.what());
		}
	});
}

/* A peer cannot let a build finish first: other peers' requests wait for this change. A single node can, unless
 * the build is stalled. */
scheduling::TableTurns::Turn Collection::turn_for_change()
{
	return turns_.for_change([this] {
		TimedChange::keep_waiting(kTurnHolders);
		if (context_.network)
			interrupt_snapshot();
		if (context_.network || indexes_.is_stalled())
			indexes_.interrupt();
	});
}

void Collection::drop(const std::string &successor_script)
{
	refuse_drop_of_table(state()->stored);
	if (!context_.network && successor_script.empty())
		if (const std::optional<std::string> object = context_.catalog->dependent_object(name_))
			throw model::bad_request(*object + " depends on collection `" + name_ + "`. Drop it first");
	dropped_ = true;
	try {
		const scheduling::TableTurns::Turn turn = turns_.for_change([this] {
			TimedChange::keep_waiting(kTurnHolders);
			interrupt_snapshot();
			indexes_.cancel();
		});
		context_.catalog->drop(state()->stored, successor_script);
	} catch (...) {
		if (!context_.network) {
			dropped_ = false;
			indexes_.follow_change({});
		}
		throw;
	}
	context_.issues->forget(name_);
}

} /* namespace vecext::collection */
