// recall.ts: compares an approximate answer with the exact one.
import { stringify } from "../../data/json";
import type { Point } from "../../data/types";

const keyOf = ({ id, shard_key }: Point) => stringify([id, shard_key ?? null]);

/** `wrong` are approximate results that are not among the nearest. A tie with the last exact result is as good as that. */
export function compare(approximate: Point[], exact: Point[]) {
	const nearest = new Set(exact.map(keyOf)),
		found = new Set(approximate.map(keyOf)),
		last = Number(exact.at(-1)?.score);
	const wrong = approximate.filter((point) => !nearest.has(keyOf(point)) && Number(point.score) !== last);
	const hits = Math.min(exact.length, approximate.length - wrong.length);
	const missed = exact.filter((point) => !found.has(keyOf(point))).slice(0, exact.length - hits);
	return { hits, recall: exact.length > 0 ? hits / exact.length : 1, wrong, missed };
}
