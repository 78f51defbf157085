// recall.tsx: measures how many of the true neighbours an index finds at each hnsw_ef.
import { useState } from "preact/hooks";
import { lack } from "../../access";
import { call } from "../../api";
import { type Collection, limitsOf, timeoutOf, vectorLabel, vectorsOf } from "../../data/collection";
import { percent } from "../../data/format";
import { useAction } from "../../hooks";
import { Button, Select } from "../../parts/controls";
import { Card, Meter, Notice } from "../../parts/layout";

type Measured = { sample: number; limit: number; recall: { hnsw_ef: number; recall: number | null }[] };
const EFS = [16, 32, 64, 128, 256],
	ENOUGH = 0.95;

function Curve({ measured: { sample, limit, recall } }: { measured: Measured }) {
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

export function Recall({ collection: { name, path, info } }: { collection: Collection }) {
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
	const shown = Object.hasOwn(measured, using) && measured[using];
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
				{shown ? (
					<Curve measured={shown} />
				) : (
					<p class="muted">
						Compare the index with exact searches, to choose hnsw_ef. On a large collection this takes minutes.
					</p>
				)}
			</div>
		</Card>
	);
}
