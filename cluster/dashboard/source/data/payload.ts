// payload.ts: a payload's values by their keys, including those of nested objects.
import { isObject, type Json, type JsonObject, preview } from "./json";

/** Joins the parts of a nested key. A dot can be part of a name. */
export const NESTING = "\0";
const DEEPEST = 3,
	WIDEST = 50;
const NAMING = /^(title|name)$/i,
	TEXTUAL = /^(text|content|page_content|document|body)$/i;

export const labelOf = (key: string) => key.replaceAll(NESTING, ".");
export const isMainKey = (key: string) => NAMING.test(key) || TEXTUAL.test(key);

/** An empty, deep or wide object stays one value. */
export function leavesOf(payload?: JsonObject | null, depth = 1): [string, Json | undefined][] {
	return Object.entries(payload ?? {}).flatMap(([key, value]): [string, Json | undefined][] => {
		const inner = isObject(value) && depth < DEEPEST ? leavesOf(value, depth + 1) : [];
		if (inner.length === 0 || inner.length > WIDEST) return [[key, value]];
		return inner.map(([part, leaf]) => [key + NESTING + part, leaf]);
	});
}

export const valueAt = (payload: JsonObject | null | undefined, key: string) =>
	key.split(NESTING).reduce<Json | undefined>((value, part) => (isObject(value) ? value[part] : undefined), payload);

/** A text that names the point, and the rest of its payload. */
export function gist(payload?: JsonObject | null): [string, string] {
	const leaves = leavesOf(payload),
		texts = leaves.filter(([, value]) => typeof value === "string");
	const main =
		texts.find(([key]) => NAMING.test(key)) ??
		texts.find(([key]) => TEXTUAL.test(key)) ??
		texts.sort((a, b) => String(b[1]).length - String(a[1]).length)[0];
	const rest = leaves.filter((leaf) => leaf !== main).slice(0, 6);
	return [
		preview(main?.[1], 300),
		rest.map(([key, value]) => `${key.split(NESTING).at(-1)}: ${preview(value, 100)}`).join(" · "),
	];
}
