// worker.ts: places points by UMAP, from the neighbours that the server has found. It is built as map.js.
import { UMAP } from "umap-js";
import type { Neighbours, Placement } from "./sample";

const FRAME_MS = 120;

addEventListener("message", ({ data: { indices, distances } }: MessageEvent<Neighbours>) => {
	let seed = 1; // the same sample gives the same picture
	const random = () => {
		seed = (Math.imul(seed, 1664525) + 1013904223) | 0;
		return (seed >>> 0) / 2 ** 32;
	};
	const umap = new UMAP({ nNeighbors: indices[0]?.length, nEpochs: 150, minDist: 0.35, random });
	umap.setPrecomputedKNN(indices, distances);
	const epochs = umap.initializeFit(indices.map(() => [0])); // with known neighbours, only the number of rows counts
	let shownAt = performance.now();
	for (let epoch = 1; epoch <= epochs; epoch++) {
		umap.step();
		if (epoch < epochs && performance.now() - shownAt < FRAME_MS) continue;
		postMessage({ places: umap.getEmbedding(), done: epoch / epochs } satisfies Placement);
		shownAt = performance.now();
	}
});
