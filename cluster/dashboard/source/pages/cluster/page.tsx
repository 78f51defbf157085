// page.tsx: the cluster's peers and shards, with the usual repairs.
import { useState } from "preact/hooks";
import { lack } from "../../access";
import { get } from "../../api";
import { plural } from "../../data/format";
import type { ClusterStatus } from "../../data/types";
import { useLoad } from "../../hooks";
import { Code } from "../../parts/code";
import { Button } from "../../parts/controls";
import { open } from "../../parts/dialog";
import { Await, Card, Empty, Notice, PageHead } from "../../parts/layout";
import { Liveness } from "../node/page";
import { PeerList } from "./peers";
import { Placement } from "./placement";
import { RebalanceDialog, RebalanceProgress, type Rebalancing } from "./rebalance";

async function loadCluster(signal: AbortSignal) {
	const status = await get<ClusterStatus>("/cluster", signal),
		cluster = status.status === "enabled" ? status : undefined;
	return { cluster, last: cluster ? await get<Rebalancing | null>("/cluster/rebalance", signal) : null };
}

const Alone = () => (
	<Card>
		<Empty
			icon="cluster"
			title="This node runs alone"
			text="To spread collections over several machines, back it up and restart it with an address. Then let the others join."
		>
			<Code>{"vecextd --uri http://a:6335\nvecextd --uri http://b:6335 --bootstrap http://a:6335"}</Code>
		</Empty>
	</Card>
);

function Overview() {
	const [round, setRound] = useState(0),
		onChange = () => setRound((old) => old + 1);
	const loaded = useLoad(loadCluster, [round], ({ cluster, last }) =>
			!cluster ? 0 : last?.status === "running" ? 1500 : 5000,
		),
		peers = loaded.data?.cluster;
	const fix = (title: string, request: object) =>
		peers && (
			<Button
				blocked={lack("manage")}
				onClick={() => open(<RebalanceDialog cluster={peers} {...{ onChange, title, request }} />)}
			>
				{title}
			</Button>
		);
	return (
		<>
			<PageHead
				title="Cluster"
				about={loaded.data && (peers ? plural(Object.keys(peers.peers).length, "peer") : "A single node")}
			>
				{peers && <Liveness />}
				{fix("Restore replicas", { restore_replicas: true })}
				{fix("Rebalance", {})}
			</PageHead>
			<Await of={loaded} rows={5}>
				{({ cluster, last }) =>
					!cluster ? (
						<Alone />
					) : (
						<>
							{cluster.raft_info.leader === null && (
								<Notice>
									This peer sees no majority. Collections cannot change and no replica can take over. Start the missing
									peers.
								</Notice>
							)}
							<PeerList cluster={cluster} onChange={onChange} />
							<RebalanceProgress last={last} onChange={onChange} />
							<Placement cluster={cluster} onChange={onChange} round={round} />
						</>
					)
				}
			</Await>
		</>
	);
}

export function Cluster() {
	const blocked = lack("globalRead");
	return blocked ? (
		<>
			<PageHead title="Cluster" about="Peers and shards" />
			<Card>
				<Empty icon="key" title="This key cannot see the cluster" text={blocked} />
			</Card>
		</>
	) : (
		<Overview />
	);
}
