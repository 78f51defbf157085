// conditions.ts: builds and describes the conditions of Qdrant's filters.

import { isInteger, isNumber, isObject, type Json, type JsonObject, parse, preview, stringify } from "../data/json";
import { NESTING } from "../data/payload";

export type Clause = "must" | "must_not";

/** A clause takes one condition or a list. */
export const listOf = (clause: Json | undefined): Json[] =>
	Array.isArray(clause) ? clause : clause === undefined || clause === null ? [] : [clause];

export function withCondition(filter: JsonObject | undefined, clause: Clause, condition: Json): JsonObject {
	const others = listOf(filter?.[clause]).filter((other) => stringify(other) !== stringify(condition));
	return { ...filter, [clause]: [...others, condition] };
}

const pathOfName = (key: string) =>
	/^[\p{L}\p{N}_-]+$/u.test(key) ? key : /["\\]/.test(key) || !key ? undefined : `"${key}"`;

/** A key of a payload as a path. A key with a double quote or a backslash has none. */
export function pathOfKey(key: string) {
	const parts = key.split(NESTING).map(pathOfName);
	return parts.every(Boolean) ? parts.join(".") : undefined;
}

/** The condition that finds this value, if there is a short one. `type` is that of the field's index. */
export function equals(key: string, value: Json | undefined, type?: string): JsonObject | undefined {
	if (value === null) return { is_null: { key } };
	if (typeof value === "boolean" || (typeof value === "string" && value.length <= 256))
		return { key, match: { value } };
	if (!isNumber(value)) return undefined;
	const canMatch = isInteger(value) && type !== "float" && BigInt(String(value)) < 2n ** 63n;
	return canMatch ? { key, match: { value } } : { key, range: { gte: value, lte: value } };
}

export const TESTS = [
	"is",
	"is not",
	"has the words",
	"is at least",
	"is at most",
	"is empty",
	"is not empty",
] as const;
export type Test = (typeof TESTS)[number];

/** Typed text is a number or a boolean if it looks like one, unless the field holds strings. Quotes force a string. */
function typedValue(text: string, type?: string): Json {
	if (type === "keyword" || type === "uuid" || type === "text") return text;
	try {
		const value = parse(text);
		return Array.isArray(value) || isObject(value) ? text : value;
	} catch {
		return text;
	}
}

export function conditionOf(key: string, test: Test, text: string, type?: string): [Clause, JsonObject] {
	const value = typedValue(text, type),
		clause = test.startsWith("is not") ? "must_not" : "must";
	if (test.endsWith("empty")) return [clause, { is_empty: { key } }];
	if (test === "has the words") return [clause, { key, match: { text } }];
	if (test.startsWith("is at")) return [clause, { key, range: { [test === "is at least" ? "gte" : "lte"]: value } }];
	return [clause, equals(key, value, type) ?? { key, match: { value } }];
}

const SIGNS: Record<string, string> = {
	value: "=",
	any: "in",
	except: "not in",
	text: "has",
	gt: ">",
	gte: "≥",
	lt: "<",
	lte: "≤",
};

export function describe(condition: Json): string {
	if (!isObject(condition)) return preview(condition, 60);
	if (isObject(condition.is_empty)) return `${condition.is_empty.key} is empty`;
	if (isObject(condition.is_null)) return `${condition.is_null.key} is null`;
	const test = condition.match ?? condition.range;
	if (!isObject(test) || Object.keys(condition).length !== 2) return preview(condition, 60);
	if (test.gte !== undefined && String(test.gte) === String(test.lte)) return `${condition.key} = ${test.gte}`;
	return `${condition.key} ${Object.entries(test)
		.map(([name, value]) => `${SIGNS[name] ?? name} ${preview(value, 40)}`)
		.join(", ")}`;
}
