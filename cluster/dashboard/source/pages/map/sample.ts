// sample.ts: fetches what a map is made of: a random sample, its neighbours, vectors and values.
import { call, read } from "../../api";
import { type Collection, limitsOf, namedVectors, type Target, timeoutOf } from "../../data/collection";
import { isObject, type Json } from "../../data/json";
import type { Point, PointId } from "../../data/types";
import { listOf } from "../../filter/conditions";
import { scope } from "../../filter/scope";
import { meanOf } from "./axes";

/** Each point is its own first neighbour, as UMAP expects. */
export type Neighbours = { indices: number[][]; distances: number[][] };
export type Placement = { places: number[][]; done: number };
export type Sample = { target: Target; ids: PointId[]; neighbours?: Neighbours };
type Matrix = { ids: PointId[]; offsets_row: number[]; offsets_col: number[]; scores: number[] };

const NEIGHBOURS = 14,
	LEAST_NEIGHBOURS = 5,
	LEAST_POINTS = 20,
	BATCH = 500,
	FOLDED_SIZE = 64;

function neighboursOf(
	{ ids, offsets_row, offsets_col, scores }: Matrix,
	width: number,
	isDistance: boolean,
): Neighbours {
	const best = scores.reduce((most, score) => Math.max(most, score), -Infinity);
	const indices = ids.map((_, own) => [own]),
		distances = ids.map(() => [0]);
	offsets_row.forEach((row, at) => {
		const score = scores[at] ?? 0;
		indices[row]?.push(offsets_col[at] ?? row);
		distances[row]?.push((isDistance ? score : best - score) + 1e-6);
	});
	// A sparse vector may have fewer neighbours. UMAP skips the index -1.
	const fill = (row: number[], value: number) => [...row, ...new Array(Math.max(0, width - row.length)).fill(value)];
	return {
		indices: indices.map((row) => fill(row, -1)),
		distances: distances.map((row) => fill(row, 2 * Math.max(...row))),
	};
}

/** Strict mode limits the points times their neighbours. It is better to keep the points and do without UMAP. */
export async function loadSample(
	{ path, info }: Collection,
	target: Target,
	size: number,
	signal: AbortSignal,
): Promise<Sample> {
	const most = limitsOf(info).results,
		sample = Math.min(size, most),
		limit = Math.min(NEIGHBOURS, Math.floor(most / sample));
	const matrix = await call<Matrix>(
		"POST",
		`${path}/points/search/matrix/offsets${timeoutOf(info, 60)}`,
		{ ...scope(), using: target.name, sample, limit },
		signal,
	);
	const isDistance = "params" in target && ["Euclid", "Manhattan"].includes(target.params.distance);
	const suitsUmap = limit >= LEAST_NEIGHBOURS && matrix.ids.length >= LEAST_POINTS;
	return { target, ids: matrix.ids, neighbours: suitsUmap ? neighboursOf(matrix, limit + 1, isDistance) : undefined };
}

/** The sample's points in its order. One that was deleted meanwhile has only its id. */
export async function loadPoints(
	{ path, info }: Collection,
	ids: PointId[],
	parts: object,
	signal: AbortSignal,
): Promise<Point[]> {
	const found = new Map<string, Point>(),
		batch = Math.min(BATCH, limitsOf(info).results);
	for (let start = 0; start < ids.length; start += batch) {
		const { result } = await read<Point[]>(
			`${path}/points`,
			{ ids: ids.slice(start, start + batch), shard_key: scope().shard_key, ...parts },
			signal,
		);
		for (const point of result) found.set(String(point.id), point);
	}
	return ids.map((id) => found.get(String(id)) ?? { id });
}

/** A multivector counts as the mean of its rows, and a sparse vector is folded into few dimensions. */
function denseOf(vector: Json | undefined, size: number): number[] {
	const list = listOf(vector),
		folded = new Array<number>(size).fill(0);
	if (!isObject(vector))
		return Array.isArray(list[0])
			? meanOf(list.map((row) => listOf(row).map(Number)))
			: list.length > 0
				? list.map(Number)
				: folded;
	listOf(vector.indices).forEach((index, at) => {
		const place = Number(index) % size;
		folded[place] = (folded[place] ?? 0) + Number(listOf(vector.values)[at]);
	});
	return folded;
}

export async function loadVectors(
	collection: Collection,
	{ target, ids }: Sample,
	signal: AbortSignal,
): Promise<number[][]> {
	const points = await loadPoints(collection, ids, { with_payload: false, with_vector: [target.name] }, signal);
	return points.map((point) =>
		denseOf(namedVectors(point.vector)[target.name], "params" in target ? target.params.size : FOLDED_SIZE),
	);
}
