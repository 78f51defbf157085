// scope.ts: the filter and the shard key in the address, which Points, Search and Map share.
import { address, change, linkWith } from "../address";
import { isObject, type Json, type JsonObject, parse, stringify } from "../data/json";
import type { Point } from "../data/types";
import { type Clause, withCondition } from "./conditions";

/** A mangled link gives its text. The server then says what is wrong, instead of showing unfiltered points. */
export function parameter(text: string | undefined): Json | undefined {
	try {
		return text ? parse(text) : undefined;
	} catch {
		return text;
	}
}

/** Members of a request's body. */
export function scope() {
	const { filter, shard } = address.value.parameters;
	return { filter: parameter(filter), shard_key: parameter(shard) };
}

export function currentFilter(): JsonObject | undefined {
	const { filter } = scope();
	return isObject(filter) ? filter : undefined;
}

export function setFilter(filter: JsonObject = {}) {
	const clauses = Object.entries(filter).filter(
		([, clause]) => clause !== undefined && !(Array.isArray(clause) && clause.length === 0),
	);
	change({ filter: clauses.length > 0 ? stringify(Object.fromEntries(clauses)) : undefined });
}

export const addCondition = (clause: Clause, condition: Json) =>
	setFilter(withCondition(currentFilter(), clause, condition));

/** One id can exist under several shard keys. */
export const pointLink = ({ id, shard_key }: Point) =>
	linkWith({ point: String(id), of: shard_key === undefined ? undefined : stringify(shard_key) });
export const pointKey = ({ id, shard_key }: Point) => stringify([id, shard_key ?? null]);
