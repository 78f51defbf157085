/*
 * cluster.cpp: see cluster.h.
 */
#include "config/cluster.h"

#include <algorithm>
#include <cctype>
#include <sstream>

#include "config/reader.h"
#include "model/peer_uri.h"

namespace vecext::config {

namespace {

constexpr uint64_t kLargestPeerId = (uint64_t{1} << 53) - 1; /* readers of JSON round larger ones */
constexpr uint64_t kLongestTickMs = 5000;                    /* an election takes 10 ticks, and etcd allows 50 s */
constexpr uint64_t kShortestReplicaTimeoutMs = 2000;         /* an election of etcd takes so long */
constexpr size_t kLongestZone = 63;

/* They tune Qdrant's own Raft. */
constexpr const char *kRaftKeys[] = {"cluster.consensus.compact_wal_entries",
									 "cluster.consensus.max_message_queue_size",
									 "cluster.consensus.message_timeout_ticks"};

struct GivenAddress {
	std::string source, text; /* the text is "" when none was given */
};

bool wants_cluster(Layers &layers, const Flags &flags)
{
	const bool has_flag = !flags.uri.empty() || !flags.bootstrap.empty();
	bool enabled = has_flag;
	Reader(layers).read("cluster.enabled", enabled);
	if (has_flag && !enabled)
		throw ConfigError(layers.find("cluster.enabled")->source + ": cluster.enabled is false, but " +
						  (flags.uri.empty() ? "--bootstrap" : "--uri") + " asks for a cluster; remove one of the two");
	return enabled;
}

void read_cluster_keys(const Reader &reader, ClusterSettings &out)
{
	reader.read("cluster.peer_id", out.peer_id, 1, kLargestPeerId);
	reader.read("cluster.p2p.port", out.p2p_port, 1);
	reader.read("cluster.p2p.enable_tls", out.enable_tls);
	reader.read("cluster.p2p.connection_pool_size", out.connection_pool_size, 1, 1000);
	reader.read_duration("cluster.consensus.tick_period_ms", out.tick_period, 1, kLongestTickMs);
	reader.read_duration("cluster.consensus.bootstrap_timeout_sec", out.bootstrap_timeout, 1);
	reader.read_duration("cluster.grpc_timeout_ms", out.grpc_timeout, 1);
	reader.read_duration("cluster.connection_timeout_ms", out.connection_timeout, 1);
	reader.read_duration("cluster.replica_timeout_ms", out.replica_timeout, kShortestReplicaTimeoutMs);
	reader.read_duration("cluster.compare_replicas_sec", out.compare_replicas);
	reader.read("cluster.etcd_bin", out.etcd_bin);
	std::optional<bool> enforces;
	reader.read("service.enforce_internal_auth", enforces);
	out.enforce_internal_auth = enforces.value_or(out.enforce_internal_auth);
}

void read_resharding(const Reader &reader, ClusterSettings &out)
{
	std::optional<bool> is_enabled, is_driven;
	reader.read("cluster.resharding_enabled", is_enabled);
	reader.read("cluster.drive_resharding", is_driven);
	out.drive_resharding = is_driven.value_or(false);
	out.resharding_enabled = out.drive_resharding || is_enabled.value_or(false);
}

/* The names are those that a label of Kubernetes may have. A stray space would silently make another zone. */
void read_zone(Layers &layers, ClusterSettings &out)
{
	Reader(layers).read("cluster.zone", out.zone);
	const auto is_plain = [](unsigned char c) { return std::isalnum(c) || c == '-' || c == '_' || c == '.'; };
	if (out.zone.size() > kLongestZone || !std::ranges::all_of(out.zone, is_plain))
		Reader::refuse("cluster.zone", *layers.find("cluster.zone"), "at most 63 letters, digits, `-`, `_` and `.`");
}

void read_upkeep(const Reader &reader, ClusterSettings &out)
{
	std::optional<uint32_t> seconds;
	std::optional<bool> balances;
	reader.read("cluster.auto_heal_after_sec", seconds);
	reader.read("cluster.auto_rebalance", balances);
	out.auto_heal_after = std::chrono::seconds(seconds.value_or(0));
	out.auto_rebalance = balances.value_or(false);
	if (out.auto_heal_after.count() > 0 && out.auto_heal_after < out.replica_timeout)
		throw ConfigError("cluster.auto_heal_after_sec is " + std::to_string(out.auto_heal_after.count()) +
						  ", which is shorter than cluster.replica_timeout_ms of " +
						  std::to_string(out.replica_timeout.count()) + "; choose a time that outlasts a restart");
}

/* Null lifts the limit. */
void read_transfers_limit(const Reader &reader, const char *key, uint32_t &out)
{
	std::optional<uint32_t> limit = out;
	reader.read(key, limit);
	out = limit.value_or(UINT32_MAX);
}

void read_replica_keys(const Reader &reader, ClusterSettings &out)
{
	constexpr std::string_view node_types[] = {"Normal", "Listener"};
	out.is_listener = reader.word_place("storage.node_type", node_types).value_or(0) == 1;
	/* The last method is only for resharding. */
	constexpr auto methods = std::span(model::kTransferMethodNames)
								 .first(static_cast<size_t>(model::TransferMethod::kReshardingStreamRecords));
	if (const auto place = reader.word_place("storage.shard_transfer_method", methods))
		out.transfer_method = static_cast<model::TransferMethod>(*place);
	read_transfers_limit(reader, "storage.performance.incoming_shard_transfers_limit", out.incoming_transfers_limit);
	read_transfers_limit(reader, "storage.performance.outgoing_shard_transfers_limit", out.outgoing_transfers_limit);
}

void warn_of_other_cluster_keys(Layers &layers, std::vector<std::string> &warnings)
{
	for (const char *key : kRaftKeys)
		layers.find(key);
	for (const auto &[key, value] : layers.values())
		if (key.starts_with("cluster.") && !value.seen && !value.is_unset())
			warnings.push_back(value.source + ": unknown setting " + key + " is ignored");
}

void refuse_shared_port(uint16_t port, const ServiceSettings &service)
{
	const std::pair<const char *, std::optional<uint16_t>> others[] = {{"service.http_port", service.http_port},
																	   {"service.grpc_port", service.grpc_port},
																	   {"service.metrics_port", service.metrics_port}};
	for (const auto &[key, other] : others)
		if (other == port)
			throw ConfigError(std::string("cluster.p2p.port and ") + key + " are both " + std::to_string(port));
}

std::string normal_uri(const GivenAddress &given, const ClusterSettings &cluster)
{
	if (given.text.empty())
		return "";
	try {
		model::PeerUri uri = model::parse_peer_uri(given.text, cluster.p2p_port);
		if (uri.is_https && !cluster.enable_tls)
			throw std::invalid_argument("https needs cluster.p2p.enable_tls");
		uri.is_https = cluster.enable_tls;
		return uri.text();
	} catch (const std::invalid_argument &problem) {
		const bool may_have_password = given.text.find('@') != std::string::npos;
		throw ConfigError(given.source + ": " + (may_have_password ? "the value" : '"' + given.text + '"') +
						  " is not the address of a peer: " + problem.what());
	}
}

void read_peers(Layers &layers, ClusterSettings &out)
{
	std::string list;
	Reader(layers).read("cluster.peers", list);
	std::ranges::replace(list, ',', ' ');
	std::istringstream addresses(list);
	for (std::string address; addresses >> address;)
		out.peers.push_back(normal_uri({"cluster.peers", address}, out));
}

} /* namespace */

void read_cluster(Layers &layers, const Flags &flags, const char *const *environment, Loaded &loaded)
{
	const auto variable = [environment](const char *name) {
		return GivenAddress{name, variable_of(environment, name).value_or("")};
	};
	const GivenAddress uri = flags.uri.empty() ? variable("QDRANT_URI") : GivenAddress{"--uri", flags.uri};
	const GivenAddress bootstrap =
		flags.bootstrap.empty() ? variable("QDRANT_BOOTSTRAP") : GivenAddress{"--bootstrap", flags.bootstrap};
	ClusterSettings &cluster = loaded.settings.cluster;
	cluster.enabled = wants_cluster(layers, flags);
	read_replica_keys(Reader(layers), cluster);
	cluster.reinit = flags.reinit;
	if (!cluster.enabled) {
		if (flags.reinit)
			throw ConfigError("--reinit is for a peer of a cluster; add --uri, or set cluster.enabled");
		if (std::exchange(cluster.is_listener, false))
			loaded.warnings.emplace_back("storage.node_type is ignored without cluster.enabled: this is a single node");
		for (const GivenAddress &given : {uri, bootstrap})
			if (!given.text.empty())
				loaded.warnings.push_back(given.source + " is ignored without cluster.enabled: this is a single node");
		return;
	}
	read_cluster_keys(Reader(layers), cluster);
	read_peers(layers, cluster);
	read_resharding(Reader(layers), cluster);
	read_zone(layers, cluster);
	read_upkeep(Reader(layers), cluster);
	warn_of_other_cluster_keys(layers, loaded.warnings);
	refuse_shared_port(cluster.p2p_port, loaded.settings.service);
	cluster.uri = normal_uri(uri, cluster);
	cluster.bootstrap = normal_uri(bootstrap, cluster);
	/* Only a warning, since a port may be forwarded. */
	if (!cluster.uri.empty() && !cluster.uri.ends_with(':' + std::to_string(cluster.p2p_port) + '/'))
		loaded.warnings.push_back(uri.source + ": other peers will call " + cluster.uri +
								  ", but this peer listens on cluster.p2p.port " + std::to_string(cluster.p2p_port));
}

} /* namespace vecext::config */
