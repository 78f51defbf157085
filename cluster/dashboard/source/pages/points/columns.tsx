// columns.tsx: the choice of payload columns, which the browser remembers for each collection.

import { useMemo, useState } from "preact/hooks";
import { read } from "../../api";
import { type Collection, limitsOf, timeoutOf } from "../../data/collection";
import { isMainKey, labelOf, leavesOf } from "../../data/payload";
import type { Point } from "../../data/types";
import { scope } from "../../filter/scope";
import { useLoad } from "../../hooks";
import { Check } from "../../parts/controls";
import { FormDialog } from "../../parts/dialog";
import { stored } from "../../state";

export function useColumns(collection: string) {
	const text = useMemo(() => stored("localStorage", `columns.${collection}`), [collection]);
	const choose = (keys: string[]) => {
		text.value = keys.length > 0 ? JSON.stringify(keys) : "";
	};
	return [text.value ? (JSON.parse(text.value) as string[]) : undefined, choose] as const;
}

/** The keys of the payloads: the frequent ones first, and among equals those that name a point. */
export function keysOf(points: Point[]): string[] {
	const ranks = new Map<string, number>();
	for (const [key] of points.flatMap((point) => leavesOf(point.payload)))
		ranks.set(key, (ranks.get(key) ?? (isMainKey(key) ? 0.5 : 0)) + 1);
	return [...ranks].sort((a, b) => b[1] - a[1]).map(([key]) => key);
}

/** The keys in a few payloads. */
export async function sampleKeys({ path, info }: Collection, signal: AbortSignal): Promise<string[]> {
	const { result } = await read<{ points: Point[] }>(
		`${path}/points/scroll${timeoutOf(info)}`,
		{ ...scope(), limit: Math.min(10, limitsOf(info).results) },
		signal,
	);
	return keysOf(result.points);
}

type Props = { collection: Collection; known: string[]; chosen?: string[]; onChoose: (keys: string[]) => void };

export function ColumnDialog({ collection, known, chosen, onChoose }: Props) {
	const [keys, setKeys] = useState(chosen ?? known.slice(0, 6));
	// The table has loaded only the chosen keys.
	const others = useLoad(async (signal) => (chosen ? sampleKeys(collection, signal) : []), []);
	const all = [...new Set([...(chosen ?? []), ...known, ...(others.data ?? [])])];
	return (
		<FormDialog title="Columns" verb="Show" onSubmit={() => onChoose(keys)}>
			<p class="muted">
				{all.length > 0
					? "Only the chosen keys are loaded. With none, the table chooses."
					: "These points have no payloads."}
			</p>
			{all.slice(0, 500).map((key) => (
				<Check
					key={key}
					checked={keys.includes(key)}
					onChange={(isOn) => setKeys(isOn ? [...keys, key] : keys.filter((other) => other !== key))}
				>
					{labelOf(key)}
				</Check>
			))}
		</FormDialog>
	);
}
