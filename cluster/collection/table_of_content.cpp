/*
 * table_of_content.cpp: see table_of_content.h.
 */
#include "collection/table_of_content.h"

#include <spdlog/spdlog.h>

#include "collection/attached/mapping.h"
#include "collection/attached/refusals.h"
#include "collection/catalog/catalog_script.h"
#include "collection/catalog/timed_change.h"
#include "collection/metadata/placement.h"
#include "collection/sql_watch.h"
#include "model/error.h"
#include "postgres/disk_room.h"
#include "postgres/fail_fast.h"
#include "shard/attached/table.h"

namespace vecext::collection {

namespace {

void refuse_attachments_on_peer(Catalog &catalog)
{
	const postgres::Result names = catalog.read("SELECT name FROM qdrant_storage.attachments ORDER BY name");
	if (names.rows() > 0)
		throw model::wrong_input(
			"this node cannot become a peer, because collection `" + names.text(0, 0) +
			"` is an attached table. Start it as a single node, and call qdrant_admin.detach_table()");
}

/* An attached table that does not fit keeps its name and aliases, but clients are not offered it. */
bool is_offered(const std::shared_ptr<Collection> &collection)
{
	if (!collection)
		return false;
	const auto table = collection->state()->stored.attached;
	return !table || (table->problem.empty() && !collection->is_dropped());
}

} /* namespace */

TableOfContent::TableOfContent(std::shared_ptr<postgres::Pool> pool, NodeSettings settings,
							   std::shared_ptr<peer::Network> network, std::shared_ptr<shard::LocalReplicas> replicas)
	: heartbeat_(pool->conninfo(), [id = settings.id](postgres::Connection &connection, model::Deadline deadline) {
		  require_ownership(connection, id, deadline);
	  })
{
	context_.catalog = std::make_shared<Catalog>(pool, settings.id);
	context_.catalog->refuse_other_sidecars();
	context_.catalog->install();
	if (!network && context_.catalog->load_identity())
		throw model::wrong_input(std::string("the database") + kBelongsToCluster);
	if (network && !context_.catalog->load_identity())
		refuse_attachments_on_peer(*context_.catalog);
	context_.catalog->take_ownership();
	drop_abandoned_tables(*pool);
	const Catalog::DueViews due_views = context_.catalog->set_up_sql(settings.sql, network != nullptr);
	if (network)
		context_.catalog->limit_lock_waits();
	context_.network = std::move(network);
	context_.replicas = std::move(replicas);
	worker_ = std::make_unique<IndexWorker>(pool->conninfo());
	context_.worker = worker_.get();
	transfer_worker_ = std::make_unique<IndexWorker>(pool->conninfo());
	context_.transfer_worker = transfer_worker_.get();
	context_.pool = std::move(pool);
	context_.issues = std::make_shared<Issues>();
	context_.quota = std::make_shared<Quota>(context_.catalog->load_quota().value_or(settings.quota), settings.measure);
	context_.settings = std::move(settings);
	write_gate_.set_lock(context_.catalog->load_write_lock());
	open_collections();
	for (const auto &[name, retired] : due_views)
		opened(name)->resume_renewal_of_views(retired);
	for (const auto &[alias, name] : aliases_)
		wanted_aliases_[alias] = opened(name)->metadata();
	if (!context_.network && context_.settings.api_pool)
		watch_ = std::make_shared<SqlWatch>(*this, context_.settings.id);
}

void TableOfContent::open_collections()
{
	for (StoredCollection &stored : context_.catalog->load()) {
		const std::unique_lock writing(mutex_);
		if (collections_.contains(stored.name))
			continue;
		const auto collection = std::make_shared<Collection>(context_, std::move(stored));
		collections_[collection->name()] = collection;
		collection->indexes().place();
		collection->indexes().resume();
	}
	open_attachments();
	std::map<uint64_t, std::string> names;
	for (const auto &[name, collection] : collections_)
		names[collection->number()] = name;
	const std::map<std::string, uint64_t> aliases = context_.catalog->load_aliases();
	const uint64_t next_number = context_.catalog->next_number();
	const std::unique_lock writing(mutex_);
	next_number_ = next_number;
	aliases_.clear();
	for (const auto &[alias, number] : aliases)
		if (names.contains(number))
			aliases_[alias] = names.at(number);
}

/* One step replaces a table that was detached and attached again, so that no request misses it. */
void TableOfContent::open_attachments()
{
	if (context_.network || !context_.settings.api_pool)
		return;
	CollectionContext context = context_;
	context.pool = context_.settings.api_pool;
	std::vector<StoredCollection> wanted = load_attachments(*context_.catalog, context_.settings.defaults);
	const std::map<std::string, uint64_t> aliases = context_.catalog->load_aliases();
	const std::unique_lock writing(mutex_);
	std::erase_if(collections_, [&](const auto &entry) {
		const Collection &open = *entry.second;
		const bool is_wanted = std::ranges::find(wanted, open.number(), &StoredCollection::number) != wanted.end();
		if (!open.state()->stored.attached || (is_wanted && !open.is_dropped()))
			return false;
		context_.issues->forget(entry.first);
		std::erase_if(aliases_, [&](const auto &alias) { return alias.second == entry.first; });
		return true;
	});
	for (StoredCollection &stored : wanted) {
		const std::string name = stored.name;
		if (collections_.contains(name) || aliases.contains(name))
			continue;
		if (!stored.attached->problem.empty())
			spdlog::warn("collection {} cannot be used: {}", name, stored.attached->problem);
		collections_[name] = std::make_shared<Collection>(context, std::move(stored));
	}
}

void TableOfContent::follow_attachments()
{
	const std::unique_lock ordering(ordering_, std::try_to_lock);
	if (!ordering)
		return;
	const std::lock_guard lock(changing_);
	open_attachments();
}

void TableOfContent::settle_doubts()
{
	const std::lock_guard lock(changing_);
	if (in_doubt_.exchange(false))
		doubting(&in_doubt_, [this] { open_collections(); });
}

/* ---- changes ---- */

ChangeRules TableOfContent::rules() const
{
	return {.defaults = context_.settings.defaults,
			.max_collections = context_.settings.max_collections,
			.check_growth = [quota = context_.quota] { quota->check_growth(); },
			.in_cluster = context_.network != nullptr,
			.unfit = {},
			.transfer_method = context_.settings.transfer_method,
			.resharding_enabled = context_.settings.resharding_enabled,
			.drives_resharding = context_.settings.drives_resharding,
			.knows_lists = context_.pool->extension().has_lists};
}

model::ClusterState TableOfContent::state() const
{
	const std::shared_lock reading(mutex_);
	model::ClusterState state;
	for (const auto &[name, collection] : collections_)
		state.collections.emplace_hint(state.collections.end(), name, collection->metadata());
	state.aliases = aliases_;
	state.next_collection = next_number_;
	state.write_lock = write_gate_.lock();
	return state;
}

ChangeOutcome TableOfContent::apply(const MetadataChange &change, model::Deadline::Time until)
{
	const auto *edit = std::get_if<EditCollection>(&change);
	const auto *deletion = std::get_if<DropCollection>(&change);
	const std::shared_ptr<Collection> subject = edit ? get(edit->name) : deletion ? opened(deletion->name) : nullptr;
	const TimedChange timed(until);
	ChangeOutcome outcome;
	TimedChange::repeat([&] {
		if (subject)
			await_tables(change, state());
		/* An edit may build an index for minutes, so it waits only for edits of the same collection. */
		outcome = edit ? ChangeOutcome{subject->edit(edit->edit, rules()), subject->name()}
					   : apply_in_order(change, subject.get());
	});
	if (edit && retries_index_builds(change))
		subject->indexes().resume();
	return outcome;
}

void TableOfContent::await_tables(const MetadataChange &change, model::ClusterState state) const
{
	ChangeOutcome outcome;
	try {
		outcome = apply_change(change, rules(), &state);
	} catch (const model::Error &) {
		return;
	}
	const std::shared_ptr<Collection> collection = outcome.changed ? opened(outcome.collection) : nullptr;
	const StatePtr now = collection ? collection->state() : nullptr;
	if (!now || now->stored.attached)
		return;
	const auto wanted = state.collections.find(outcome.collection);
	const bool stays = wanted != state.collections.end() && wanted->second->number == collection->number();
	const StoredCollection after =
		stays ? changed_collection(now->stored, *wanted->second, peer_id()) : StoredCollection{};
	TimedChange::await_holders(pool(), locks_for_change(now->stored, after));
}

/* While a deletion has waited, a new collection may have taken the name of the `doomed` one. */
ChangeOutcome TableOfContent::apply_in_order(const MetadataChange &change, const Collection *doomed)
{
	const auto lock = TimedChange::lock(ordering_);
	settle_doubts();
	if (doomed && opened(doomed->name()).get() != doomed)
		return {.changed = false, .collection = doomed->name()};
	if (std::holds_alternative<AddCollection>(change) || std::holds_alternative<ChangeAliases>(change)) {
		const std::lock_guard changing(changing_);
		open_attachments(); /* SQL may have taken or freed a name a moment ago */
	}
	model::ClusterState wanted = state();
	ChangeOutcome outcome = apply_change(change, rules(), &wanted);
	if (outcome.collection.empty())
		adopt_shared(wanted);
	else
		adopt_collection(outcome.collection, wanted);
	return outcome;
}

void TableOfContent::adopt_collection(const std::string &name, const model::ClusterState &wanted)
{
	postgres::make_disk_room(); /* a drop must work on a full disk */
	settle_doubts();
	const auto found = wanted.collections.find(name);
	const model::CollectionMetadata *metadata = found == wanted.collections.end() ? nullptr : found->second.get();
	const std::shared_ptr<Collection> collection = opened(name);
	if (collection && metadata && collection->number() == metadata->number) {
		collection->adopt(*metadata);
	} else {
		if (collection)
			drop(*collection);
		if (metadata)
			create(*metadata);
	}
	if (context_.network) {
		const std::lock_guard lock(changing_);
		link_aliases(); /* those that came before their collection */
	}
}

void TableOfContent::adopt_shared(const model::ClusterState &wanted)
{
	settle_doubts();
	const std::lock_guard lock(changing_);
	{
		const std::unique_lock writing(mutex_);
		wanted_aliases_.clear();
		for (const auto &[alias, name] : wanted.aliases)
			wanted_aliases_[alias] = wanted.collections.at(name);
	}
	link_aliases();
	/* A peer comes here with every change, and setting a quota again ends its release margin. */
	if (wanted.quota && (!context_.network || *wanted.quota != context_.quota->config())) {
		context_.catalog->save_quota(*wanted.quota);
		context_.quota->set_config(*wanted.quota);
	}
	if (context_.catalog->load_write_lock() != wanted.write_lock)
		context_.catalog->save_write_lock(wanted.write_lock);
	if (context_.network)
		context_.catalog->save_peers(wanted);
	else /* a peer enforces the lock before it comes here */
		write_gate_.set_lock(wanted.write_lock);
}

void TableOfContent::create(const model::CollectionMetadata &wanted)
{
	refuse_lost_tables({}, wanted, peer_id());
	StoredCollection stored = new_collection(wanted, peer_id());
	put_off_new_indexes({}, &stored);
	doubting(&in_doubt_, [&] { context_.catalog->create(stored); });
	add_opened(std::move(stored));
}

void TableOfContent::add_opened(StoredCollection stored)
{
	const auto collection = std::make_shared<Collection>(context_, std::move(stored));
	collection->indexes().place();
	const std::lock_guard lock(changing_);
	const std::unique_lock writing(mutex_);
	collections_.try_emplace(collection->name(), collection); /* settle_doubts() may have opened it */
	next_number_ = std::max(next_number_, collection->number() + 1);
}

/* The node's defaults stay out: the request has every setting that the collection had. */
StoredCollection TableOfContent::plan(const AddCollection &added, const Amendment &amendment, Existing existing) const
{
	if (const std::shared_ptr<Collection> old = opened(added.name))
		refuse_snapshot_of_table(old->state()->stored);
	ChangeRules own = rules();
	own.defaults = {};
	model::ClusterState wanted = state();
	if (existing == Existing::kReplace)
		wanted.collections.erase(added.name);
	apply_change(added, own, &wanted);
	return new_collection(amended(*wanted.collections.at(added.name), amendment, own), peer_id());
}

void TableOfContent::create_from(const StagedShards &staged, const AddCollection &added, const Amendment &amendment,
								 Existing existing)
{
	const TimedChange timed(TimedChange::Time::max());
	TimedChange::repeat([&] {
		if (existing == Existing::kReplace)
			await_tables(DropCollection{added.name}, state());
		enter_staged(staged, added, amendment, existing);
	});
}

void TableOfContent::enter_staged(const StagedShards &staged, const AddCollection &added, const Amendment &amendment,
								  Existing existing)
{
	const std::lock_guard lock(ordering_);
	settle_doubts();
	StoredCollection stored = plan(added, amendment, existing);
	std::map<std::string, std::optional<uint64_t>> kept_aliases;
	for (const model::AliasDescription &alias : aliases())
		if (alias.collection == added.name)
			kept_aliases[alias.alias] = stored.number;
	const std::shared_ptr<Collection> old = opened(added.name);
	const StoredCollection predecessor = old ? new_collection(*old->metadata(), peer_id()) : StoredCollection{};
	const std::string script =
		create_from_staged_script(stored, staged.tables(), predecessor) + aliases_script(kept_aliases);
	if (old) {
		old->drop(script);
		const std::lock_guard changing(changing_);
		const std::unique_lock writing(mutex_);
		collections_.erase(added.name);
	} else {
		doubting(&in_doubt_, [&] { context_.catalog->run(script); });
	}
	stored.shards = staged.counters_after(stored.shards);
	add_opened(std::move(stored));
}

void TableOfContent::drop(Collection &collection)
{
	collection.drop();
	const std::lock_guard lock(changing_);
	const std::unique_lock writing(mutex_);
	collections_.erase(collection.name());
	std::erase_if(aliases_, [&](const auto &alias) { return alias.second == collection.name(); });
}

/* Stores the aliases whose collections are here. */
void TableOfContent::link_aliases()
{
	Aliases linked;
	std::map<std::string, std::optional<uint64_t>> changes;
	for (const auto &[alias, target] : wanted_aliases_) {
		const auto collection = listed(target->name);
		if (!collection || collection->number() != target->number)
			continue;
		linked[alias] = target->name;
		if (const auto before = aliases_.find(alias); before == aliases_.end() || before->second != target->name)
			changes[alias] = target->number;
	}
	for (const auto &[alias, name] : aliases_)
		if (!linked.contains(alias))
			changes[alias] = std::nullopt;
	if (changes.empty())
		return;
	doubting(&in_doubt_, [&] { context_.catalog->change_aliases(changes); });
	const std::unique_lock writing(mutex_);
	aliases_.swap(linked);
}

/* ---- lookups ---- */

/* In a cluster a drop is final, however long its tables take to go. */
std::shared_ptr<Collection> TableOfContent::listed(const std::string &name) const
{
	const auto found = collections_.find(name);
	return found == collections_.end() || (context_.network && found->second->is_dropped()) ? nullptr : found->second;
}

std::vector<std::string> TableOfContent::names() const
{
	const std::shared_lock reading(mutex_);
	std::vector<std::string> names;
	for (const auto &[name, collection] : collections_)
		if (is_offered(listed(name)))
			names.push_back(name);
	return names;
}

std::shared_ptr<Collection> TableOfContent::opened(const std::string &name) const
{
	const std::shared_lock reading(mutex_);
	const auto found = collections_.find(name);
	return found == collections_.end() ? nullptr : found->second;
}

/* While a peer catches up, a new collection may have the name of an old alias. */
std::shared_ptr<Collection> TableOfContent::find(const std::string &name) const
{
	const std::shared_lock reading(mutex_);
	if (auto collection = listed(name))
		return collection;
	/* A peer follows the cluster's aliases before it has stored them, or updates would go to the old target. */
	if (context_.network) {
		const auto alias = wanted_aliases_.find(name);
		const auto target = alias == wanted_aliases_.end() ? nullptr : listed(alias->second->name);
		return target && target->number() == alias->second->number ? target : nullptr;
	}
	const auto alias = aliases_.find(name);
	return alias == aliases_.end() ? nullptr : listed(alias->second);
}

bool TableOfContent::exists(const std::string &name) const
{
	return is_offered(find(name));
}

std::shared_ptr<Collection> TableOfContent::get(const std::string &name) const
{
	if (auto collection = find(name))
		return collection;
	const std::shared_lock reading(mutex_);
	if (context_.network && wanted_aliases_.contains(name))
		throw model::Error(model::ErrorKind::kUnavailable,
						   "this peer does not have the collection of alias `" + name + "` yet");
	throw model::collection_not_found(name);
}

std::vector<model::AliasDescription> TableOfContent::aliases() const
{
	const std::shared_lock reading(mutex_);
	std::vector<model::AliasDescription> all;
	for (const auto &[alias, collection] : aliases_)
		all.push_back({alias, collection});
	return all;
}

/* ---- the node ---- */

std::function<bool()> TableOfContent::make_probe() const
{
	postgres::PoolSettings settings;
	settings.conninfo = context_.pool->conninfo();
	settings.size = 1;
	static constexpr std::chrono::seconds patience{3};
	auto own_pool = std::make_shared<postgres::Pool>(std::move(settings));
	/* A new session may mean a failover, which only the main pool checks for. An idle peer would not use that. */
	own_pool->check_sessions([main = std::weak_ptr(context_.pool)](postgres::Connection &) {
		const model::Deadline deadline(std::chrono::steady_clock::now() + patience / 3);
		try {
			if (const auto pool = main.lock())
				pool->run(deadline, [&](postgres::Connection &connection) { connection.command("", deadline); });
		} catch (const model::Error &error) {
			spdlog::debug("the next request checks PostgreSQL's timeline: {}", error.what());
		}
	});
	return [pool = std::move(own_pool)] {
		const model::Deadline deadline(std::chrono::steady_clock::now() + patience);
		const postgres::FailFast fail_fast;
		try {
			pool->run(deadline, [&](postgres::Connection &connection) { connection.command("", deadline); });
			return true;
		} catch (const model::Error &) {
			return false;
		}
	};
}

void TableOfContent::end_calls()
{
	context_.pool->end_calls();
	if (context_.settings.api_pool)
		context_.settings.api_pool->end_calls();
	worker_->stop();
	transfer_worker_->stop();
}

} /* namespace vecext::collection */
