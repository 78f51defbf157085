// sql_filter.ts: a filter as a condition of SQL. payload_match() takes all of it but the tests of ids and vectors.
import { isObject, type Json, type JsonObject } from "../data/json";
import type { PayloadIndex } from "../data/types";
import { listOf } from "../filter/conditions";
import { jsonLiteral, literal } from "./sql_names";

export type Columns = { schema: Record<string, PayloadIndex>; columnOf: (vector: string) => string };

const CLAUSES = ["must", "should", "must_not", "min_should"];
const isFilter = (node: JsonObject) => CLAUSES.some((clause) => clause in node);

function leavesOf(node: Json | undefined): JsonObject[] {
	if (!isObject(node)) return [];
	if (!isFilter(node)) return [node];
	const optional = isObject(node.min_should) ? node.min_should.conditions : null;
	return [node.must, node.should, node.must_not, optional].flatMap(listOf).flatMap(leavesOf);
}

/** An index's type changes what some conditions mean, so the call names the types of the fields that it tests. */
function payloadMatch(filter: JsonObject, { schema }: Columns): string {
	const leaves = leavesOf(filter),
		keys = leaves.map((leaf) => [leaf.is_empty, leaf.is_null].find(isObject)?.key ?? leaf.key);
	const isTested = (path: string) => keys.includes(path) || leaves.some((leaf) => leaf.nested);
	const types = Object.entries(schema)
		.filter(([path]) => isTested(path))
		.map(([path, index]) => [path, index.params ? { ...index.params, scoring: undefined } : index.data_type]);
	return `payload_match(payload, ${jsonLiteral(filter)}${types.length > 0 ? `, ${jsonLiteral(Object.fromEntries(types))}` : ""})`;
}

export function conditionSql(node: Json | undefined, columns: Columns): string {
	if (!isObject(node)) return "true";
	if (leavesOf(node).every((leaf) => !("has_id" in leaf || "has_vector" in leaf || "slice" in leaf)))
		return payloadMatch(isFilter(node) ? node : { must: [node] }, columns);
	if (Array.isArray(node.has_id))
		return node.has_id.length > 0 ? `id IN (${node.has_id.map((id) => literal(String(id))).join(", ")})` : "false";
	if (typeof node.has_vector === "string") return `${columns.columnOf(node.has_vector)} IS NOT NULL`;
	if (isObject(node.slice)) return `point_slice(id, ${Number(node.slice.total)}) = ${Number(node.slice.index)}`;
	const each = (clause: Json | undefined) => listOf(clause).map((condition) => conditionSql(condition, columns));
	const parts = [...each(node.must), ...each(node.must_not).map((part) => `NOT (${part})`)];
	if (listOf(node.should).length > 0) parts.push(`(${each(node.should).join(" OR ")})`);
	if (isObject(node.min_should))
		parts.push(
			`${[0, ...each(node.min_should.conditions).map((part) => `(${part})::int`)].join(" + ")} >= ${Number(node.min_should.min_count)}`,
		);
	return `(${parts.join(" AND ") || "true"})`;
}
