// placement.ts: where a sample's points lie. Two principal axes stand in until UMAP has finished, or if it cannot run.
import { useEffect, useState } from "preact/hooks";
import type { Collection } from "../../data/collection";
import { messageOf } from "../../data/format";
import { principalPlaces } from "./axes";
import { loadVectors, type Placement, type Sample } from "./sample";

type State = Partial<Placement> & { sample?: Sample; method?: "UMAP" | "principal axes"; error?: string };

/** More numbers than this take longer to fetch than UMAP takes to run. */
const MOST_NUMBERS = 500_000;

export function usePlacement(collection: Collection, sample?: Sample): State {
	const [state, setState] = useState<State>({});
	useEffect(() => {
		if (!sample || sample.ids.length === 0) return;
		const control = new AbortController(),
			{ target, ids } = sample;
		const update = (next: (old: State) => State) =>
			control.signal.aborted || setState((old) => ({ ...next(old.sample === sample ? old : {}), sample }));
		const showAxes = async (isFinal: boolean) => {
			try {
				const places = principalPlaces(await loadVectors(collection, sample, control.signal));
				update((old) => (old.done === 1 ? old : { places, method: "principal axes", done: isFinal ? 1 : old.done }));
			} catch (error) {
				if (isFinal) update(() => ({ error: messageOf(error), done: 1 }));
			}
		};
		const worker = sample.neighbours && typeof Worker === "function" ? new Worker("map.js") : undefined;
		if (worker) {
			worker.onmessage = ({ data }: MessageEvent<Placement>) =>
				update((old) =>
					data.done < 1 && old.method === "principal axes" ? { ...old, done: data.done } : { ...data, method: "UMAP" },
				);
			worker.onerror = () => showAxes(true);
			worker.postMessage(sample.neighbours);
		}
		if (!worker || (target.kind === "dense" && target.params.size * ids.length <= MOST_NUMBERS)) showAxes(!worker);
		return () => {
			control.abort();
			worker?.terminate();
		};
	}, [sample]);
	return state.sample === sample ? state : {};
}
