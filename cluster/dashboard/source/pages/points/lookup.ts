// lookup.ts: finds the points with an id. Each shard key can have one of its own.
import { read } from "../../api";
import { type Collection, parseId } from "../../data/collection";
import type { Json } from "../../data/json";
import type { Point } from "../../data/types";

const AT_ONCE = 20;

/** A read of all keys may return an id only once, so without a key each is asked by itself. */
export async function pointsWithId(
	{ path, shardKeys }: Collection,
	id: string,
	key: Json | undefined,
	signal: AbortSignal,
) {
	const keys = key === undefined && shardKeys.length > 0 ? shardKeys : [key],
		points: Point[] = [];
	const under = async (shard_key?: Json) =>
		(
			await read<Point[]>(
				`${path}/points`,
				{ ids: [parseId(id)], with_payload: true, with_vector: true, shard_key },
				signal,
			)
		).result;
	for (let start = 0; start < keys.length; start += AT_ONCE)
		points.push(...(await Promise.all(keys.slice(start, start + AT_ONCE).map(under))).flat());
	return points;
}
