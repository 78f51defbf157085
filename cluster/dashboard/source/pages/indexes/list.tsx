// list.tsx: one row for each index, which opens to its replicas.
import { useState } from "preact/hooks";
import { type Collection, vectorLabel } from "../../data/collection";
import { bytes, count, percent, plural, rounded, sum } from "../../data/format";
import { preview } from "../../data/json";
import type { IndexHealth, ReplicaHealth } from "../../data/types";
import { Code } from "../../parts/code";
import { Badge, Empty, Facts, Meter, Name, Notice, type Tone } from "../../parts/layout";
import { DropIndexButton } from "./payload";

type Copy = IndexHealth & { place: string };

/** The worst comes first. */
const STATES: [IndexHealth["state"], Tone, string][] = [
	["failed", "bad", "Failed"],
	["invalid", "bad", "Invalid"],
	["missing", "bad", "Missing"],
	["building", "warn", "Building"],
	["queued", "warn", "Queued"],
	["none", "plain", "No index"],
	["ready", "good", "Ready"],
];
/** docs/sql/quantization.md advises a rebuild above this. */
const WORN_ERROR_RATIO = 2;

function copiesByIndex(replicas: ReplicaHealth[]) {
	const groups = new Map<string, [Copy, ...Copy[]]>(),
		isCluster = new Set(replicas.map((replica) => replica.peer_id)).size > 1;
	for (const { shard_id, peer_id, indexes } of replicas)
		for (const index of indexes) {
			const key = `${index.kind} ${index.name}`,
				copy = { ...index, place: `Shard ${shard_id}${isCluster ? ` on peer ${peer_id}` : ""}` };
			if (!groups.get(key)?.push(copy)) groups.set(key, [copy]);
		}
	return groups;
}

function Replica({ copy, deep }: { copy: Copy; deep?: Copy }) {
	const figures = Object.entries(deep?.stats ?? {}).filter(([, value]) => value !== null);
	return (
		<div class="stack tight">
			<p>
				<b>{copy.place}</b>{" "}
				<span class="muted">
					{copy.state}
					{copy.bytes !== null && `, ${bytes(copy.bytes)}`}
					{copy.progress && `, ${copy.progress.phase}`}
				</span>
			</p>
			<Notice>{copy.error}</Notice>
			{Number(deep?.stats?.error_ratio) > WORN_ERROR_RATIO && (
				<Notice tone="warn">
					The codes no longer fit the data well. Measure the recall, and rebuild the index if it is low.
				</Notice>
			)}
			{copy.definition && <Code>{copy.definition}</Code>}
			{figures.length > 0 && (
				<Facts
					of={figures.map(([name, value]) => [name, typeof value === "number" ? rounded(value) : preview(value)])}
				/>
			)}
		</div>
	);
}

function Index({ collection, copies, deep }: { collection: Collection; copies: [Copy, ...Copy[]]; deep?: Copy[] }) {
	const [{ kind, name, method }] = copies,
		[state, tone, label] = STATES.find(([state]) => copies.some((copy) => copy.state === state)) ?? [
			"none",
			"plain",
			"Unknown",
		];
	const total = sum(copies.map((copy) => copy.progress?.total)),
		share = total > 0 ? sum(copies.map((copy) => copy.progress?.done)) / total : undefined;
	// Statistics open it, until the user decides otherwise.
	const [isChosen, setChosen] = useState<boolean>(),
		isOpen = isChosen ?? Boolean(deep?.some((copy) => copy.stats));
	const isIdle = state === "ready" && copies.every((copy) => copy.is_searched === false);
	const what =
		kind === "payload"
			? `${collection.info.payload_schema[name]?.data_type ?? "payload"} filter`
			: kind === "bm25"
				? "BM25 ranking"
				: [kind, method].filter(Boolean).join(", ");
	return (
		<details class="index" open={isOpen} onToggle={(event) => setChosen(event.currentTarget.open)}>
			<summary>
				<span class="strong line">
					<Name>{vectorLabel(name)}</Name>
				</span>
				<span class="muted wide name">{what}</span>
				<span>
					{isIdle ? (
						<Badge>Not needed yet</Badge>
					) : (
						<Badge tone={tone}>
							{label}
							{share !== undefined && ` ${percent(share)}`}
						</Badge>
					)}
				</span>
				<span class="number">{bytes(sum(copies.map((copy) => copy.bytes)))}</span>
				<span class="number muted wide">
					{copies[0].pending_rows !== null && `${count(sum(copies.map((copy) => copy.pending_rows)))} pending`}
				</span>
				<span class="number muted wide">{plural(sum(copies.map((copy) => copy.scans)), "scan")}</span>
				{state === "building" && <Meter share={share} label="Progress of the build" />}
			</summary>
			<div class="body stack">
				{isIdle && <p class="muted">Searches compare all vectors while the shards are below the indexing threshold.</p>}
				{isOpen &&
					copies.map((copy) => (
						<Replica key={copy.place} copy={copy} deep={deep?.find(({ place }) => place === copy.place)} />
					))}
				{kind === "payload" && (
					<div class="row">
						<DropIndexButton collection={collection} field={name} />
					</div>
				)}
			</div>
		</details>
	);
}

export function IndexList({
	collection,
	replicas,
	stats = [],
}: {
	collection: Collection;
	replicas: ReplicaHealth[];
	stats?: ReplicaHealth[];
}) {
	const groups = [...copiesByIndex(replicas)],
		deep = copiesByIndex(stats);
	if (groups.length === 0)
		return <Empty icon="indexes" title="No indexes" text="Create a payload index for each field that you filter by." />;
	return (
		<>
			{groups.map(([key, copies]) => (
				<Index key={key} collection={collection} copies={copies} deep={deep.get(key)} />
			))}
		</>
	);
}
