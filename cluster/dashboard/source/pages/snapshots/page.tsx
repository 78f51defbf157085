// page.tsx: the screen Snapshots, and a collection's tab of that name.
import { useState } from "preact/hooks";
import { collectionLink } from "../../address";
import { collectionNames } from "../../api";
import type { Collection } from "../../data/collection";
import { useLoad } from "../../hooks";
import { contains, Finder, usePages } from "../../parts/controls";
import { Icon } from "../../parts/icon";
import { Await, Card, Name, PageHead } from "../../parts/layout";
import { SnapshotList } from "./list";
import { BackupUploadButton, UploadButton } from "./upload";

export function CollectionSnapshots({ collection }: { collection: Collection }) {
	return (
		<>
			<SnapshotList
				collection={collection}
				title="Snapshots"
				about="Make one as a backup, or to move the collection. Qdrant reads the same files."
			>
				<UploadButton into={collection.realName} onDone={collection.reload} />
			</SnapshotList>
			<p class="muted">In a cluster, a snapshot has only the shards of the peer that made it.</p>
		</>
	);
}

export function Snapshots() {
	const names = useLoad(collectionNames, []),
		[text, setText] = useState("");
	const { shown, pager } = usePages(
		(names.data ?? []).filter((name) => contains(name, text)),
		12,
	);
	return (
		<>
			<PageHead title="Snapshots" about="Backups in Qdrant's own format">
				<UploadButton />
			</PageHead>
			<Card title="Of one collection" tools={<Finder label="Find a collection" value={text} onChange={setText} />}>
				<Await of={names}>
					{() => (
						<nav class="body menu columns" aria-label="Collections">
							{shown.map((name) => (
								<a key={name} href={collectionLink(name, "snapshots")}>
									<Icon name="collections" />
									<Name>{name}</Name>
								</a>
							))}
							{shown.length === 0 && <p class="muted">No collection was found.</p>}
						</nav>
					)}
				</Await>
				{pager}
			</Card>
			<SnapshotList
				title="Backups"
				about="One file holds all collections and aliases of all peers, as they were at one moment."
			>
				<BackupUploadButton />
			</SnapshotList>
		</>
	);
}
