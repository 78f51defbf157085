// collection.ts: what follows from a collection's configuration.
import { Exact, isObject, type JsonObject } from "./json";
import type { CollectionInfo, PointId, ReplicaHealth, ShardKey, VectorParams } from "./types";

/** `name` is how requests call it, which may be an alias of `realName`. */
export type Collection = {
	name: string;
	realName: string;
	path: string;
	info: CollectionInfo;
	shardKeys: ShardKey[];
	reload: () => void;
};

/** Something that a query's `using` can name. */
export type Target =
	| { kind: "dense" | "multi"; name: string; params: VectorParams }
	| { kind: "sparse"; name: string; hasIdf: boolean }
	| { kind: "text"; name: string };

export const pathOf = (name: string) => `/collections/${encodeURIComponent(name)}`;
export const vectorLabel = (name: string) => name || "default vector";

export function vectorsOf(info: CollectionInfo): Target[] {
	const { vectors = {}, sparse_vectors = {} } = info.config.params;
	const named = (typeof vectors.size === "number" ? { "": vectors } : vectors) as Record<string, VectorParams>;
	return [
		...Object.entries(named).map(
			([name, params]): Target => ({ kind: params.multivector_config ? "multi" : "dense", name, params }),
		),
		...Object.entries(sparse_vectors).map(
			([name, { modifier }]): Target => ({ kind: "sparse", name, hasIdf: modifier === "idf" }),
		),
	];
}

export function targetsOf(info: CollectionInfo): Target[] {
	const scored = Object.entries(info.payload_schema).filter(([, index]) => index.params?.scoring);
	const texts = info.attached_texts ?? scored.map(([name]) => name);
	return [...vectorsOf(info), ...texts.map((name): Target => ({ kind: "text", name }))];
}

export function shapeOf(target: Target): string {
	if (target.kind === "text") return "BM25";
	if (target.kind === "sparse") return target.hasIdf ? "sparse, IDF" : "sparse";
	return `${target.kind === "multi" ? "n × " : ""}${target.params.size} · ${target.params.distance}`;
}

/** Strict mode's limits, or none while it is off. */
export function limitsOf(info: CollectionInfo) {
	const strict = info.config.strict_mode_config?.enabled ? info.config.strict_mode_config : {};
	return {
		results: strict.max_query_limit ?? Infinity,
		seconds: strict.max_timeout ?? Infinity,
		ef: strict.search_max_hnsw_ef ?? 1000,
		mayRaiseEf: typeof strict.search_max_hnsw_ef !== "number",
		allowsExact: strict.search_allow_exact !== false,
	};
}

/** Each replica's index of a dense vector or a multivector. */
export const vectorIndexes = (replicas: ReplicaHealth[], vector: string) =>
	replicas.flatMap(({ shard_id, indexes }) =>
		indexes
			.filter(({ kind, name }) => name === vector && (kind === "dense" || kind === "multivector"))
			.map((index) => ({ ...index, shard_id })),
	);

/** Why no search of the vector uses an approximate index, if that is so. */
export function whyExact(info: CollectionInfo, replicas: ReplicaHealth[], vector: string) {
	if (info.attached_table) return undefined; // PostgreSQL's planner decides
	const indexes = vectorIndexes(replicas, vector);
	if (indexes.length === 0 || indexes.some((index) => index.is_searched)) return undefined;
	const target = vectorsOf(info).find(({ name }) => name === vector),
		{ m, payload_m } = { ...info.config.hnsw_config, ...(target && "params" in target && target.params.hnsw_config) },
		wantsGraph = Boolean(m || payload_m) && info.config.optimizer_config.indexing_threshold !== 0;
	return wantsGraph && indexes.every(({ state }) => state === "ready")
		? "The collection is too small for its index to be used, so searches are exact."
		: "The vector has no index in use, so searches are exact.";
}

/** The query string that bounds a scan. */
export const timeoutOf = (info: CollectionInfo, seconds = 30) =>
	`?timeout=${Math.min(seconds, limitsOf(info).seconds)}`;

export function parseId(text: string): PointId {
	const id = text.trim();
	if (/^\d+$/.test(id) && BigInt(id) < 2n ** 64n) return new Exact(String(BigInt(id)));
	if (/^[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}$/i.test(id)) return id;
	throw new Error("An id is a whole number from 0 to 2^64 − 1, or a UUID.");
}

/** A point's vectors by name. An unnamed one arrives as a bare list. */
export const namedVectors = (vector: unknown): JsonObject =>
	isObject(vector) ? vector : Array.isArray(vector) ? { "": vector } : {};
