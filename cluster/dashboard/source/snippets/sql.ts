// sql.ts: a search as a statement on the collection's view, with the same points and scores.
import { vectorsOf } from "../data/collection";
import { isObject, type Json } from "../data/json";
import type { CollectionInfo, VectorParams } from "../data/types";
import { listOf } from "../filter/conditions";
import { efOf, raisesEf, type SearchRequest } from "./request";
import { conditionSql } from "./sql_filter";
import { columnOf, jsonLiteral, literal, viewOf } from "./sql_names";

type Ranking = { distance: string; score: string; condition: string };
/** `stored` is the vector of the example point, if the search has one. */
type Operands = { view: string; column: string; stored?: string };

const MOST_DIMENSIONS = 16_000;

function denseRanking(
	{ target, example }: SearchRequest,
	{ distance, datatype = "float32" }: VectorParams,
	{ column, stored }: Operands,
): Ranking {
	const isBytes = datatype === "uint8",
		isUnit = distance === "Cosine" && !isBytes;
	const rowOf = (row: Json | undefined) =>
		listOf(row).map((value) => (isBytes ? Math.min(255, Math.max(0, Math.trunc(Number(value)))) : Number(value)));
	const unit = (row: number[]) => {
		const length = Math.hypot(...row) || 1;
		return row.map((value) => value / length);
	};
	const given = listOf("vector" in example ? example.vector : null);
	const rows = (Array.isArray(given[0]) ? given : [given]).map(rowOf);
	const type = ["float16", "uint8", "turbo4"].includes(datatype) ? "halfvec" : "vector";
	// Such a column may have either type, and a literal without a cast takes it.
	const single = jsonLiteral(rows[0]) + (datatype === "turbo4" && !isUnit ? "" : `::${type}`);
	const query =
		stored ??
		(target.kind === "multi"
			? `${jsonLiteral(isUnit ? rows.map(unit) : rows)}::multivec`
			: isUnit
				? `l2_normalize(${single})`
				: single);
	const operator = { Cosine: isUnit ? "<#>" : "<=>", Dot: "<#>", Euclid: "<->", Manhattan: "<+>" }[distance];
	const measure = `${column} ${operator} ${query}`,
		best = target.kind === "multi" ? `multivec_rows(${query})` : "1";
	const score = operator === "<#>" ? `-(${measure})` : operator === "<=>" ? `${best} - (${measure})` : measure;
	return { distance: measure, score, condition: `${column} IS NOT NULL` };
}

/** The text form counts indices from 1. */
function sparseLiteral(vector: Json): string {
	const { indices, values } = isObject(vector) ? vector : { indices: null, values: null },
		weights = listOf(values);
	return `'{${listOf(indices)
		.map((index, place) => `${Number(index) + 1}:${Number(weights[place])}`)
		.join(",")}}/4294967296'::sparsevec`;
}

function sparseRanking({ example }: SearchRequest, hasIdf: boolean, { view, column, stored }: Operands): Ranking {
	const query =
		"vector" in example
			? sparseLiteral(example.vector)
			: "text" in example
				? `bm25_query(${literal(example.text)})`
				: stored;
	const distance = `${column} <#> ${hasIdf ? `(SELECT sparsevec_corpus_idf(${column}, ${query}) FROM ${view})` : query}`;
	return { distance, score: `-(${distance})`, condition: `${column} && ${query}` };
}

function textRanking({ target, example }: SearchRequest, info: CollectionInfo, { view }: Operands): Ranking {
	const { nested, scoring: _, ...tokens } = info.payload_schema[target.name]?.params ?? {};
	const texts = nested
		? `payload_texts(payload, ${literal(target.name)}, ${literal(String(nested))})`
		: `payload_text(payload, ${literal(target.name)})`;
	const query = `plain_textquery(${literal("text" in example ? example.text : "")}, ${jsonLiteral(tokens)})`;
	const distance = `${texts} <#> (SELECT textquery_corpus(${texts}, ${query}) FROM ${view})`;
	return { distance, score: `-(${distance})`, condition: `${texts} @@ ${query}` };
}

/** Why there is no such statement, if there is none. */
export function sqlObstacle({ target, example, shard_key }: SearchRequest): string | undefined {
	if ("text" in example && example.model)
		return "SQL cannot call the model. Search by a point or a vector to get a statement.";
	if ("text" in example && example.websearch)
		return 'Phrases, prefixes and typos need the index of each shard. Match "Plain words" to get a statement.';
	if (shard_key !== undefined)
		return "The view of a collection has no shard keys. Choose all shard keys to get a statement.";
	return "params" in target && target.params.size > MOST_DIMENSIONS
		? "Vectors of more than 16,000 dimensions are stored in pieces, which no single operator compares."
		: undefined;
}

export function sql(collection: string, info: CollectionInfo, request: SearchRequest): string {
	const { target, example, filter, limit, exact } = request,
		names = vectorsOf(info).map(({ name }) => name);
	const view = viewOf(collection),
		column = columnOf(target.name, names),
		id = "id" in example ? literal(String(example.id)) : undefined;
	const operands = { view, column, stored: id && `(SELECT ${column} FROM ${view} WHERE id = ${id} LIMIT 1)` };
	const ranking =
		target.kind === "text"
			? textRanking(request, info, operands)
			: target.kind === "sparse"
				? sparseRanking(request, target.hasIdf, operands)
				: denseRanking(request, target.params, operands);
	const columns = {
		schema: info.payload_schema,
		columnOf: (vector: string) => (names.includes(vector) ? columnOf(vector, names) : "NULL"),
	};
	const conditions = [ranking.condition, id && `id <> ${id}`, filter && conditionSql(filter, columns)].filter(Boolean);
	const ef = efOf(request, info);
	// Ties are ordered by id in the direction of the scores. An approximate index has no such order.
	const ties = ef ? "" : ranking.score === ranking.distance ? ", id" : ", id DESC";
	return [
		exact && "-- coalesce() keeps the planner from using the approximate index.",
		ef && (target.kind === "multi" ? `SET inverted.candidates = ${10 * ef};` : `SET hnsw.ef_search = ${ef};`),
		raisesEf(request, info) && "SET hnsw.raise_ef_search = on;",
		`SELECT id, ${ranking.score} AS score, payload`,
		`FROM ${view}`,
		`WHERE ${conditions.join("\n  AND ")}`,
		`ORDER BY ${exact ? `coalesce(${ranking.distance}, 0)` : ranking.distance}${ties}`,
		`LIMIT ${limit};`,
	]
		.filter(Boolean)
		.join("\n");
}
