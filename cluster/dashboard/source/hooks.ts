// hooks.ts: loading and acting, with their states of waiting and failure.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { ApiError } from "./api";
import { messageOf } from "./data/format";
import { toast } from "./parts/toasts";
import { isWatched } from "./state";

export type Loaded<T> = { data?: T; error?: string; isLoading: boolean; reload: () => void };

/** A poll leaves the server alone for this many times as long as its answer took. */
const REST_FACTOR = 10;
const RETRY_MS = 10_000;

/**
 * Loads again when `inputs` change, and keeps the old data meanwhile so that nothing jumps.
 * `pause` gives the milliseconds until the next poll, or 0 for none.
 */
export function useLoad<T>(
	load: (signal: AbortSignal) => Promise<T>,
	inputs: unknown[],
	pause?: (data: T) => number,
): Loaded<T> {
	const [state, setState] = useState<Omit<Loaded<T>, "reload">>({ isLoading: true });
	const [round, setRound] = useState(0);
	useLayoutEffect(() => {
		const control = new AbortController(),
			{ signal } = control;
		const run = async () => {
			const start = performance.now();
			let wait = pause ? RETRY_MS : 0;
			try {
				const data = await load(signal);
				if (!signal.aborted) setState({ data, isLoading: false });
				wait = pause?.(data) ?? 0;
			} catch (error) {
				if (!signal.aborted) setState(({ data }) => ({ data, error: messageOf(error), isLoading: false }));
			}
			if (wait) whenWatched(Math.max(wait, Math.min(REST_FACTOR * (performance.now() - start), 60_000)), signal, run);
		};
		run();
		setState((old) => (old.isLoading ? old : { data: old.data, isLoading: true }));
		return () => control.abort();
	}, [...inputs, round]);
	return { ...state, reload: () => setRound((old) => old + 1) };
}

/** Runs after the time, or as soon as the user is back from an absence. */
function whenWatched(milliseconds: number, signal: AbortSignal, run: () => void) {
	if (signal.aborted) return;
	let wasAway = false;
	const cancel = () => {
		clearTimeout(timer);
		unsubscribe();
		signal.removeEventListener("abort", cancel);
	};
	const start = () => {
		cancel();
		run();
	};
	const timer = setTimeout(() => wasAway || start(), milliseconds);
	const unsubscribe = isWatched.subscribe((isHere) => {
		if (!isHere) wasAway = true;
		else if (wasAway) start();
	});
	signal.addEventListener("abort", cancel);
}

/** Work that a click starts. Leaving the screen aborts the signal. */
export function useAction() {
	const [state, setState] = useState<{ isBusy: boolean; error?: string }>({ isBusy: false });
	const control = useRef<AbortController | undefined>(undefined);
	useEffect(() => () => control.current?.abort(), []);
	const run = async (work: (signal: AbortSignal) => unknown) => {
		control.current?.abort();
		control.current = new AbortController();
		const { signal } = control.current;
		setState({ isBusy: true });
		try {
			await work(signal);
			if (!signal.aborted) setState({ isBusy: false });
		} catch (error) {
			if (!signal.aborted) setState({ isBusy: false, error: messageOf(error) });
			// Changes ignore the signal. If one fails after the user has left, that must still be told.
			else if (error instanceof ApiError) toast(error.message, "bad");
		}
	};
	return { ...state, run, forget: () => state.error && setState({ isBusy: false }) };
}

export function useTitle(title: string) {
	useEffect(() => {
		document.title = `${title} · vecext`;
	}, [title]);
}
