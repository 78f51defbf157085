/*
 * table_of_content.h: all collections and aliases of this node, by name.
 *
 * Lookups are short and never wait for PostgreSQL; changes of the list follow one
 * another. On opening it installs the catalog where it is missing, and reads it.
 */
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <vector>

#include "collection/collection.h"
#include "collection/limits/write_gate.h"
#include "postgres/heartbeat.h"

namespace vecext::collection {

/* Why a peer's storage does not open as a single node. */
inline constexpr char kBelongsToCluster[] =
	" belongs to a peer of a cluster and may hold only a part of each collection. "
	"Set cluster.enabled, or copy the collections to a new single node with vecext-migrate";

class SqlWatch;

class TableOfContent {
public:
	/* `network` is null on a single node. Throws model::Error where PostgreSQL cannot be reached
	 * or prepared. */
	TableOfContent(std::shared_ptr<postgres::Pool> pool, NodeSettings settings,
				   std::shared_ptr<peer::Network> network = nullptr,
				   std::shared_ptr<shard::LocalReplicas> replicas = nullptr);

	/* On a single node: applies the change, durably. After kTimeout, nothing has changed. */
	ChangeOutcome apply(const MetadataChange &change, model::Deadline::Time until = model::Deadline::Time::max());

	/* Within a TimedChange: waits for the applications' transactions that would keep the local tables from following
	 * this change of `state`. It holds nothing meanwhile. It leaves a wrong change for the caller to refuse. */
	void await_tables(const MetadataChange &change, model::ClusterState state) const;

	/* Make one part equal to `wanted`: the collection of this name, which may be absent there, or
	 * the peers, aliases, quota and write lock. Different parts may be adopted side by side. */
	void adopt_collection(const std::string &name, const model::ClusterState &wanted);
	void adopt_shared(const model::ClusterState &wanted);

	/* On a single node, for a collection that comes with its points. plan() checks it and changes nothing.
	 * create_from() enters it in one transaction. A collection that it replaces leaves it its aliases. */
	enum class Existing : uint8_t { kRefuse, kReplace };
	StoredCollection plan(const AddCollection &added, const Amendment &amendment, Existing existing) const;
	void create_from(const StagedShards &staged, const AddCollection &added, const Amendment &amendment,
					 Existing existing);

	/* Lists the tables that SQL has attached, and no longer those that it has detached. It does nothing while
	 * the list is being changed. */
	void follow_attachments();

	/* Collections, aliases, the next number and the write lock, as they are here. */
	model::ClusterState state() const;
	ChangeRules rules() const;
	model::PeerId peer_id() const { return context_.settings.peer_id; }
	uint64_t memory_limit() const { return context_.settings.memory_limit; }
	const model::UpkeepSettings &upkeep() const { return context_.settings.upkeep; }
	Catalog &catalog() const { return *context_.catalog; }
	postgres::Pool &pool() const { return *context_.pool; }

	std::vector<std::string> names() const;
	bool exists(const std::string &name) const; /* aliases count */

	/* Of a collection or an alias; throws collection_not_found. */
	std::shared_ptr<Collection> get(const std::string &name) const;

	std::shared_ptr<Collection> find(const std::string &name) const; /* null instead */

	std::vector<model::AliasDescription> aliases() const;

	const std::shared_ptr<Issues> &issues() const { return context_.issues; }
	const std::shared_ptr<Quota> &quota() const { return context_.quota; }
	WriteGate &write_gate() { return write_gate_; }

	/* Whether PostgreSQL answers and the database is still ours; asked once a second at most. */
	bool is_ready() { return heartbeat_.is_there(); }

	/* A cheaper test, for frequent use. It keeps its connection, so it passes while PostgreSQL takes no new ones. */
	std::function<bool()> make_probe() const;

	/* For good: cancels what PostgreSQL does for calls that run, and index builds, for whose
	 * end some of these may wait. */
	void end_calls();

private:
	void enter_staged(const StagedShards &staged, const AddCollection &added, const Amendment &amendment,
					  Existing existing);
	ChangeOutcome apply_in_order(const MetadataChange &change, const Collection *doomed);
	using Aliases = std::map<std::string, std::string>; /* to names of collections */

	std::shared_ptr<Collection> listed(const std::string &name) const; /* under mutex_ or changing_ */
	std::shared_ptr<Collection> opened(const std::string &name) const; /* listed or not; no alias */
	void create(const model::CollectionMetadata &wanted);
	void add_opened(StoredCollection stored);
	void drop(Collection &collection);
	void settle_doubts();

	/* With changing_ held. */
	void open_collections(); /* of the catalog that are not open yet */
	void open_attachments();
	void link_aliases();

	postgres::Heartbeat heartbeat_;
	CollectionContext context_;
	WriteGate write_gate_;
	std::timed_mutex ordering_;          /* held by apply() from reading the list until it has changed */
	std::mutex changing_;                /* held while the maps change, and enough to read them */
	std::atomic<bool> in_doubt_ = false; /* whether a change that failed was committed */
	mutable std::shared_mutex mutex_;
	std::map<std::string, std::shared_ptr<Collection>> collections_;
	Aliases aliases_;
	/* On a peer, an alias may have to wait for its collection. */
	std::map<std::string, std::shared_ptr<const model::CollectionMetadata>> wanted_aliases_;
	uint64_t next_number_ = 1;
	/* They end before the collections: a job that runs may hold a collection, which must not
	 * go in the worker's own thread. */
	std::unique_ptr<IndexWorker> worker_, transfer_worker_;
	std::shared_ptr<SqlWatch> watch_; /* on a single node; it uses all of the above */
};

} /* namespace vecext::collection */
