// json.ts: JSON that keeps every digit. Ids go up to 2^64, and 5.0 differs from 5 in a filter.

/** A number that JavaScript would write differently. */
export class Exact {
	constructor(readonly text: string) {}
	toString() {
		return this.text;
	}
	valueOf() {
		return Number(this.text);
	}
}

export type Json = null | boolean | number | string | Exact | Json[] | JsonObject;
export type JsonObject = { [key: string]: Json | undefined };

export const isNumber = (value: unknown): value is number | Exact =>
	typeof value === "number" || value instanceof Exact;
export const isInteger = (value: unknown) => isNumber(value) && /^-?\d+$/.test(String(value));
export const isObject = (value: unknown): value is JsonObject =>
	typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Exact);

const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const WORDS = [
	["true", true],
	["false", false],
	["null", null],
] as const;

/** With "figures", only large integers become Exact. That suits answers without payloads. */
export function parse(text: string, keep: "all" | "figures" = "all"): Json {
	let at = 0;
	const fail = (wanted: string): never => {
		const lines = text.slice(0, at).split("\n");
		throw new Error(
			`Invalid JSON in line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: expected ${wanted}.`,
		);
	};
	const peek = () => {
		while (text[at] === " " || text[at] === "\n" || text[at] === "\t" || text[at] === "\r") at++;
		return text[at];
	};
	const take = (mark: string) => peek() === mark && ++at > 0;
	const string = (): string => {
		if (peek() !== '"') fail("a name in double quotes");
		const start = at++;
		while (at < text.length && text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
		try {
			return JSON.parse(text.slice(start, ++at));
		} catch {
			at = start;
			return fail("a string that ends on its line and has valid escapes");
		}
	};
	const items = (end: string, read: () => void) => {
		if (take(end)) return;
		do read();
		while (take(","));
		if (!take(end)) fail(`a comma or ${end}`);
	};
	const scalar = (): Json => {
		NUMBER.lastIndex = at;
		const digits = NUMBER.exec(text)?.[0];
		if (digits) {
			at += digits.length;
			const number = Number(digits);
			const isKept = keep === "all" ? String(number) === digits : Math.abs(number) <= Number.MAX_SAFE_INTEGER;
			return isKept ? number : new Exact(digits);
		}
		const [word, meaning] = WORDS.find(([word]) => text.startsWith(word, at)) ?? fail("a value");
		at += word.length;
		return meaning;
	};
	const value = (): Json => {
		if (peek() === '"') return string();
		if (take("[")) {
			const list: Json[] = [];
			items("]", () => list.push(value()));
			return list;
		}
		if (!take("{")) return scalar();
		const object: JsonObject = Object.create(null); // "__proto__" is a key like any other
		items("}", () => {
			const key = string();
			if (!take(":")) fail("a colon");
			object[key] = value();
		});
		return object;
	};
	const result = value();
	if (peek() !== undefined) fail("the end");
	return result;
}

export function parseObject(text: string, what: string): JsonObject {
	const value = parse(text);
	if (!isObject(value)) throw new Error(`${what} must be a JSON object, such as {"key": "value"}.`);
	return value;
}

type Scalar = (value: unknown) => string;
const jsonScalar: Scalar = (value) => (value instanceof Exact ? value.text : JSON.stringify(value));
const members = (object: JsonObject) => Object.entries(object).filter(([, value]) => value !== undefined);

/** On one line. */
export function stringify(value: unknown, scalar = jsonScalar): string {
	if (Array.isArray(value)) return `[${value.map((item) => stringify(item, scalar)).join(", ")}]`;
	if (!isObject(value)) return scalar(value);
	return `{${members(value)
		.map(([key, item]) => `${JSON.stringify(key)}: ${stringify(item, scalar)}`)
		.join(", ")}}`;
}

/** Indented. Short inner values and lists of numbers stay on one line. */
export function pretty(value: unknown, indent = ""): string {
	const line = stringify(value),
		inner = `${indent}  `;
	if (line.length <= (indent ? 60 : 2)) return line;
	if (Array.isArray(value))
		return value.every(isNumber)
			? line
			: `[\n${value.map((item) => inner + pretty(item, inner)).join(",\n")}\n${indent}]`;
	if (!isObject(value)) return line;
	const lines = members(value).map(([key, item]) => `${inner}${JSON.stringify(key)}: ${pretty(item, inner)}`);
	return `{\n${lines.join(",\n")}\n${indent}}`;
}

/** The beginning of a value as text. Its cost does not depend on the value's size. */
export function preview(value: Json | undefined, room = 160): string {
	let text = "";
	const write = (item: Json | undefined) => {
		if (!Array.isArray(item) && !isObject(item)) {
			text += jsonScalar(typeof item === "string" ? item.slice(0, room) : item);
			return;
		}
		const isList = Array.isArray(item);
		text += isList ? "[" : "{";
		for (const [place, [key, part]] of Object.entries(isList ? item.slice(0, room) : item).entries()) {
			if (text.length > room) return;
			text += (place ? ", " : "") + (isList ? "" : `${key}: `);
			write(part);
		}
		text += isList ? "]" : "}";
	};
	if (typeof value === "string") text = value;
	else if (value !== undefined) write(value);
	return text.length > room ? `${text.slice(0, room)}…` : text;
}
