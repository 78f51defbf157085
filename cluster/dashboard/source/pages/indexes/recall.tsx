// recall.tsx: how many of the true neighbours an index finds at each hnsw_ef, by its own curve and on request.
import { useState } from "preact/hooks";
import { lack } from "../../access";
import { call } from "../../api";
import {
	type Collection,
	limitsOf,
	timeoutOf,
	vectorIndexes,
	vectorLabel,
	vectorsOf,
	whyExact,
} from "../../data/collection";
import { percent } from "../../data/format";
import type { IndexRecall, ReplicaHealth } from "../../data/types";
import { useAction } from "../../hooks";
import { Button, Select } from "../../parts/controls";
import { Card, Meter, Notice } from "../../parts/layout";
import { RecallCurve } from "./curve";

type Measured = { sample: number; limit: number; recall: { hnsw_ef: number; recall: number | null }[] };
const EFS = [16, 32, 64, 128, 256],
	ENOUGH = 0.95;

/** As in the alert RecallFallsShort. */
const TOLERANCE = 0.01;
const targetOf = (recall: IndexRecall) => recall.target_recall ?? ENOUGH;
const shortfallOf = (recall: IndexRecall) => targetOf(recall) - recall.expected_recall;

/** Shows the replica with the greatest shortfall. */
function Expected({ indexes }: { indexes: ReturnType<typeof vectorIndexes> }) {
	const measured = indexes.flatMap(({ shard_id, recall }) => (recall ? { ...recall, shard_id } : [])),
		[worst] = measured.sort((a, b) => shortfallOf(b) - shortfallOf(a));
	if (indexes[0]?.kind !== "dense") return null;
	if (!worst)
		return (
			<p class="muted">The index has no curve yet. A shard measures it when it has 10,000 points and is searched.</p>
		);
	return (
		<>
			<Notice tone="warn">
				{shortfallOf(worst) > TOLERANCE &&
					`The index falls short of ${percent(targetOf(worst))}. Raise its m and ef_construct.`}
			</Notice>
			<RecallCurve recall={worst} target={targetOf(worst)} />
			<p>
				{worst.hnsw_ef === null
					? "A default search is exact."
					: `A default search uses hnsw_ef ${worst.hnsw_ef} and finds ${percent(worst.expected_recall)} of the 10 nearest points.`}{" "}
				<span class="muted">
					The figures are means for queries like the points, measured on {new Date(worst.measured_at).toLocaleString()}.
					{worst.stale && " Many points have changed since then."}
					{indexes.length > 1 && ` Shard ${worst.shard_id} is shown, because it has the lowest recall.`}
				</span>
			</p>
		</>
	);
}

function Gauges({ measured: { sample, limit, recall } }: { measured: Measured }) {
	if (recall.every((step) => step.recall === null)) return <p class="muted">No point has this vector.</p>;
	const enough = recall.find((step) => Number(step.recall) >= ENOUGH);
	return (
		<>
			{recall.map(({ hnsw_ef, recall }) => (
				<div key={hnsw_ef} class="gauge">
					<span>hnsw_ef {hnsw_ef}</span>
					<Meter share={recall ?? 0} tone={Number(recall) >= ENOUGH ? "good" : "warn"} label={`Recall at ${hnsw_ef}`} />
					<b class="number">{percent(recall ?? 0)}</b>
				</div>
			))}
			<p class="muted">
				These are means of {sample} searches for {limit} neighbours.{" "}
				{enough
					? `The lowest hnsw_ef that reaches ${percent(ENOUGH)} is ${enough.hnsw_ef}.`
					: `None reaches ${percent(ENOUGH)}. Raise hnsw_ef further, or the index's m.`}
			</p>
		</>
	);
}

export function Recall({
	collection: { name, path, info },
	replicas = [],
}: {
	collection: Collection;
	replicas?: ReplicaHealth[];
}) {
	const names = vectorsOf(info)
			.filter(({ kind }) => kind !== "sparse")
			.map((vector) => vector.name),
		limits = limitsOf(info);
	const [using, setUsing] = useState(names[0] ?? ""),
		[measured, setMeasured] = useState<Record<string, Measured>>({}),
		action = useAction();
	if (names.length === 0) return null;
	const measure = () =>
		action.run(async (signal) => {
			const request = {
				using,
				limit: Math.min(10, limits.results),
				hnsw_ef: [...new Set(EFS.map((ef) => Math.min(ef, limits.ef)))],
			};
			setMeasured({
				...measured,
				[using]: await call<Measured>("POST", `${path}/inspect/recall${timeoutOf(info, 300)}`, request, signal),
			});
		});
	const blocked =
		lack("write", name) ?? (limits.allowsExact ? undefined : "Strict mode forbids the exact searches that this needs.");
	const shown = Object.hasOwn(measured, using) && measured[using],
		exactness = whyExact(info, replicas, using);
	const tools = (
		<>
			{names.length > 1 && (
				<Select
					label="Vector"
					value={using}
					options={names.map((it) => [it, vectorLabel(it)] as const)}
					onChange={setUsing}
				/>
			)}
			<Button icon="play" blocked={blocked} isBusy={action.isBusy} onClick={measure}>
				Measure
			</Button>
		</>
	);
	return (
		<Card title="Recall" tools={tools}>
			<div class="body stack">
				<Notice>{action.error}</Notice>
				{exactness ? <p>{exactness}</p> : <Expected indexes={vectorIndexes(replicas, using)} />}
				{shown ? (
					<Gauges measured={shown} />
				) : (
					<p class="muted">
						Measure compares the index with exact searches now. On a large collection this takes minutes.
					</p>
				)}
			</div>
		</Card>
	);
}
