/*
 * node.h: the process put together: PostgreSQL below, collections upon it, the APIs
 * in front. Construction starts it all; stop() ends it in the reverse order.
 */
#pragma once

#include <memory>

#include "address_file.h"
#include "api/grpc/server.h"
#include "api/http/server.h"
#include "api/rest/service.h"
#include "auth/authenticator.h"
#include "config/settings.h"
#include "postgres/embedded_server.h"
#include "postgres/pool.h"
#include "postgres/precedence.h"
#include "postgres/storage_lock.h"

namespace vecext {

namespace consensus {
class EtcdStore;
}
namespace collection {
class GraphWatch;
}
namespace embedding {
class EmbeddedColumns;
}
namespace peer {
class Network;
}
namespace postgres {
class DiskGuard;
}
namespace replication {
class Replication;
}
namespace snapshot {
class Snapshots;
}
namespace source {
class Follower;
}
namespace telemetry {
class Traces;
}

/* `user` is from postgres::storage_user(). */
postgres::EmbeddedServer::Options embedded_server_options(const config::Settings &settings, const std::string &user);

class Node {
public:
	/* Returns when requests are served. Throws std::exception saying what is in the
	 * way. `settings` outlives the node. */
	explicit Node(const config::Settings &settings);
	~Node(); /* stops */

	Node(const Node &) = delete;
	Node &operator=(const Node &) = delete;

	/* Lets running requests end, then shuts PostgreSQL down. */
	void stop();

	const Addresses &addresses() const { return addresses_; }

private:
	void start_alone();
	void start_as_peer();
	void import_as_single_node();
	void start_snapshots();
	void start_embedding();
	void start_following();
	void start_graph_watch();
	void start_apis();
	std::string start_postgres();
	void open_collections(const std::string &conninfo);
	void start_http();
	void listen_for_sql(const std::vector<api::rest::Route> &routes);
	void start_grpc();
	void stop_apis();
	api::http::Handler rest_handler(std::shared_ptr<const api::rest::Router> router) const;

	const config::Settings &settings_;
	const std::string user_; /* of PostgreSQL and etcd */
	postgres::StorageLock lock_;
	const std::unique_ptr<postgres::DiskGuard> disk_; /* with our own server only; outlives all that writes */
	const model::PeerId peer_id_;
	std::unique_ptr<telemetry::Traces> traces_; /* outlives all that records */
	std::unique_ptr<postgres::EmbeddedServer> postgres_;
	std::unique_ptr<postgres::Precedence> precedence_; /* of searches; with our own server only */
	std::shared_ptr<postgres::Pool> pool_;
	std::shared_ptr<collection::TableOfContent> toc_;
	std::shared_ptr<peer::Network> network_; /* these four are null on a single node */
	std::unique_ptr<consensus::EtcdStore> store_;
	std::shared_ptr<replication::Replication> replication_;
	std::shared_ptr<dispatch::Cluster> cluster_;
	std::shared_ptr<inference::Embedder> embedder_;
	std::shared_ptr<embedding::EmbeddedColumns> embedded_columns_; /* null on a peer */
	std::unique_ptr<source::Follower> follower_;                   /* null with an external server */
	std::unique_ptr<collection::GraphWatch> graph_watch_;
	std::shared_ptr<dispatch::Dispatcher> dispatcher_;
	std::shared_ptr<snapshot::Snapshots> snapshots_;
	std::shared_ptr<const auth::Authenticator> authenticator_;
	std::shared_ptr<audit::Log> audit_log_; /* null unless it is enabled */
	std::shared_ptr<telemetry::RequestStatistics> requests_;
	std::shared_ptr<scheduling::RequestMemory> request_memory_;
	std::unique_ptr<api::http::Server> http_;
	std::unique_ptr<api::grpc::Server> grpc_;
	Addresses addresses_;
};

} /* namespace vecext */
