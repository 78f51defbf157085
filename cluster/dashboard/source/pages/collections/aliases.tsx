// aliases.tsx: adds and removes the aliases of a collection, in one atomic request.
import { useState } from "preact/hooks";
import { call, get } from "../../api";
import type { Alias } from "../../data/types";
import { useLoad } from "../../hooks";
import { Check, Field, Input } from "../../parts/controls";
import { FormDialog, Quoted } from "../../parts/dialog";
import { Await, Notice } from "../../parts/layout";
import { toast } from "../../parts/toasts";

export function AliasDialog({ name, onChange }: { name: string; onChange: () => void }) {
	const all = useLoad(async (signal) => (await get<{ aliases: Alias[] }>("/aliases", signal)).aliases, []);
	const [added, setAdded] = useState(""),
		[removed, setRemoved] = useState<string[]>([]);
	const taken = all.data?.find((alias) => alias.alias_name === added && alias.collection_name !== name);
	const save = async () => {
		const actions = [
			...removed.map((alias_name) => ({ delete_alias: { alias_name } })),
			...(added ? [{ create_alias: { collection_name: name, alias_name: added } }] : []),
		];
		await call("POST", "/collections/aliases", { actions });
		toast("The aliases are saved.");
		onChange();
	};
	const toggle = (alias: string, isKept: boolean) =>
		setRemoved(isKept ? removed.filter((other) => other !== alias) : [...removed, alias]);
	return (
		<FormDialog
			title="Aliases"
			verb="Save"
			isDangerous={removed.length > 0 || Boolean(taken)}
			disabled={!all.data || (!added && removed.length === 0)}
			onSubmit={save}
		>
			<p>
				Clients can use an alias in place of <Quoted>{name}</Quoted>. Untick one to remove it.
			</p>
			<Await of={all} rows={1}>
				{(aliases) =>
					aliases
						.filter((alias) => alias.collection_name === name)
						.map(({ alias_name }) => (
							<Check
								key={alias_name}
								checked={!removed.includes(alias_name)}
								onChange={(isKept) => toggle(alias_name, isKept)}
							>
								{alias_name}
							</Check>
						))
				}
			</Await>
			<Field label="New alias">
				<Input value={added} onChange={setAdded} />
			</Field>
			{taken && (
				<Notice tone="warn">
					This alias now leads to <Quoted>{taken.collection_name}</Quoted>. Saving moves its clients here.
				</Notice>
			)}
		</FormDialog>
	);
}
