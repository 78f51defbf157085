// peers.tsx: the peers as this one sees them.

import { useState } from "preact/hooks";
import { lack } from "../../access";
import { call } from "../../api";
import { Button, Check } from "../../parts/controls";
import { FormDialog, open, Quoted } from "../../parts/dialog";
import { Icon } from "../../parts/icon";
import { Badge, Card, Name, Table } from "../../parts/layout";
import { toast } from "../../parts/toasts";
import { failureOf, type Props, peerName } from "./names";
import { RebalanceDialog } from "./rebalance";

function RemoveDialog({ cluster, onChange, id }: Props & { id: number }) {
	const [force, setForce] = useState(false);
	const remove = async () => {
		await call("DELETE", `/cluster/peer/${id}?force=${force}`);
		toast("The peer is removed.");
		onChange();
	};
	return (
		<FormDialog title="Remove the peer?" verb="Remove" isDangerous onSubmit={remove}>
			<p>
				<Quoted>{peerName(cluster, id)}</Quoted> leaves the cluster, and can only join again with empty storage. If it
				runs, drain it first.
			</p>
			<Check checked={force} onChange={setForce}>
				Also drop its replicas. <b>A shard without another active replica loses its points.</b>
			</Check>
		</FormDialog>
	);
}

export const AbsentPeer = (props: Props & { id: number }) => (
	<div class="notice warn" role="note">
		<Icon name="alert" />
		<p>Peer {props.id} has replicas, but is not in the cluster. Let it join again, or remove it with its replicas.</p>
		<Button blocked={lack("manage")} onClick={() => open(<RemoveDialog {...props} />)}>
			Remove the absent peer
		</Button>
	</div>
);

export function PeerList(props: Props) {
	const { cluster } = props;
	const row = (id: number) => (
		<tr key={id}>
			<td class="main">
				<div class="line">
					<span class="strong line">
						<Name>{peerName(cluster, id)}</Name>
					</span>
					{id === cluster.peer_id && (
						<span class="wide">
							<Badge>This peer</Badge>
						</span>
					)}
					{id === cluster.raft_info.leader && (
						<span class="wide">
							<Badge tone="accent">Leader</Badge>
						</span>
					)}
				</div>
			</td>
			<td class="wide mono muted">{id}</td>
			<td>
				{failureOf(cluster, id) === undefined ? (
					<Badge tone="good">
						<i class="dot" />
						Up
					</Badge>
				) : (
					<Badge tone="bad" title={failureOf(cluster, id)}>
						<i class="dot" />
						Unreachable
					</Badge>
				)}
			</td>
			<td class="actions">
				<Button
					kind="quiet"
					blocked={lack("manage")}
					onClick={() => open(<RebalanceDialog {...props} title="Drain the peer" request={{ drain: [id] }} />)}
				>
					Drain
				</Button>
				<Button
					kind="quiet"
					icon="trash"
					label="Remove the peer"
					blocked={lack("manage")}
					onClick={() => open(<RemoveDialog {...props} id={id} />)}
				/>
			</td>
		</tr>
	);
	return (
		<Card title="Peers">
			<Table heads={["Address", "~Id", "State", ""]}>{Object.keys(cluster.peers).map(Number).map(row)}</Table>
		</Card>
	);
}
