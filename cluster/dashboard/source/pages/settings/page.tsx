// page.tsx: a collection's settings, and a form that changes them.
import { useState } from "preact/hooks";
import { lack } from "../../access";
import { call } from "../../api";
import type { Collection } from "../../data/collection";
import { isObject, type JsonObject, parseObject, pretty, preview } from "../../data/json";
import { labelOf, leavesOf } from "../../data/payload";
import { Editor } from "../../parts/code";
import { Button } from "../../parts/controls";
import { FormDialog, open } from "../../parts/dialog";
import { Card, Facts } from "../../parts/layout";
import { toast } from "../../parts/toasts";
import { Memory } from "./memory";

/** The title, the member of the collection's `config`, and an example of a change. */
const GROUPS: [string, string, JsonObject][] = [
	["Vectors and shards", "params", { params: { write_consistency_factor: 1 } }],
	["Vector index", "hnsw_config", { hnsw_config: { m: 32 } }],
	["Quantization", "quantization_config", { quantization_config: { scalar: { type: "int8" } } }],
	["Optimizer", "optimizer_config", { optimizers_config: { indexing_threshold: 10000 } }],
	["Strict mode", "strict_mode_config", { strict_mode_config: { enabled: true, max_query_limit: 100 } }],
	["Metadata", "metadata", { metadata: { owner: "search team" } }],
];

function ChangeDialog({ collection, example }: { collection: Collection; example: JsonObject }) {
	const [text, setText] = useState(pretty(example));
	const save = async () => {
		await call("PATCH", collection.path, parseObject(text, "A change"));
		toast("The settings are saved.");
		collection.reload();
	};
	return (
		<FormDialog title="Change settings" verb="Save" onSubmit={save}>
			<p class="muted">Edit this example. Other settings stay as they are. A change of an index builds it again.</p>
			<Editor label="Change" value={text} onChange={setText} />
		</FormDialog>
	);
}

export function Settings({ collection }: { collection: Collection }) {
	const card = ([title, member, example]: (typeof GROUPS)[number]) => {
		const group = (collection.info.config as JsonObject)[member];
		const facts = leavesOf(isObject(group) ? group : {}).filter(([, value]) => value !== null);
		const change = () => open(<ChangeDialog collection={collection} example={example} />);
		return (
			<Card
				key={member}
				title={title}
				tools={<Button kind="quiet" icon="edit" label={`Change: ${title}`} blocked={lack("manage")} onClick={change} />}
			>
				<div class="body">
					{facts.length > 0 ? (
						<Facts of={facts.map(([key, value]) => [labelOf(key), preview(value)])} />
					) : (
						<p class="muted">Not set</p>
					)}
				</div>
			</Card>
		);
	};
	return (
		<>
			<div class="pair">{GROUPS.map(card)}</div>
			<Memory collection={collection} />
		</>
	);
}
