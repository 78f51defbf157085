/*
 * recovery.cpp: see recovery.h.
 */
#include "snapshot/recovery.h"

#include <fmt/core.h>

#include "collection/attached/refusals.h"
#include "collection/table_of_content.h"
#include "model/names.h"
#include "snapshot/compatibility.h"
#include "snapshot/loading.h"
#include "snapshot/origin.h"
#include "snapshot/refusals.h"

namespace vecext::snapshot {

using collection::Amendment;
using collection::Collection;
using collection::StoredCollection;
using Existing = collection::TableOfContent::Existing;

namespace {

CollectionContents contents_without_keys(const Context &context, const Folder &folder)
{
	CollectionContents contents = collection_contents(folder, context.codec);
	if (!contents.keys.empty())
		throw model::wrong_input(fmt::format("The snapshot has shard keys, such as {}, and a single node cannot have "
											 "any. Restore it on a peer of a cluster; one peer is enough",
											 printable(model::quoted(contents.keys.begin()->first))));
	return contents;
}

StoredCollection definition_of(const Context &context, const Collection &collection, const Amendment &amendment)
{
	return collection::new_collection(collection::amended(*collection.metadata(), amendment, context.toc->rules()),
									  context.toc->peer_id());
}

void exchange_shards(const Context &context, Collection &collection, collection::StagedShards &staged,
					 const Amendment &amendment, Task &task)
{
	task.begin_step("exchanging the shards");
	retry_with_lists(context, collection.name(), staged, task, [&] {
		retry_while_locked(task, [&] { collection.replace_shards(staged, amendment, context.toc->rules()); });
	});
}

void recover_existing(const Context &context, const CollectionContents &contents, Collection &collection, Task &task)
{
	const std::shared_ptr<const model::CollectionMetadata> metadata = collection.metadata();
	check_settings(contents, metadata->config);
	Amendment amendment{.fields = contents.fields};
	if (contents.shards.size() == metadata->config.shard_number)
		amendment.ring = contents.ring;
	const StoredCollection definition = definition_of(context, collection, amendment);
	check_collection_segments(contents, definition);
	exchange_shards(context, collection, *load_new_rows(context, contents.shards, definition, task), amendment, task);
}

/* A collection that is made from a snapshot, checked but not yet loaded. */
class NewCollection {
public:
	NewCollection(const Context &context, CollectionContents contents, const std::string &name, Existing existing)
		: context_(context), contents_(std::move(contents)), added_{name, contents_.settings.request},
		  amendment_{contents_.settings.params, contents_.fields, contents_.ring}, existing_(existing)
	{
		if (const auto problem = name.empty() ? "it is empty" : model::name_problem(name, model::kMaxCollectionName))
			throw model::wrong_input("`" + printable(name) + "` cannot be the name of a collection: " + *problem);
		definition_ = context.toc->plan(added_, amendment_, existing);
		check_collection_segments(contents_, definition_);
	}

	void recover(Task &task) const
	{
		task.set_collection(added_.name);
		Amendment amendment = amendment_;
		amendment.lists = vectors_for_lists(context_, contents_.shards, definition_, task);
		const auto staged =
			load_shards(context_, contents_.shards, context_.toc->plan(added_, amendment, existing_), task);
		task.begin_step("entering the collection");
		context_.toc->create_from(*staged, added_, amendment, existing_);
	}

private:
	const Context &context_;
	CollectionContents contents_;
	collection::AddCollection added_;
	Amendment amendment_;
	Existing existing_;
	StoredCollection definition_;
};

Entry file_of_flag(const std::string &path, Task &task)
{
	if (std::shared_ptr<files::File> file = files::File::open(path))
		return {"", verified({std::move(file), path, checksum_beside(path)}, "", task)};
	throw model::wrong_input("Snapshot file " + path + " does not exist");
}

void refuse_existing(const Context &context, const StorageContents &wanted)
{
	const auto refuse = [&](const char *kind, const std::string &name) {
		if (context.toc->exists(name))
			throw model::wrong_input(
				fmt::format("{} {} already exists. Use --force-snapshot to overwrite it", kind, name));
	};
	for (const auto &collection : wanted.collections)
		refuse("Collection", collection.first);
	for (const auto &alias : wanted.aliases)
		refuse("Alias", alias.first);
}

/* open() gives the contents of one of storage.collections. */
template <class Storage, class Open>
void recover_all(const Context &context, const Storage &storage, Task &task, const Open &open)
{
	std::vector<NewCollection> collections;
	collections.reserve(storage.collections.size());
	for (const auto &one : storage.collections) {
		try {
			collections.emplace_back(context, open(one.second), one.first, Existing::kReplace);
		} catch (const model::Error &error) {
			throw with_context(error, "collection " + printable(one.first));
		}
	}
	for (const NewCollection &collection : collections)
		collection.recover(task);
	collection::ChangeAliases change;
	for (const auto &alias : storage.aliases)
		change.actions.emplace_back(model::CreateAlias{alias.second, alias.first});
	if (const std::optional<model::Error> error = context.toc->apply(change).error)
		throw model::Error(*error);
}

} /* namespace */

void recover_collection(const Context &context, const Entry &archive, const std::string &name, Task &task)
{
	CollectionContents contents = contents_without_keys(context, Folder::of_archive(archive));
	if (const std::shared_ptr<Collection> collection = context.toc->find(name)) {
		collection::refuse_snapshot_of_table(collection->state()->stored);
		recover_existing(context, contents, *collection, task);
	} else {
		NewCollection(context, std::move(contents), name, Existing::kRefuse).recover(task);
	}
}

void check_recovery(const Context &context, const Entry &archive, const std::string &name, model::ClusterState *state,
					Task &task)
{
	const CollectionContents contents = contents_without_keys(context, Folder::of_archive(archive));
	if (const std::shared_ptr<Collection> existing = context.toc->find(name))
		collection::refuse_snapshot_of_table(existing->state()->stored);
	if (state->collections.contains(name))
		check_settings(contents, state->collections.at(name)->config);
	else
		collection::apply_change(collection::AddCollection{name, contents.settings.request}, context.toc->rules(),
								 state);
	model::CollectionMetadata planned = *state->collections.at(name);
	planned.ring = contents.ring;
	const StoredCollection definition = collection::new_collection(planned, context.toc->peer_id());
	check_collection_segments(contents, definition);
	check_loadable(context, contents.shards, definition, task);
}

void recover_shard(const Context &context, const Entry &archive, const std::string &name, model::ShardId shard,
				   Task &task)
{
	const std::shared_ptr<Collection> collection = context.toc->get(name);
	if (!collection->state()->placement().contains(shard))
		throw shard_not_found(shard);
	ShardsContents shards;
	shards.emplace(shard, shard_contents(Folder::of_archive(archive)));
	const StoredCollection definition = definition_of(context, *collection, {});
	check_shard_segments(shards, definition);
	exchange_shards(context, *collection, *load_new_rows(context, shards, definition, task), {}, task);
}

void recover_at_start(const Context &context, const config::StartupSnapshots &wanted, Task &task)
{
	StorageContents contents;
	if (!wanted.storage.empty())
		contents = storage_contents(Folder::of_archive(file_of_flag(wanted.storage, task)));
	for (const config::StartupSnapshots::OfCollection &one : wanted.collections)
		if (!contents.collections.emplace(one.name, file_of_flag(one.path, task)).second)
			throw model::wrong_input("Two snapshots are given for collection " + one.name);
	if (!wanted.force)
		refuse_existing(context, contents);
	recover_all(context, contents, task,
				[&](const Entry &archive) { return contents_without_keys(context, Folder::of_archive(archive)); });
}

void recover_qdrant_storage(const Context &context, const qdrant::Storage &storage, Task &task)
{
	recover_all(context, storage, task, [&](const Folder &folder) {
		CollectionContents contents = contents_without_keys(context, folder);
		if (contents.shards.size() != contents.shard_count())
			throw model::wrong_input(
				fmt::format("Only {} of {} shards are here", contents.shards.size(), contents.shard_count()));
		for (auto &shard : contents.shards)
			shard.second.may_be_half_flushed = true;
		return contents;
	});
}

} /* namespace vecext::snapshot */
