// names.ts: how the screen Cluster speaks of peers.
import type { ClusterStatus } from "../../data/types";

export type Peers = Extract<ClusterStatus, { status: "enabled" }>;
export type Props = { cluster: Peers; onChange: () => void };

export const peerName = (cluster: Peers, id: number) =>
	cluster.peers[id]?.uri.replace(/^https?:\/\/|\/$/g, "") ?? `peer ${id}`;
/** After --reinit, replicas can lie on peers that the cluster does not list. */
export const isAbsent = (cluster: Peers, id: number) => !(id in cluster.peers);
export const failureOf = (cluster: Peers, id: number) =>
	cluster.message_send_failures[cluster.peers[id]?.uri ?? ""]?.latest_error;
