// list.tsx: the snapshots of one collection, or those of the whole storage.
import type { ComponentChildren } from "preact";
import { lack } from "../../access";
import { call, get } from "../../api";
import type { Collection } from "../../data/collection";
import { bytes, moment } from "../../data/format";
import { useAction, useLoad } from "../../hooks";
import { Button, usePages } from "../../parts/controls";
import { confirm, Quoted } from "../../parts/dialog";
import { Await, Card, Empty, Meter, Name, Notice, Table } from "../../parts/layout";
import { toast } from "../../parts/toasts";
import { download } from "./download";

type Snapshot = { name: string; creation_time: string; size: number; checksum?: string };

const askToRecover = (collection: Collection, snapshot: Snapshot) =>
	confirm({
		title: "Recover from this snapshot?",
		verb: "Recover",
		word: "recover",
		text: (
			<>
				This replaces the points of <Quoted>{collection.name}</Quoted> with those of {moment(snapshot.creation_time)}.
				Later changes are lost. Searches go on meanwhile. Shards that the snapshot lacks, such as those of other peers,
				stay as they are.
			</>
		),
		action: async () => {
			await call("PUT", `${collection.path}/snapshots/recover`, {
				location: snapshot.name,
				priority: "snapshot",
				checksum: snapshot.checksum,
			});
			toast("The collection is recovered.");
			collection.reload();
		},
	});

const askToRestore = ({ name, creation_time, checksum }: Snapshot) =>
	confirm({
		title: "Restore this backup?",
		verb: "Restore",
		word: "restore",
		text: `This replaces the points of every collection in it with those of ${moment(creation_time)}, and sets its aliases. Later changes are lost. Other collections stay as they are.`,
		action: async () => {
			await call("PUT", "/cluster/snapshots/recover", { location: name, checksum });
			toast("The backup is restored.");
		},
	});

export function SnapshotList({
	collection,
	title,
	about,
	children,
}: {
	collection?: Collection;
	title: string;
	about: string;
	children?: ComponentChildren;
}) {
	const path = `${collection?.path ?? ""}/snapshots`,
		making = useAction();
	const [unreadable, unwritable] = collection
		? [lack("readAll", collection.name), lack("write", collection.name)]
		: [lack("globalRead"), lack("manage")];
	const list = useLoad(
		async (signal) =>
			unreadable
				? []
				: (await get<Snapshot[]>(path, signal)).sort((a, b) => b.creation_time.localeCompare(a.creation_time)),
		[path],
	);
	const { shown, pager } = usePages(list.data ?? [], 20),
		pathTo = (name: string) => `${path}/${encodeURIComponent(name)}`;
	const make = () =>
		making.run(async () => {
			await call("POST", collection ? path : "/cluster/snapshots");
			toast("The snapshot is made.");
			list.reload();
		});
	const remove = (name: string) =>
		confirm({
			title: "Delete the snapshot?",
			verb: "Delete",
			text: (
				<>
					This deletes the file <Quoted>{name}</Quoted>. It cannot be undone.
				</>
			),
			action: async () => {
				await call("DELETE", pathTo(name));
				toast("The snapshot is deleted.");
				list.reload();
			},
		});
	const row = (snapshot: Snapshot) => (
		<tr key={snapshot.name}>
			<td class="main">
				<Name>{snapshot.name}</Name>
			</td>
			<td class="wide muted">{moment(snapshot.creation_time)}</td>
			<td class="number">{bytes(snapshot.size)}</td>
			<td class="actions">
				<Button
					kind="quiet"
					icon="download"
					label="Download"
					onClick={() => download({ ...snapshot, path: pathTo(snapshot.name) })}
				/>
				<Button
					kind="quiet"
					icon="recover"
					label={collection ? "Recover" : "Restore"}
					blocked={lack("manage")}
					onClick={() => (collection ? askToRecover(collection, snapshot) : askToRestore(snapshot))}
				/>
				<Button kind="quiet" icon="trash" label="Delete" blocked={unwritable} onClick={() => remove(snapshot.name)} />
			</td>
		</tr>
	);
	return (
		<Card
			title={title}
			tools={
				<>
					{children}
					<Button kind="primary" icon="plus" blocked={unwritable} isBusy={making.isBusy} onClick={make}>
						{collection ? "Make a snapshot" : "Make a backup"}
					</Button>
				</>
			}
		>
			{making.isBusy && (
				<div class="working">
					<Meter label="The snapshot is being made" />
				</div>
			)}
			<Notice>{making.error}</Notice>
			{unreadable ? (
				<Empty icon="key" title="This key cannot see these snapshots" text={unreadable} />
			) : (
				<Await of={list}>
					{() =>
						shown.length === 0 ? (
							<Empty icon="snapshots" title="No snapshots yet" text={about} />
						) : (
							<Table heads={["File", "~Made", ">Size", ""]}>{shown.map(row)}</Table>
						)
					}
				</Await>
			)}
			{pager}
		</Card>
	);
}
