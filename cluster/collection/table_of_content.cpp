/*
 * table_of_content.cpp: see table_of_content.h.
 */
#include "collection/table_of_content.h"

#include "model/error.h"

namespace vecext::collection {

namespace {

void check_supported(const model::CreateCollection &request)
{
	if (!request.sparse_vectors.empty())
		throw model::unsupported("A sparse vector");
	for (const auto &[name, params] : request.vectors)
		if (params.multivector)
			throw model::unsupported("A multivector");
}

} /* namespace */

TableOfContent::TableOfContent(std::shared_ptr<postgres::Pool> pool, NodeSettings settings)
	: heartbeat_(pool->conninfo(), [id = settings.id](postgres::Connection &connection, postgres::Deadline deadline) {
		  require_ownership(connection, id, deadline);
	  })
{
	context_.catalog = std::make_shared<Catalog>(pool, settings.id);
	context_.catalog->refuse_other_sidecars();
	context_.catalog->install();
	context_.catalog->take_ownership();
	worker_ = std::make_unique<IndexWorker>(pool->conninfo());
	context_.worker = worker_.get();
	context_.pool = std::move(pool);
	context_.issues = std::make_shared<Issues>();
	context_.quota = std::make_shared<Quota>(context_.catalog->load_quota().value_or(settings.quota), settings.measure);
	context_.settings = std::move(settings);
	open_collections();
}

void TableOfContent::open_collections()
{
	std::map<uint64_t, std::string> names;
	for (StoredCollection &stored : context_.catalog->load()) {
		names[stored.number] = stored.name;
		const std::unique_lock writing(mutex_);
		if (collections_.contains(stored.name))
			continue;
		const auto collection = std::make_shared<Collection>(context_, std::move(stored));
		collections_[collection->name()] = collection;
		collection->resume_index_builds();
	}
	const std::map<std::string, uint64_t> aliases = context_.catalog->load_aliases();
	const std::unique_lock writing(mutex_);
	aliases_.clear();
	for (const auto &[alias, number] : aliases)
		aliases_[alias] = names.at(number);
}

void TableOfContent::settle_doubts()
{
	if (in_doubt_)
		open_collections();
	in_doubt_ = false;
}

/* ---- collections ---- */

bool TableOfContent::create(const std::string &name, const model::CreateCollection &request)
{
	const std::lock_guard lock(changing_);
	settle_doubts();
	{
		const std::shared_lock reading(mutex_);
		refuse_collection_name(name);
		const auto limit = context_.settings.max_collections;
		if (limit && collections_.size() >= *limit)
			throw model::bad_request("Can't create collection with name " + name +
									 ". Max collections limit reached: " + std::to_string(*limit));
		if (aliases_.contains(name))
			throw model::wrong_input("Can't create collection with name " + name +
									 ". Alias with the same name already exists");
	}
	check_supported(request);
	context_.quota->check_growth();
	const model::CollectionConfig config = new_config(request, context_.settings.defaults);
	in_doubt_ = true;
	StoredCollection stored = context_.catalog->create(name, config);
	in_doubt_ = false;
	const auto collection = std::make_shared<Collection>(context_, std::move(stored));
	const std::unique_lock writing(mutex_);
	collections_[name] = collection;
	return true;
}

bool TableOfContent::drop(const std::string &name)
{
	const std::lock_guard lock(changing_);
	std::shared_ptr<Collection> collection;
	{
		const std::shared_lock reading(mutex_);
		const auto found = collections_.find(name);
		if (found == collections_.end())
			return false;
		collection = found->second;
	}
	collection->drop();
	const std::unique_lock writing(mutex_);
	collections_.erase(name);
	std::erase_if(aliases_, [&](const auto &alias) { return alias.second == name; });
	return true;
}

std::vector<std::string> TableOfContent::names() const
{
	const std::shared_lock reading(mutex_);
	std::vector<std::string> names;
	for (const auto &[name, collection] : collections_)
		names.push_back(name);
	return names;
}

std::shared_ptr<Collection> TableOfContent::find(const std::string &name) const
{
	const auto alias = aliases_.find(name);
	const auto found = collections_.find(alias == aliases_.end() ? name : alias->second);
	return found == collections_.end() ? nullptr : found->second;
}

bool TableOfContent::exists(const std::string &name) const
{
	const std::shared_lock reading(mutex_);
	return find(name) != nullptr;
}

std::shared_ptr<Collection> TableOfContent::get(const std::string &name) const
{
	const std::shared_lock reading(mutex_);
	if (auto collection = find(name))
		return collection;
	throw model::collection_not_found(name);
}

/* ---- aliases ---- */

/* Holding changing_ is enough to read both maps: nobody else changes them. */
bool TableOfContent::update_aliases(const std::vector<model::AliasAction> &actions)
{
	const std::lock_guard lock(changing_);
	settle_doubts();
	Aliases aliases = aliases_;
	try {
		for (const model::AliasAction &action : actions)
			std::visit([&](const auto &kind) { act(kind, &aliases); }, action);
	} catch (const model::Error &) {
		replace_aliases(std::move(aliases));
		throw;
	}
	replace_aliases(std::move(aliases));
	return true;
}

void TableOfContent::act(const model::CreateAlias &action, Aliases *aliases) const
{
	refuse_collection_name(action.alias);
	if (!collections_.contains(action.collection))
		throw model::collection_not_found(action.collection);
	(*aliases)[action.alias] = action.collection;
}

void TableOfContent::act(const model::DeleteAlias &action, Aliases *aliases) const
{
	aliases->erase(action.alias);
}

void TableOfContent::act(const model::RenameAlias &action, Aliases *aliases) const
{
	if (!aliases->contains(action.old_alias))
		throw model::not_found("Alias " + action.old_alias + " does not exists!");
	refuse_collection_name(action.new_alias);
	const auto renamed = aliases->extract(action.old_alias);
	(*aliases)[action.new_alias] = renamed.mapped();
}

void TableOfContent::refuse_collection_name(const std::string &name) const
{
	if (collections_.contains(name))
		throw model::Error(model::ErrorKind::kAlreadyExists, "Collection `" + name + "` already exists!");
}

void TableOfContent::replace_aliases(Aliases aliases)
{
	std::map<std::string, std::optional<uint64_t>> changes;
	for (const auto &[alias, collection] : aliases_)
		if (!aliases.contains(alias))
			changes[alias] = std::nullopt;
	for (const auto &[alias, collection] : aliases)
		if (const auto before = aliases_.find(alias); before == aliases_.end() || before->second != collection)
			changes[alias] = collections_.at(collection)->number();
	if (changes.empty())
		return;
	in_doubt_ = true;
	context_.catalog->change_aliases(changes);
	in_doubt_ = false;
	const std::unique_lock writing(mutex_);
	aliases_.swap(aliases);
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

void TableOfContent::set_quota(const model::QuotaConfig &config)
{
	const std::lock_guard lock(changing_);
	context_.catalog->save_quota(config);
	context_.quota->set_config(config);
}

void TableOfContent::end_calls()
{
	context_.pool->end_calls();
	worker_->stop();
}

} /* namespace vecext::collection */
