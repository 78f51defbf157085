// shards.tsx: where the replicas of a collection lie, and which are on their way.
import { lack } from "../../access";
import { collectionLink } from "../../address";
import { call } from "../../api";
import { pathOf } from "../../data/collection";
import { stringify } from "../../data/json";
import type { ShardKey } from "../../data/types";
import { Button } from "../../parts/controls";
import { confirm, Quoted } from "../../parts/dialog";
import { Badge, Meter, Name, type Tone } from "../../parts/layout";
import { toast } from "../../parts/toasts";
import { failureOf, isAbsent, type Props, peerName } from "./names";

type Replica = { shard_id: number; shard_key?: ShardKey; peer_id?: number; state: string };
type Transfer = { shard_id: number; to_shard_id?: number; from: number; to: number; sync: boolean; comment?: string };
export type Shards = {
	name: string;
	local_shards: Replica[];
	remote_shards: Replica[];
	shard_transfers: Transfer[];
	resharding_operations?: { direction: string }[];
};

export const replicasOf = (shards: Shards) => [...shards.local_shards, ...shards.remote_shards];
export const needsAttention = (shards: Shards) =>
	shards.shard_transfers.length > 0 ||
	replicasOf(shards).some(({ state }) => state !== "Active" && state !== "Listener");
const TONES: Record<string, Tone> = { Active: "good", Listener: "plain", Dead: "bad", Absent: "bad" };

export function ShardRow({ cluster, peers, shards }: { peers: number[]; cluster: Props["cluster"]; shards: Shards }) {
	const badge = ({ shard_id, shard_key, state }: Replica, peer: number) => {
		const word = isAbsent(cluster, peer)
			? "Absent"
			: state === "Active" && failureOf(cluster, peer) !== undefined
				? "Unreachable"
				: state;
		return (
			<Badge key={shard_id} tone={TONES[word] ?? "warn"} title={`Shard ${shard_id} is ${word}`}>
				#{shard_id}
				{shard_key !== undefined && <Name>{`· key ${stringify(shard_key)}`}</Name>}
				{word !== "Active" && <b>{word}</b>}
			</Badge>
		);
	};
	return (
		<tr>
			<td>
				<div class="line">
					<a class="strong" href={collectionLink(shards.name, "indexes")}>
						<Name>{shards.name}</Name>
					</a>
					{shards.resharding_operations?.[0] && <Badge tone="warn">Resharding</Badge>}
				</div>
			</td>
			{peers.map((peer) => (
				<td key={peer}>
					<div class="row replicas">
						{replicasOf(shards)
							.filter((replica) => (replica.peer_id ?? cluster.peer_id) === peer)
							.map((replica) => badge(replica, peer))}
					</div>
				</td>
			))}
		</tr>
	);
}

export function TransferRow({ cluster, onChange, name, transfer }: Props & { name: string; transfer: Transfer }) {
	const { shard_id, to_shard_id, from, to, sync, comment } = transfer,
		[, done, total] = /\((\d+)\/([1-9]\d*)\)/.exec(comment ?? "") ?? [];
	const abort = () =>
		confirm({
			title: "Abort the transfer?",
			verb: "Abort",
			text:
				to_shard_id !== undefined
					? "This also ends the resharding or promotion that the transfer belongs to."
					: sync
						? "The new replica is marked dead, and the cluster then repairs it."
						: "The new replica is dropped, and the old one stays.",
			action: async () => {
				await call("POST", `${pathOf(name)}/cluster`, {
					abort_transfer: { shard_id, to_shard_id, from_peer_id: from, to_peer_id: to },
				});
				toast("The transfer is aborted.");
				onChange();
			},
		});
	return (
		<li>
			<div class="stack tight grow">
				<p>
					{sync ? "Copying" : "Moving"} shard {shard_id} of <Quoted>{name}</Quoted> from {peerName(cluster, from)} to{" "}
					{peerName(cluster, to)}
				</p>
				<Meter label="Progress of the transfer" share={total ? Number(done) / Number(total) : undefined} />
				<small>{comment ?? "Starting"}</small>
			</div>
			<Button blocked={lack("manage")} onClick={abort}>
				Abort
			</Button>
		</li>
	);
}
