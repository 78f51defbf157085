// types.ts: the answers about collections and points that several screens read.
import type { Exact, Json, JsonObject } from "./json";

export type PointId = number | Exact | string;
export type ShardKey = number | Exact | string;
export type Point = {
	id: PointId;
	payload?: JsonObject | null;
	vector?: Json;
	score?: number | Exact;
	shard_key?: ShardKey;
};

export type Distance = "Cosine" | "Dot" | "Euclid" | "Manhattan";
export type VectorParams = {
	size: number;
	distance: Distance;
	datatype?: string;
	multivector_config?: JsonObject;
	hnsw_config?: { ef_construct?: number };
};
export type PayloadIndex = { data_type: string; params?: JsonObject; points: number };

export type CollectionInfo = {
	status: "green" | "yellow" | "grey" | "red";
	optimizer_status: "ok" | { error: string };
	points_count: number;
	attached_table?: string;
	attached_texts?: string[];
	payload_schema: Record<string, PayloadIndex>;
	config: {
		params: {
			vectors?: VectorParams | Record<string, VectorParams>;
			sparse_vectors?: Record<string, { modifier?: string }>;
			shard_number: number;
			replication_factor: number;
			sharding_method?: string;
		};
		hnsw_config: { ef_construct: number; m: number; payload_m?: number };
		optimizer_config: { indexing_threshold: number | null };
		strict_mode_config?: {
			enabled?: boolean;
			max_query_limit?: number;
			max_timeout?: number;
			search_allow_exact?: boolean;
			search_max_hnsw_ef?: number;
		};
	};
};

export type Alias = { alias_name: string; collection_name: string };

/** What an index has measured itself. All but the curve is about a search for ten points without parameters. */
export type IndexRecall = {
	target_recall: number | null;
	hnsw_ef: number | null;
	expected_recall: number;
	measured_at: string;
	stale: boolean;
	curve: { limit: number; hnsw_ef: number; recall: number }[];
};
export type IndexHealth = {
	kind: "dense" | "multivector" | "sparse" | "payload" | "bm25";
	name: string;
	state: "ready" | "queued" | "building" | "failed" | "missing" | "invalid" | "none";
	error: string | null;
	progress: { phase: string; done: number; total: number } | null;
	is_searched?: boolean;
	method: string | null;
	definition: string | null;
	bytes: number | null;
	scans: number | null;
	pending_rows: number | null;
	stats: JsonObject | null;
	recall: IndexRecall | null;
};
export type ReplicaHealth = {
	shard_id: number;
	peer_id: number;
	state: string;
	error: string | null;
	points: number | null;
	table_bytes: number | null;
	indexes: IndexHealth[];
};

export type ClusterStatus =
	| { status: "disabled" }
	| {
			status: "enabled";
			peer_id: number;
			peers: Record<string, { uri: string }>;
			raft_info: { leader: number | null; term: number; pending_operations: number };
			message_send_failures: Record<string, { latest_error: string }>;
	  };
