/*
 * table_of_content.h: all collections and aliases of this node, by name.
 *
 * Lookups are short and never wait for PostgreSQL; changes of the list follow one
 * another. On opening it installs the catalog where it is missing, and reads it.
 */
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <vector>

#include "collection/collection.h"
#include "postgres/heartbeat.h"

namespace vecext::collection {

class TableOfContent {
public:
	/* Throws model::Error where PostgreSQL cannot be reached or prepared. */
	TableOfContent(std::shared_ptr<postgres::Pool> pool, NodeSettings settings);

	bool create(const std::string &name, const model::CreateCollection &request);
	bool drop(const std::string &name); /* false when there is none; not by an alias */

	std::vector<std::string> names() const;
	bool exists(const std::string &name) const; /* aliases count */

	/* Of a collection or an alias; throws collection_not_found. */
	std::shared_ptr<Collection> get(const std::string &name) const;

	/* The actions take effect together, for readers and in the catalog. As with Qdrant, those
	 * before an invalid one stay done. */
	bool update_aliases(const std::vector<model::AliasAction> &actions);
	std::vector<model::AliasDescription> aliases() const;

	const std::shared_ptr<Issues> &issues() const { return context_.issues; }
	const std::shared_ptr<Quota> &quota() const { return context_.quota; }
	void set_quota(const model::QuotaConfig &config); /* durable when it returns */

	/* Whether PostgreSQL answers and the database is still ours; asked once a second at most. */
	bool is_ready() { return heartbeat_.is_there(); }

	/* For good: cancels what PostgreSQL does for calls that run, and index builds, for whose
	 * end some of these may wait. */
	void end_calls();

private:
	using Aliases = std::map<std::string, std::string>; /* to names of collections */

	std::shared_ptr<Collection> find(const std::string &name) const; /* under mutex_ */
	void open_collections();                                         /* of the catalog that are not open yet */

	/* With changing_ held. */
	void settle_doubts();
	void act(const model::CreateAlias &action, Aliases *aliases) const;
	void act(const model::DeleteAlias &action, Aliases *aliases) const;
	void act(const model::RenameAlias &action, Aliases *aliases) const;
	void refuse_collection_name(const std::string &name) const;
	void replace_aliases(Aliases aliases);

	postgres::Heartbeat heartbeat_;
	CollectionContext context_;
	std::mutex changing_;   /* held while the list changes */
	bool in_doubt_ = false; /* whether a change that failed was committed; with changing_ held */
	mutable std::shared_mutex mutex_;
	std::map<std::string, std::shared_ptr<Collection>> collections_;
	Aliases aliases_;
	/* Last, so that it ends first: a job that runs may hold a collection, which must not
	 * go in the worker's own thread. */
	std::unique_ptr<IndexWorker> worker_;
};

} /* namespace vecext::collection */
