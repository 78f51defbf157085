// create.tsx: the form of a new collection. Its JSON can take any setting that the form lacks.
import { useState } from "preact/hooks";
import { collectionLink, go } from "../../address";
import { call } from "../../api";
import { pathOf } from "../../data/collection";
import { parseObject, pretty } from "../../data/json";
import { Editor } from "../../parts/code";
import { Button, Field, Input, NumberInput, Segments, Select } from "../../parts/controls";
import { FormDialog } from "../../parts/dialog";
import { toast } from "../../parts/toasts";

type Draft = { name: string; kind: "Dense" | "Multivector" | "Sparse"; size: string; distance: string };
const FIRST: Draft = { name: "", kind: "Dense", size: "384", distance: "Cosine" };

function settingsOf(drafts: Draft[], shards: string, replicas: string) {
	const dense = drafts
		.filter(({ kind }) => kind !== "Sparse")
		.map(
			({ name, kind, size, distance }) =>
				[
					name,
					{
						size: Number(size),
						distance,
						multivector_config: kind === "Multivector" ? { comparator: "max_sim" } : undefined,
					},
				] as const,
		);
	const sparse = drafts.filter(({ kind }) => kind === "Sparse").map(({ name }) => [name, {}] as const);
	return {
		vectors: dense.length === 1 && dense[0]?.[0] === "" ? dense[0][1] : Object.fromEntries(dense),
		sparse_vectors: sparse.length > 0 ? Object.fromEntries(sparse) : undefined,
		shard_number: Number(shards) || undefined,
		replication_factor: Number(replicas) || undefined,
	};
}

function VectorRow({ draft, onChange }: { draft: Draft; onChange: (draft?: Draft) => void }) {
	const isSparse = draft.kind === "Sparse";
	return (
		<div class="fields">
			<Field label="Vector name">
				<Input
					value={draft.name}
					required={isSparse}
					placeholder={isSparse ? "" : "default"}
					onChange={(name) => onChange({ ...draft, name })}
				/>
			</Field>
			<Field label="Kind">
				<Select
					value={draft.kind}
					options={["Dense", "Multivector", "Sparse"]}
					onChange={(kind) => onChange({ ...draft, kind })}
				/>
			</Field>
			{!isSparse && (
				<Field label="Dimensions">
					<NumberInput required value={draft.size} onChange={(size) => onChange({ ...draft, size })} />
				</Field>
			)}
			{!isSparse && (
				<Field label="Distance">
					<Select
						value={draft.distance}
						options={["Cosine", "Dot", "Euclid", "Manhattan"]}
						onChange={(distance) => onChange({ ...draft, distance })}
					/>
				</Field>
			)}
			<Button kind="quiet" icon="close" label="Remove this vector" onClick={() => onChange()} />
		</div>
	);
}

export function CreateDialog() {
	const [name, setName] = useState(""),
		[drafts, setDrafts] = useState([FIRST]),
		[shards, setShards] = useState(""),
		[replicas, setReplicas] = useState("");
	const [json, setJson] = useState<string>();
	const settings = settingsOf(drafts, shards, replicas);
	const create = async () => {
		if (json === undefined && new Set(drafts.map((draft) => draft.name)).size < drafts.length)
			throw new Error("Each vector needs a name of its own.");
		await call("PUT", pathOf(name), json === undefined ? settings : parseObject(json, "The settings"));
		toast("The collection is created.");
		go(collectionLink(name));
	};
	return (
		<FormDialog title="New collection" kind="broad" verb="Create" onSubmit={create}>
			<Field label="Name">
				<Input required value={name} onChange={setName} />
			</Field>
			<Segments
				label="Settings"
				value={json === undefined ? "Form" : "JSON"}
				options={["Form", "JSON"]}
				onChange={(view) => setJson(view === "JSON" ? (json ?? pretty(settings)) : undefined)}
			/>
			{json !== undefined ? (
				<Editor label="Settings as JSON" rows={9} value={json} onChange={setJson} />
			) : (
				<>
					{drafts.map((draft, place) => (
						<VectorRow
							key={place}
							draft={draft}
							onChange={(changed) => setDrafts(drafts.flatMap((old, at) => (at === place ? (changed ?? []) : old)))}
						/>
					))}
					<div class="row">
						<Button icon="plus" onClick={() => setDrafts([...drafts, FIRST])}>
							Add a vector
						</Button>
						{drafts.length === 0 && <span class="muted">The collection will hold only payloads.</span>}
					</div>
					<div class="fields">
						<Field label="Shards">
							<NumberInput value={shards} placeholder="default" onChange={setShards} />
						</Field>
						<Field label="Replicas of each shard">
							<NumberInput value={replicas} placeholder="default" onChange={setReplicas} />
						</Field>
					</div>
				</>
			)}
		</FormDialog>
	);
}
