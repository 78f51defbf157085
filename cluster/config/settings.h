/*
 * settings.h: how this node is set up, defaults filled in.
 *
 * The keys, their layers and their meaning stand in docs/reference/configuration.md; load.h fills
 * the struct. After start it does not change, except that log levels may be set
 * through the API (logging/log.h).
 */
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "config/version.h"
#include "model/collection_config.h"
#include "model/placement.h"
#include "model/quota.h"
#include "tracing/context.h"

namespace vecext::config {

enum class LogFormat : uint8_t { kText, kJson };

struct LoggerSettings {
	struct OnDisk {
		bool enabled = false;
		std::string log_file;
		std::string log_level; /* "": as on stdout */
		LogFormat format = LogFormat::kText;
	};

	std::string log_level = "INFO"; /* also directives: "INFO,postgres=warn" */
	LogFormat format = LogFormat::kText;
	std::optional<bool> color; /* unset: when stdout is a terminal */
	OnDisk on_disk;
};

/* Limits on the use of the CPU. 0 means none. */
struct CpuSettings {
	uint32_t cores = 0;                 /* QDRANT_NUM_CPUS */
	uint32_t searches = 0, updates = 0; /* at a time */
	int32_t build_threads = 0;          /* below 0: so many fewer than the cores */
};

struct StorageSettings {
	std::string storage_path = "./storage";
	std::optional<std::string> recovery_mode;
	std::optional<uint64_t> max_collections;
	uint64_t search_timeout_sec = 60;
	model::Memory most_memory = model::Memory::kPinned; /* that an index gets, by low_memory_mode */
	model::CollectionDefaults collection;
	model::OptimizersOverwrite optimizers_overwrite;
	CpuSettings cpu;
	model::QuotaConfig quotas; /* until PUT /quotas sets others */
};

/* Where temporary keys for S3 come from. */
struct S3Role {
	enum Kind : uint8_t { kNone, kWebIdentity, kContainer, kInstance };

	Kind kind = kNone;
	std::string url{};
	std::string token_file{}, token{}; /* the file goes first */
	std::string arn{}, session_name{}; /* of kWebIdentity */
};

struct S3Settings {
	std::string bucket, region;
	std::string access_key, secret_key, session_token;
	std::string endpoint_url; /* by default Amazon's for the region */
	S3Role role;              /* kNone if a key is set */
};

/* Periods begin at `offset` plus multiples of `interval`, counted from midnight UTC of 1970-01-01. */
struct BackupSettings {
	std::chrono::seconds interval{0}, offset{0}; /* no interval: no schedule */
	uint32_t keep = 7;
};

struct SnapshotSettings {
	std::string path = "./snapshots";
	std::string temp_path;
	std::string storage = "local"; /* or "s3"; another word fails each use, not the start */
	S3Settings s3;
	bool enable_url_recovery = true;
	bool imports_qdrant_files = true; /* those in the storage folder */
	BackupSettings backups;
};

/* What the command line asks to restore before the ports open. */
struct StartupSnapshots {
	struct OfCollection {
		std::string path, name;
	};

	std::vector<OfCollection> collections;
	std::string storage; /* a path; "" for none */
	bool force = false;

	bool is_empty() const { return collections.empty() && storage.empty(); }
};

struct ServiceSettings {
	uint64_t max_request_size_mb = 32;
	uint64_t max_grpc_message_size_mb = 128;
	uint64_t max_workers = 0; /* 0: by the number of cores */
	uint64_t max_slow_requests = 512;
	std::string host = "0.0.0.0";
	uint16_t http_port = 6333;
	std::optional<uint16_t> grpc_port = 6334, metrics_port;
	bool enable_cors = true, enable_tls = false, verify_https_client_certificate = false;
	std::string api_key, alt_api_key, read_only_api_key; /* "" when unset */
	bool jwt_rbac = false, hide_jwt_dashboard = false;
	bool hardware_reporting = false;
	bool enable_static_content = true;
	std::string static_content_dir; /* "": the built-in dashboard */
	std::string metrics_prefix;
	std::string reported_version = kApiVersion;
	double slow_query_secs = 1.2; /* a filtered search that takes longer is looked into for /issues */
	std::chrono::seconds keep_alive_timeout{5}, client_request_timeout{5}, client_disconnect_timeout{5};
};

/* A model behind an OpenAI-compatible endpoint. */
struct InferenceModel {
	std::string name, remote_name; /* for clients, and for the service */
	std::string url, api_key;      /* secret */
	std::string query_prefix, document_prefix;
	std::optional<uint32_t> dimensions;
	uint32_t batch_size = 0;
};

struct InferenceSettings {
	std::string address, token; /* of a service with Qdrant's protocol; secret; "" when unset */
	std::vector<InferenceModel> models;
	std::chrono::seconds timeout{30}; /* of one attempt */
	uint32_t retries = 3, batch_size = 32;
};

struct AuditSettings {
	bool enabled = false;
	std::string dir;
	bool is_hourly = false; /* else there is a file for each day */
	uint32_t max_log_files = 7;
	bool trust_forwarded_headers = false, log_api = true;
};

struct TlsSettings {
	std::string cert = "./tls/cert.pem", key = "./tls/key.pem", ca_cert = "./tls/cacert.pem";
	std::chrono::seconds cert_ttl{3600}; /* 0: read once */
};

struct PostgresSettings {
	std::string url;                      /* "": an embedded server */
	std::string api_url;                  /* for attached tables; "": the same server, as qdrant_api */
	std::string embedder_url;             /* for embedded columns; "": the same server, as qdrant_embedder */
	uint32_t pool_size = 0;               /* 0: by the number of cores */
	bool keep_to_cores = true;            /* searches and updates, with the embedded server */
	bool cluster_sql = true;              /* SQL reaches this node through vecext_fdw */
	std::string bin_dir;                  /* "": looked for */
	std::string user;                     /* of the embedded server when we are root; "": postgres, else nobody */
	uint64_t shared_buffers_mb = 0;       /* 0: by the data and the memory */
	uint64_t maintenance_work_mem_mb = 0; /* 0: by the memory */
	std::chrono::milliseconds wait_for_server{5000}; /* of a request while the server restarts */
	std::map<std::string, std::string> settings;     /* further ones of the embedded server */

	std::string listen_host; /* "": the embedded server has no TCP port */
	uint16_t listen_port = 5432;
	std::string password; /* secret; never empty with a listen_host */
};

/* The PostgreSQL server whose published tables this node follows (source/README.md). */
struct SourceSettings {
	std::string url;           /* secret; "": there is none */
	std::string password_file; /* read at each connection, so that the password can change */
	std::string publication;
	std::chrono::seconds max_lag{300};
	std::chrono::milliseconds poll_interval{5000};
};

struct ClusterSettings {
	bool enabled = false;
	std::optional<uint64_t> peer_id; /* unset: the stored one, else a random one */
	std::string uri, bootstrap;      /* "http://host:6335/"; "" when unset */
	std::vector<std::string> peers;  /* in the same form; whom a founder asks first */
	bool reinit = false;
	uint16_t p2p_port = 6335;
	bool enable_tls = false;
	bool enforce_internal_auth = true; /* peers must show service.api_key, where one is set */
	uint32_t connection_pool_size = 2;
	std::chrono::milliseconds tick_period{100}, grpc_timeout{60000}, connection_timeout{2000};
	std::chrono::milliseconds replica_timeout{5000}; /* a silent peer delays an update so long at most */
	std::chrono::seconds bootstrap_timeout{15};
	std::chrono::seconds compare_replicas{86400}; /* the period; 0: only on request */
	std::string etcd_bin;                         /* "": looked for */
	bool resharding_enabled = false, drive_resharding = false;
	std::string zone;
	std::chrono::seconds auto_heal_after{0}; /* 0: never */
	bool auto_rebalance = false;
	/* Their keys are below `storage`. */
	bool is_listener = false;
	std::optional<model::TransferMethod> transfer_method;
	uint32_t incoming_transfers_limit = 1, outgoing_transfers_limit = 1; /* of repairs; UINT32_MAX for none */
};

/* From the keys below `tracing`, and from OpenTelemetry's variables (tracing.h). */
struct TracingSettings {
	std::string url;                  /* where batches are posted; "": nothing is exported */
	std::vector<std::string> headers; /* "name: value"; secret */
	std::string ca_cert, client_cert, client_key;
	std::map<std::string, std::string> resource;
	tracing::Sampler sampler{.ratio = 0.01, .follows_sampled = true};
	bool compresses = true, to_postgres = true;
	uint32_t timeout_ms = 10'000, delay_ms = 5000, batch_spans = 512, queue_spans = 8192;
};

struct Settings {
	LoggerSettings logger;
	StorageSettings storage;
	ServiceSettings service;
	AuditSettings audit;
	TlsSettings tls;
	InferenceSettings inference;
	PostgresSettings postgres;
	SourceSettings source;
	ClusterSettings cluster;
	SnapshotSettings snapshots;
	StartupSnapshots startup_snapshots;
	TracingSettings tracing;
	std::vector<std::string> files; /* that they were read from */
};

} /* namespace vecext::config */
