// payload.tsx: creates and drops payload indexes.
import { useState } from "preact/hooks";
import { lack } from "../../access";
import { call } from "../../api";
import type { Collection } from "../../data/collection";
import { Button, Check, Field, Input, Select } from "../../parts/controls";
import { confirm, FormDialog, open, Quoted } from "../../parts/dialog";
import { Notice } from "../../parts/layout";
import { toast } from "../../parts/toasts";

type Props = { collection: Collection };
const TYPES = ["keyword", "integer", "float", "bool", "datetime", "uuid", "geo", "text"];

function NewIndexDialog({ collection }: Props) {
	const [field, setField] = useState(""),
		[type, setType] = useState("keyword"),
		[scoring, setScoring] = useState(false);
	const exists = Object.hasOwn(collection.info.payload_schema, field);
	const create = async () => {
		await call("PUT", `${collection.path}/index?wait=true`, {
			field_name: field,
			field_schema: type === "text" ? { type, scoring } : type,
		});
		toast("The index is created.");
		collection.reload();
	};
	return (
		<FormDialog title="New payload index" verb={exists ? "Replace" : "Create"} isDangerous={exists} onSubmit={create}>
			<div class="fields">
				<Field label="Field">
					<Input required value={field} placeholder="author.name" onChange={setField} />
				</Field>
				<Field label="Type">
					<Select value={type} options={TYPES} onChange={setType} />
				</Field>
			</div>
			{type === "text" && (
				<Check checked={scoring} onChange={setScoring}>
					Also rank by BM25
				</Check>
			)}
			<p class="muted">Updates of the collection wait while the index is built.</p>
			{exists && <Notice tone="warn">This field has an index. The new one replaces it.</Notice>}
		</FormDialog>
	);
}

export const NewIndexButton = ({ collection }: Props) => (
	<Button
		icon="plus"
		blocked={lack("write", collection.name)}
		onClick={() => open(<NewIndexDialog collection={collection} />)}
	>
		Payload index
	</Button>
);

export function DropIndexButton({ collection, field }: Props & { field: string }) {
	if (collection.info.attached_table) return null;
	const drop = () =>
		confirm({
			title: "Drop the index?",
			verb: "Drop",
			text: (
				<>
					Filters on <Quoted>{field}</Quoted> will read every point, and strict mode may refuse them.
				</>
			),
			action: async () => {
				await call("DELETE", `${collection.path}/index/${encodeURIComponent(field)}?wait=true`);
				toast("The index is dropped.");
				collection.reload();
			},
		});
	return (
		<Button icon="trash" blocked={lack("write", collection.name)} onClick={drop}>
			Drop the index
		</Button>
	);
}
