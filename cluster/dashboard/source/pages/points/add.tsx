// add.tsx: writes one new point. It never replaces one.
import { useState } from "preact/hooks";
import { address } from "../../address";
import { call } from "../../api";
import { type Collection, parseId, type Target, vectorsOf } from "../../data/collection";
import { type Json, parse, parseObject, pretty, stringify } from "../../data/json";
import { parameter } from "../../filter/scope";
import { Editor } from "../../parts/code";
import { Field, Input, Select } from "../../parts/controls";
import { FormDialog } from "../../parts/dialog";
import { toast } from "../../parts/toasts";
import { notePointChange } from "./drawer";

export function randomVector(target: Target): Json {
	if (target.kind === "sparse" || target.kind === "text") return { indices: [1, 7], values: [0.5, 1] };
	const number = () =>
		target.params.datatype === "uint8"
			? Math.floor(Math.random() * 256)
			: Math.round(Math.random() * 2000 - 1000) / 1000;
	const row = Array.from({ length: target.params.size }, number);
	return target.kind === "multi" ? [row] : row;
}

export function AddDialog({ collection }: { collection: Collection }) {
	const keys = collection.shardKeys.map((key) => stringify(key));
	const [id, setId] = useState(""),
		[payload, setPayload] = useState("{}"),
		[key, setKey] = useState(address.value.parameters.shard ?? keys[0] ?? "");
	const [vector, setVector] = useState(() =>
		pretty(Object.fromEntries(vectorsOf(collection.info).map((target) => [target.name, randomVector(target)]))),
	);
	const add = async () => {
		const point = { id: parseId(id), vector: parse(vector), payload: parseObject(payload, "A payload") },
			shard_key = parameter(key);
		const found = await call<unknown[]>("POST", `${collection.path}/points`, {
			ids: [point.id],
			with_payload: false,
			shard_key,
		});
		if (found.length > 0) throw new Error("A point with this id exists. Open it to change it.");
		await call("PUT", `${collection.path}/points?wait=true`, {
			points: [point],
			shard_key,
			update_mode: "insert_only",
		});
		toast("The point is added.");
		notePointChange(collection);
	};
	return (
		<FormDialog title="Add a point" kind="broad" verb="Add" onSubmit={add}>
			<div class="fields">
				<Field label="Id">
					<Input required value={id} placeholder="A whole number or a UUID" onChange={setId} />
				</Field>
				{keys.length > 0 && (
					<Field label="Shard key">
						<Select value={key} options={keys} onChange={setKey} />
					</Field>
				)}
			</div>
			<Field label="Payload">
				<Editor label="Payload" rows={4} value={payload} onChange={setPayload} />
			</Field>
			<Field label="Vectors by name" hint="These numbers are random examples. The default vector has the empty name.">
				<Editor label="Vectors" rows={3} value={vector} onChange={setVector} />
			</Field>
		</FormDialog>
	);
}
