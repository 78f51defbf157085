/*
 * catalog.h: what PostgreSQL knows of collections: the tables of schema
 * qdrant_storage, and a view for each collection in schema qdrant.
 * docs/server/storage.md describes both.
 *
 * A change of the catalog and of the tables that it speaks of is one transaction, carried
 * out once though its connection is lost (postgres/transaction.h), and only by the sidecar
 * that owns the database: the last that started. What has lost it, while PostgreSQL was
 * away perhaps, gets kStorageLocked from every session that it opens and every change.
 *
 * Statements obey the thread's TimedChange.
 */
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "collection/catalog/stored_collection.h"
#include "postgres/pool.h"

namespace vecext::collection {

/* Longer than the default deadlock_timeout, after which autovacuum gives way. */
inline constexpr char kPeerLockLimit[] = "SET LOCAL lock_timeout = '1500ms';\n";

/* The cluster that a catalog belongs to. */
struct ClusterIdentity {
	std::string cluster_id;
	model::PeerId peer = 0;
	model::Revision revision = 0; /* of the peers, aliases and quota that are stored */
};

/* How SQL reaches this node. */
struct SqlAccess {
	bool is_enabled = true;
	std::string socket; /* with the embedded server. On another one, a superuser creates the foreign server. */
};

class Presence;

class Catalog {
public:
	/* `node_id`: by which it is known as the database's owner. */
	Catalog(std::shared_ptr<postgres::Pool> pool, std::string node_id);

	/* Creates the extension and the catalog where they are missing, and upgrades both. */
	void install();

	/* Throws kStorageLocked while another sidecar has sessions or a Presence in the database:
	 * two would count each other's operations and points wrongly. Waits a while
	 * for those of one that has just died. */
	void refuse_other_sidecars();

	/* After install(). From now on every new session of the pool is checked. */
	void take_ownership();

	/* After take_ownership(). Sets up or removes the wrapper. Replaces the views that were written with another
	 * setting or by an older version, also after a downgrade. It does not wait for their readers. It returns the
	 * names of the collections that it has left out, with the shards of their retired tables. */
	using DueViews = std::map<std::string, std::vector<model::ShardId>>;
	DueViews set_up_sql(const SqlAccess &access, bool is_peer);

	/* Before any change. A peer repeats a change, so it need not queue reads behind a long wait for a lock. */
	void limit_lock_waits() { lock_limit_ = kPeerLockLimit; }

	std::vector<StoredCollection> load();
	std::optional<StoredCollection> load(uint64_t number);
	std::map<std::string, uint64_t> load_aliases(); /* to numbers of collections */

	uint64_t next_number(); /* no collection has had it yet */

	/* Rows, tables, indexes and views, as catalog_script.h describes. */
	void create(const StoredCollection &collection);
	void alter(const StoredCollection &before, const StoredCollection &after);
	void drop(const StoredCollection &collection, const std::string &successor_script = "");

	/* As alter(), at a fraction of its cost, if only leaders and the states of replicas differ. Otherwise it
	 * returns false, and has done nothing. */
	bool alter_replicas(const StoredCollection &before, const StoredCollection &after, model::PeerId self);

	postgres::Result read(const std::string &sql);

	/* A script of catalog_script.h. */
	void run(const std::string &script);

	/* Throws what building this index would throw for an empty table. Changes nothing. */
	void check_payload_index(const std::string &path, const model::PayloadFieldSchema &schema);

	/* On a peer: describes a user's object that keeps the collection's views from being dropped. */
	std::optional<std::string> dependent_object(const std::string &name);

	/* Points each alias at the collection of that number, or deletes it. */
	void change_aliases(const std::map<std::string, std::optional<uint64_t>> &changes);

	/* Unset on a single node. */
	std::optional<ClusterIdentity> load_identity();
	/* Stores the identity and creates the schemas that only a peer has. */
	void enter_cluster(const ClusterIdentity &identity);
	void enter_successor(const std::string &cluster_id); /* after a --reinit */
	/* A promoted standby or a restored copy may lack commits. From now on, no session of such a
	 * server is used until `on_change` has returned once. This call checks too, and throws what that throws. */
	void watch_timeline(std::function<void()> on_change);
	void save_peers(const model::ClusterState &state); /* and the state's revision */
	uint64_t load_mark();                              /* of maintenance/rollback_guard.h; 0 at first */
	void save_mark(uint64_t mark);

	/* The node's quota; unset until one is saved. */
	std::optional<model::QuotaConfig> load_quota();
	void save_quota(const model::QuotaConfig &config);

	std::optional<model::WriteLock> load_write_lock();
	void save_write_lock(const std::optional<model::WriteLock> &lock);

private:
	struct Tables {
		postgres::Result collections, vectors, payload_indexes, shards, placement;
	};
	Tables read_tables();

	/* catalog_wrapper.cpp */
	void set_up_view_writes(bool is_peer, DueViews *due);
	DueViews mend_views();
	bool has(const char *kind, const char *name);                       /* by to_regclass() and its like */
	bool try_to(const std::string &purpose, const std::string &script); /* logs a refusal, and returns false */

	/* catalog_cluster.cpp: prepared statements for the changes that are frequent on a peer */
	std::string is_owner_sql(postgres::Parameters *parameters) const;
	bool run_repeatable(std::vector<postgres::Statement> statements); /* whether the last returns a row */
	bool raise_revision(model::Revision from, model::Revision to);

	std::shared_ptr<postgres::Pool> pool_;
	std::string node_id_;
	std::string lock_limit_;
	/* Of the last save_peers(), which one thread calls at a time. */
	std::string saved_peers_;
	model::Revision saved_revision_ = 0;
	/* The last one that was stored or read. The checks of sessions share it. */
	const std::shared_ptr<std::atomic<uint64_t>> mark_ = std::make_shared<std::atomic<uint64_t>>(0);
	std::shared_ptr<Presence> presence_; /* behind a pooler */
};

/* A change that throws may have been committed all the same, as when PostgreSQL was away for too
 * long. This sets `in_doubt` then, so that its owner reads the catalog before it goes on. */
template <class Change> void doubting(std::atomic<bool> *in_doubt, const Change &change)
{
	try {
		change();
	} catch (...) {
		*in_doubt = true;
		throw;
	}
}

/* Throws kStorageLocked when the database is another node's. Behind a pooler, another can take it
 * while the connection lives, so each later transaction checks again. */
void require_ownership(postgres::Connection &connection, const std::string &node_id,
					   model::Deadline deadline = model::kNoDeadline);

} /* namespace vecext::collection */
