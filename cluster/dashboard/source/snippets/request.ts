// request.ts: a search as the form describes it, and as the body of points/query.
import { limitsOf, type Target } from "../data/collection";
import type { Json } from "../data/json";
import type { CollectionInfo, PointId } from "../data/types";

/** With it, a text index reads phrases, exclusions and prefixes. */
export type Websearch = { all_words: boolean; typos: boolean };
export type Example = { id: PointId } | { vector: Json } | { text: string; model?: string; websearch?: Websearch };
export type SearchRequest = {
	target: Target;
	example: Example;
	filter?: Json;
	shard_key?: Json;
	limit: number;
	ef?: number;
	exact: boolean;
};

/** The one model that the server runs itself. It turns a text into a sparse vector. */
export const TEXT_MODEL = "Qdrant/bm25";

function queryOf({ target, example }: SearchRequest): Json {
	if ("id" in example) return example.id;
	if ("vector" in example) return example.vector;
	if (example.websearch) return { text: { query: example.text, websearch: example.websearch } };
	return { text: example.text, model: target.kind === "text" ? undefined : (example.model ?? TEXT_MODEL) };
}

/** The least hnsw_ef that the server uses, or 0 if the search is exact. */
export function efOf({ target, exact, ef, limit }: SearchRequest, info: CollectionInfo): number {
	if (exact || !("params" in target)) return 0;
	const usual = Math.max(
		target.params.hnsw_config?.ef_construct ?? info.config.hnsw_config.ef_construct,
		target.kind === "multi" ? 100 : 0,
	);
	return Math.min(1000, Math.max(limit, ef ?? usual));
}

/** Whether the index may take more than that, to reach its default recall. */
export const raisesEf = ({ target, exact, ef }: SearchRequest, info: CollectionInfo) =>
	target.kind === "dense" && !exact && !ef && limitsOf(info).mayRaiseEf;

export function bodyOf(request: SearchRequest) {
	const { target, filter, shard_key, limit, ef, exact } = request;
	const params = exact ? { exact } : ef ? { hnsw_ef: ef } : undefined;
	return {
		query: queryOf(request),
		using: target.name || undefined,
		filter,
		shard_key,
		params,
		limit,
		with_payload: true,
	};
}
