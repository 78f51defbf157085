// placement.tsx: the transfers and replicas of the collections, a page at a time.
import { useState } from "preact/hooks";
import { ApiError, collectionNames, get } from "../../api";
import { pathOf } from "../../data/collection";
import { plural } from "../../data/format";
import { useLoad } from "../../hooks";
import { Check, contains, Finder, usePages } from "../../parts/controls";
import { Await, Card, Meter, Notice, Table } from "../../parts/layout";
import { isAbsent, type Props, peerName } from "./names";
import { AbsentPeer } from "./peers";
import { needsAttention, replicasOf, ShardRow, type Shards, TransferRow } from "./shards";

const PAGE = 20;

async function loadShards(names: string[], signal: AbortSignal): Promise<Shards[]> {
	const one = (name: string) =>
		get<Shards>(`${pathOf(name)}/cluster`, signal).then(
			(shards) => [{ ...shards, name }],
			(error) => {
				if (error instanceof ApiError && error.status === 404) return []; // deleted meanwhile
				throw error;
			},
		);
	return (await Promise.all(names.map(one))).flat();
}

/** Asks about every collection, so it runs once and only on request. */
async function troubledAmong(names: string[], progress: (share: number) => void, signal: AbortSignal) {
	const troubled: string[] = [];
	for (let start = 0; start < names.length; start += PAGE) {
		progress(start / names.length);
		troubled.push(
			...(await loadShards(names.slice(start, start + PAGE), signal)).filter(needsAttention).map(({ name }) => name),
		);
	}
	return troubled;
}

export function Placement({ cluster, onChange, round }: Props & { round: number }) {
	const [text, setText] = useState(""),
		[onlyTroubled, setOnlyTroubled] = useState(false),
		[scanned, setScanned] = useState(0);
	const names = useLoad(
		async (signal) =>
			onlyTroubled ? troubledAmong(await collectionNames(signal), setScanned, signal) : collectionNames(signal),
		[onlyTroubled],
	);
	const { shown, pager } = usePages(
		(names.data ?? []).filter((name) => contains(name, text)),
		PAGE,
	);
	const loaded = useLoad(
		async (signal) => names.data && loadShards(shown, signal),
		[shown.join("/"), names.data, round],
		(all) => (all?.some(needsAttention) ? 2000 : 5000),
	);
	const transfers = (loaded.data ?? []).flatMap(({ name, shard_transfers }) =>
		shard_transfers.map((transfer) => ({ name, transfer })),
	);
	const dead = (loaded.data ?? []).flatMap(replicasOf).filter(({ state }) => state === "Dead").length;
	const holders = (loaded.data ?? []).flatMap(replicasOf).flatMap(({ peer_id }) => peer_id ?? []);
	const peers = [...new Set([...Object.keys(cluster.peers).map(Number), ...holders])];
	const heads = ["Collection", ...peers.map((id) => peerName(cluster, id))];
	return (
		<>
			{peers
				.filter((id) => isAbsent(cluster, id))
				.map((id) => (
					<AbsentPeer key={id} {...{ cluster, onChange, id }} />
				))}
			{dead > 0 && (
				<Notice tone="warn">
					{plural(dead, "replica is", "replicas are")} dead. Start the peer, and it repairs itself. If the peer is lost,
					remove it and then restore the replicas.
				</Notice>
			)}
			{transfers.length > 0 && (
				<Card title="Transfers">
					<ul class="rows">
						{transfers.map((entry) => (
							<TransferRow
								key={`${entry.name} ${entry.transfer.shard_id} ${entry.transfer.to_shard_id} ${entry.transfer.to}`}
								{...{ cluster, onChange }}
								{...entry}
							/>
						))}
					</ul>
				</Card>
			)}
			<Card
				title="Shards"
				tools={
					<>
						<Check checked={onlyTroubled} onChange={setOnlyTroubled}>
							Only with transfers or faults
						</Check>
						<Finder label="Find a collection" value={text} onChange={setText} />
					</>
				}
			>
				{onlyTroubled && names.isLoading && (
					<div class="working">
						<Meter label="Collections checked" share={scanned} />
					</div>
				)}
				<Notice retry={names.reload}>{names.error}</Notice>
				<Await of={loaded}>
					{(all = []) =>
						all.length === 0 ? (
							<p class="body muted">No collection was found.</p>
						) : (
							<div class="placement">
								<Table heads={heads}>
									{all.map((shards) => (
										<ShardRow key={shards.name} cluster={cluster} peers={peers} shards={shards} />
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
