// upload.tsx: recovers a collection or a backup from a snapshot file of Qdrant or vecextd.
import { useState } from "preact/hooks";
import { lack } from "../../access";
import { collectionLink, go } from "../../address";
import { collectionNames, get, transfer } from "../../api";
import { pathOf } from "../../data/collection";
import { bytes } from "../../data/format";
import type { Alias } from "../../data/types";
import { useLoad } from "../../hooks";
import { Button, Check, Field, Input } from "../../parts/controls";
import { FormDialog, open, Quoted } from "../../parts/dialog";
import { Meter, Notice } from "../../parts/layout";
import { toast } from "../../parts/toasts";

type Props = { into?: string; onDone?: () => void };
export type Transferred = { done: number; total: number };

export function TransferMeter({ done, total, after }: Transferred & { after: string }) {
	const isSent = total > 0 && done >= total;
	return (
		<div class="stack tight">
			<Meter label="Progress" share={isSent || !total ? undefined : done / total} />
			<small>{isSent ? after : `${bytes(done)} of ${bytes(total)}`}</small>
		</div>
	);
}

/** The collection that each name leads to. A recovery follows aliases. */
async function loadTargets(signal: AbortSignal) {
	const [names, { aliases }] = await Promise.all([
		collectionNames(signal),
		get<{ aliases: Alias[] }>("/aliases", signal),
	]);
	return new Map([
		...names.map((name) => [name, name] as const),
		...aliases.map((alias) => [alias.alias_name, alias.collection_name] as const),
	]);
}

function send(path: string, file: File, setSent: (sent?: Transferred) => void, signal: AbortSignal) {
	const form = new FormData();
	form.append("snapshot", file);
	setSent({ done: 0, total: file.size });
	return transfer(path, form, (done, total) => setSent({ done, total }), signal).finally(() => setSent(undefined));
}

function BackupDialog() {
	const [file, setFile] = useState<File>(),
		[hasAgreed, setAgreed] = useState(false),
		[sent, setSent] = useState<Transferred>();
	const upload = async (signal: AbortSignal) => {
		if (!file) return;
		await send("/cluster/snapshots/upload", file, setSent, signal);
		toast("The backup is restored.");
		if (!signal.aborted) go("#/collections");
	};
	return (
		<FormDialog
			title="Restore a backup"
			verb="Restore"
			stops={sent && sent.done < sent.total}
			isDangerous
			disabled={!file || !hasAgreed}
			onSubmit={upload}
		>
			<Field label="Backup file">
				<input type="file" onChange={(event) => setFile(event.currentTarget.files?.[0])} />
			</Field>
			<Check checked={hasAgreed} onChange={setAgreed}>
				Replace the points of every collection that is in the backup. This cannot be undone.
			</Check>
			{sent && <TransferMeter {...sent} after="The peers are loading the points and building their indexes." />}
		</FormDialog>
	);
}

export const BackupUploadButton = () => (
	<Button icon="upload" blocked={lack("manage")} onClick={() => open(<BackupDialog />)}>
		Restore from a file
	</Button>
);

function UploadDialog({ into, onDone }: Props) {
	const [file, setFile] = useState<File>(),
		[typed, setTyped] = useState(into),
		[agreed, setAgreed] = useState<string>(),
		[sent, setSent] = useState<Transferred>();
	const name = typed ?? file?.name.replace(/(-\d+-\d{4}(-\d\d){5})?\.snapshot$/, "") ?? "";
	const names = useLoad(loadTargets, []),
		replaced = names.data?.get(name),
		exists = replaced !== undefined;
	const upload = async (signal: AbortSignal) => {
		if (!file) return;
		await send(`${pathOf(name)}/snapshots/upload?priority=snapshot`, file, setSent, signal);
		toast("The collection is recovered.");
		onDone?.();
		if (!signal.aborted) go(collectionLink(name));
	};
	return (
		<FormDialog
			title="Upload a snapshot"
			verb="Upload"
			stops={sent && sent.done < sent.total}
			isDangerous={exists}
			disabled={!file || !names.data || (exists && agreed !== name)}
			onSubmit={upload}
		>
			<Field label="Snapshot file" hint="Of a collection, from Qdrant 1.14 or later, or from vecextd.">
				<input type="file" onChange={(event) => setFile(event.currentTarget.files?.[0])} />
			</Field>
			<Field label="Collection">
				<Input required value={name} onChange={setTyped} />
			</Field>
			<Notice retry={names.reload}>{names.error}</Notice>
			{exists && (
				<Check checked={agreed === name} onChange={(isOn) => setAgreed(isOn ? name : undefined)}>
					Replace the points that are now in <Quoted>{replaced}</Quoted>. This cannot be undone. Shards that the
					snapshot lacks stay as they are.
				</Check>
			)}
			{sent && <TransferMeter {...sent} after="The server is loading the points and building their indexes. " />}
		</FormDialog>
	);
}

export const UploadButton = (props: Props) => (
	<Button icon="upload" blocked={lack("manage")} onClick={() => open(<UploadDialog {...props} />)}>
		Upload a Qdrant snapshot
	</Button>
);
