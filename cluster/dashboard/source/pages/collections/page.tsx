// page.tsx: the list of collections. Only the rows on the screen ask for their figures.

import { useEffect, useState } from "preact/hooks";
import { lack } from "../../access";
import { collectionLink } from "../../address";
import { ApiError, call, collectionNames, get } from "../../api";
import { pathOf } from "../../data/collection";
import { bytes, count, plural, sum } from "../../data/format";
import type { Alias, CollectionInfo, ReplicaHealth } from "../../data/types";
import { useLoad } from "../../hooks";
import { Button, contains, Finder, usePages } from "../../parts/controls";
import { confirm, open, Quoted } from "../../parts/dialog";
import { Await, Badge, Card, Empty, Name, PageHead, Table } from "../../parts/layout";
import { Status, VectorSummary } from "../../parts/status";
import { toast } from "../../parts/toasts";
import { UploadButton } from "../snapshots/upload";
import { AliasDialog } from "./aliases";
import { CreateDialog } from "./create";
import { SampleButton } from "./sample";

const PAGE = 20;

async function loadList(signal: AbortSignal) {
	const [names, answer] = await Promise.all([collectionNames(signal), get<{ aliases: Alias[] }>("/aliases", signal)]);
	const aliases = new Map<string, string[]>();
	for (const { alias_name, collection_name } of answer.aliases)
		aliases.set(collection_name, [...(aliases.get(collection_name) ?? []), alias_name]);
	return names.map((name) => ({ name, aliases: aliases.get(name) ?? [] }));
}

async function loadFigures(name: string, signal: AbortSignal) {
	const [info, { replicas }] = await Promise.all([
		get<CollectionInfo>(pathOf(name), signal),
		get<{ replicas: ReplicaHealth[] }>(`${pathOf(name)}/inspect/indexes`, signal).catch((error) => {
			// The size of a table with row-level security needs full access.
			if (error instanceof ApiError && error.status === 403) return { replicas: [] };
			throw error;
		}),
	]);
	const indexes = replicas.flatMap((replica) => replica.indexes);
	// A point counts once, however many indexes and replicas have yet to merge it.
	const pendingByShard = new Map<number, number>();
	for (const { shard_id, indexes } of replicas)
		pendingByShard.set(
			shard_id,
			Math.max(pendingByShard.get(shard_id) ?? 0, ...indexes.map((index) => index.pending_rows ?? 0)),
		);
	return {
		info,
		hasSizes: replicas.length > 0 || !info.attached_table,
		size: sum(replicas.map((replica) => replica.table_bytes)) + sum(indexes.map((index) => index.bytes)),
		pending: sum([...pendingByShard.values()]),
	};
}

function Row({
	name,
	aliases,
	round,
	onChange,
}: {
	name: string;
	aliases: string[];
	round: number;
	onChange: () => void;
}) {
	const { data, error } = useLoad(
		(signal) => loadFigures(name, signal),
		[round],
		({ info }) => (info.status === "yellow" ? 3000 : 0),
	);
	const remove = () =>
		confirm({
			title: "Delete the collection?",
			verb: "Delete",
			word: "delete",
			text: (
				<>
					This deletes <Quoted>{name}</Quoted> with {data ? plural(data.info.points_count, "point") : "its points"} and
					its aliases. It cannot be undone.
				</>
			),
			action: async () => {
				await call("DELETE", pathOf(name));
				toast("The collection is deleted.");
				onChange();
			},
		});
	return (
		<tr>
			<td class="main">
				<div class="line">
					<a class="strong" href={collectionLink(name)}>
						<Name>{name}</Name>
					</a>
					{data?.info.attached_table && <Badge title={data.info.attached_table}>Table</Badge>}
					{aliases[0] && (
						<Badge title={`Aliases: ${aliases.join(", ")}`}>
							<Name>{aliases[0]}</Name>
							{aliases.length > 1 && `+${aliases.length - 1}`}
						</Badge>
					)}
				</div>
			</td>
			<td>
				{error ? (
					<Badge tone="bad" title={error}>
						Unavailable
					</Badge>
				) : data ? (
					<Status info={data.info} />
				) : (
					<i class="pending" aria-busy="true" />
				)}
			</td>
			<td class="number wide">{data && count(data.info.points_count)}</td>
			<td class="wide muted">{data && <VectorSummary info={data.info} />}</td>
			<td class="number wide">{data?.hasSizes && bytes(data.size)}</td>
			<td class="number wide">{data?.hasSizes && count(data.pending)}</td>
			<td class="actions">
				<Button
					kind="quiet"
					icon="alias"
					label="Aliases"
					blocked={lack("manage")}
					onClick={() => open(<AliasDialog name={name} onChange={onChange} />)}
				/>
				{!data?.info.attached_table && (
					<Button kind="quiet" icon="trash" label="Delete" blocked={lack("manage")} onClick={remove} />
				)}
			</td>
		</tr>
	);
}

export function Collections() {
	const [round, setRound] = useState(0),
		[typed, setTyped] = useState(""),
		[text, setText] = useState("");
	const list = useLoad(loadList, [round]);
	const { shown, pager, rewind } = usePages(
		(list.data ?? []).filter(({ name, aliases }) => [name, ...aliases].some((word) => contains(word, text))),
		PAGE,
	);
	// Each new row makes requests, so the list waits for a pause in typing.
	useEffect(() => {
		if (typed === text) return;
		const timer = setTimeout(() => {
			setText(typed);
			rewind();
		}, 150);
		return () => clearTimeout(timer);
	}, [typed]);
	const refresh = () => setRound((old) => old + 1);
	const starters = (
		<>
			<UploadButton />
			<Button kind="primary" icon="plus" blocked={lack("manage")} onClick={() => open(<CreateDialog />)}>
				New collection
			</Button>
		</>
	);
	const isEmpty = list.data?.length === 0;
	return (
		<>
			<PageHead
				title="Collections"
				about={list.data && (isEmpty ? "Points and their vectors live here" : plural(list.data.length, "collection"))}
			>
				{!isEmpty && starters}
			</PageHead>
			<Card
				tools={
					!isEmpty && (
						<>
							<Finder label="Find a collection or alias" value={typed} onChange={setTyped} />
							<span class="grow" />
							<Button icon="refresh" label="Refresh" onClick={refresh} />
						</>
					)
				}
			>
				<Await of={list} rows={5}>
					{() =>
						isEmpty ? (
							<Empty
								icon="collections"
								title="No collections yet"
								text="Create one, or bring one over from Qdrant with its snapshot file."
							>
								<SampleButton />
								{starters}
							</Empty>
						) : shown.length === 0 ? (
							<Empty icon="search" title="No collection has that name" text="Try a shorter part of the name." />
						) : (
							<div class="collections">
								<Table heads={["Name", "Status", "~>Points", "~Vectors", "~>Size", "~>Pending", ""]}>
									{shown.map((entry) => (
										<Row key={entry.name} {...entry} round={round} onChange={list.reload} />
									))}
								</Table>
							</div>
						)
					}
				</Await>
				{pager}
			</Card>
		</>
	);
}
