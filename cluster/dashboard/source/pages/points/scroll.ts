// scroll.ts: loads a page of points. Once the user turns pages, it also reads the next one ahead.
import { useEffect, useRef } from "preact/hooks";
import { read } from "../../api";
import { type Collection, timeoutOf } from "../../data/collection";
import { stringify } from "../../data/json";
import type { Point, PointId } from "../../data/types";
import { useLoad } from "../../hooks";
import { pointChanges } from "./drawer";

type Page = { points: Point[]; next_page_offset: PointId | null };

/** A page that was read longer ago may be out of date. */
const FRESH_MS = 10_000;

export function useScroll({ path, info }: Collection, request: object, offset?: PointId) {
	const ahead = useRef<{ key: string; time: number; page: Promise<Page | undefined> } | undefined>(undefined);
	const keyOf = (start?: PointId) => stringify({ request, start, changes: pointChanges.value });
	const fetchPage = async (start?: PointId, signal?: AbortSignal) =>
		(await read<Page>(`${path}/points/scroll${timeoutOf(info)}`, { ...request, offset: start }, signal)).result;
	const loaded = useLoad(
		async (signal) => {
			const early = ahead.current,
				isUsable = early?.key === keyOf(offset) && performance.now() - early.time < FRESH_MS;
			return (isUsable && (await early.page)) || fetchPage(offset, signal);
		},
		[keyOf(offset)],
	);
	useEffect(() => {
		const next = loaded.data?.next_page_offset ?? undefined;
		if (offset === undefined || next === undefined) return;
		// If this fails, turning the page asks again and shows the error.
		ahead.current = { key: keyOf(next), time: performance.now(), page: fetchPage(next).catch(() => undefined) };
	}, [loaded.data]);
	return loaded;
}
