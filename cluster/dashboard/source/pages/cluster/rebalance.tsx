// rebalance.tsx: shows the plan of a rebalancing before it starts, and then its progress.
import { lack } from "../../access";
import { call } from "../../api";
import { bytes, plural } from "../../data/format";
import { useLoad } from "../../hooks";
import { Button } from "../../parts/controls";
import { confirm, FormDialog } from "../../parts/dialog";
import { Await, Card, Meter, Name, Notice, Table } from "../../parts/layout";
import { toast } from "../../parts/toasts";
import { type Props, peerName } from "./names";

type Move = {
	collection: string;
	shard_id: number;
	from_peer_id: number;
	to_peer_id: number;
	sync: boolean;
	bytes: number;
};
export type Rebalancing = {
	status: string;
	moves_total: number;
	moves_done: number;
	bytes_total: number;
	error?: string;
	moves: Move[];
};
const LISTED = 50;

export function RebalanceDialog({ cluster, onChange, title, request }: Props & { title: string; request: object }) {
	const plan = useLoad(
		(signal) => call<Rebalancing>("POST", "/cluster/rebalance", { ...request, dry_run: true }, signal),
		[],
	);
	const start = async () => {
		await call("POST", "/cluster/rebalance", request);
		toast("The transfers have begun.");
		onChange();
	};
	const row = (move: Move, place: number) => (
		<tr key={place}>
			<td class="main">
				<Name>{move.collection}</Name>
			</td>
			<td>
				{move.sync ? "Copy" : "Move"} shard {move.shard_id}
			</td>
			<td class="wide muted">{peerName(cluster, move.from_peer_id)}</td>
			<td>{peerName(cluster, move.to_peer_id)}</td>
		</tr>
	);
	return (
		<FormDialog title={title} kind="broad" verb="Start" disabled={!plan.data?.moves_total} onSubmit={start}>
			<Await of={plan}>
				{({ moves, moves_total, bytes_total }) =>
					moves_total === 0 ? (
						<p>No shard needs to move.</p>
					) : (
						<>
							<p>
								This takes {plural(moves_total, "transfer")} of {bytes(bytes_total)} in all, one at a time. Clients can
								keep working.{moves_total > LISTED && ` These are the first ${LISTED}.`}
							</p>
							<Card>
								<Table heads={["Collection", "Step", "~From", "To"]}>{moves.slice(0, LISTED).map(row)}</Table>
							</Card>
						</>
					)
				}
			</Await>
		</FormDialog>
	);
}

export function RebalanceProgress({ last, onChange }: { last: Rebalancing | null; onChange: () => void }) {
	if (last?.status === "failed") return <Notice>The last rebalancing failed: {last.error}</Notice>;
	if (last?.status !== "running") return null;
	const stop = () =>
		confirm({
			title: "Stop the rebalancing?",
			verb: "Stop",
			text: "The running transfer is aborted. Finished moves stay.",
			action: () => call("DELETE", "/cluster/rebalance").then(onChange),
		});
	return (
		<Card
			title="Rebalancing"
			tools={
				<Button blocked={lack("manage")} onClick={stop}>
					Stop
				</Button>
			}
		>
			<div class="body stack tight">
				<Meter label="Rebalancing" share={last.moves_done / last.moves_total} />
				<small>
					{last.moves_done} of {plural(last.moves_total, "transfer")} done
				</small>
			</div>
		</Card>
	);
}
