// bar.tsx: the filter as a row of chips, with the dialogs that change it.
import { useState } from "preact/hooks";
import { address, change } from "../address";
import type { Collection } from "../data/collection";
import { type Json, parseObject, pretty, stringify } from "../data/json";
import { Editor } from "../parts/code";
import { Button, Field, Input, Select } from "../parts/controls";
import { FormDialog, open } from "../parts/dialog";
import { Icon } from "../parts/icon";
import { Name } from "../parts/layout";
import { conditionOf, describe, listOf, TESTS, type Test } from "./conditions";
import { addCondition, currentFilter, scope, setFilter } from "./scope";

type Props = { collection: Collection; paths?: string[] };

function ConditionDialog({ collection, paths = [] }: Props) {
	const schema = collection.info.payload_schema;
	const [key, setKey] = useState(""),
		[test, setTest] = useState<Test>("is"),
		[text, setText] = useState("");
	const type = schema[key]?.data_type;
	return (
		<FormDialog title="Add a condition" verb="Add" onSubmit={() => addCondition(...conditionOf(key, test, text, type))}>
			<Field
				label="Field"
				hint={
					!key
						? "A key or a path, such as author.name."
						: type
							? `It has an index of the type ${type}.`
							: "It has no index, so the filter reads every point."
				}
			>
				<Input required list="paths" value={key} onChange={setKey} />
			</Field>
			<datalist id="paths">
				{[...new Set([...Object.keys(schema), ...paths])].map((path) => (
					<option key={path} value={path} />
				))}
			</datalist>
			<div class="fields">
				<Field label="Test">
					<Select value={test} options={TESTS} onChange={setTest} />
				</Field>
				{!test.endsWith("empty") && (
					<Field label="Value">
						<Input value={text} onChange={setText} />
					</Field>
				)}
			</div>
		</FormDialog>
	);
}

function JsonDialog() {
	const [text, setText] = useState(pretty(scope().filter ?? { must: [] }));
	return (
		<FormDialog
			title="Filter as JSON"
			kind="broad"
			verb="Apply"
			onSubmit={() => setFilter(text.trim() ? parseObject(text, "A filter") : {})}
		>
			<Editor label="Filter" rows={12} value={text} onChange={setText} />
			<p class="muted">Any of Qdrant's filters works here, with must, should and must_not.</p>
		</FormDialog>
	);
}

const Chip = ({ text, onRemove }: { text: string; onRemove: () => void }) => (
	<span class="chip">
		<Name>{text}</Name>
		<button type="button" aria-label={`Remove ${text}`} onClick={onRemove}>
			<Icon name="close" />
		</button>
	</span>
);

function chipsOf(clause: string, content: Json | undefined) {
	const replace = (rest?: Json) => setFilter({ ...currentFilter(), [clause]: rest });
	const conditions = listOf(content);
	if (clause !== "must" && clause !== "must_not")
		return <Chip key={clause} text={conditions.map(describe).join(" or ")} onRemove={() => replace()} />;
	return conditions.map((condition, place) => (
		<Chip
			key={`${clause}${place}`}
			text={(clause === "must" ? "" : "not ") + describe(condition)}
			onRemove={() => replace(conditions.filter((other) => other !== condition))}
		/>
	));
}

export function FilterBar(props: Props) {
	const { shardKeys } = props.collection,
		{ shard = "", filter } = address.value.parameters;
	const chips = Object.entries(currentFilter() ?? {}).flatMap(([clause, content]) => chipsOf(clause, content));
	return (
		<div class="row grow filters">
			{shardKeys.length > 0 && (
				<Select
					label="Shard key"
					value={shard}
					options={[
						["", "All shard keys"],
						...shardKeys.map((key) => [stringify(key), `Shard key ${stringify(key)}`] as const),
					]}
					onChange={(key) => change({ shard: key })}
				/>
			)}
			<Button icon="filter" onClick={() => open(<ConditionDialog {...props} />)}>
				Filter
			</Button>
			<Button kind="quiet" label="Edit the filter as JSON" onClick={() => open(<JsonDialog />)}>
				JSON
			</Button>
			{chips}
			{filter && chips.length !== 1 && (
				<Button kind="quiet" onClick={() => setFilter()}>
					Clear
				</Button>
			)}
		</div>
	);
}
