// page.tsx: the health of a collection's indexes, their recall, and the plan of any query.

import { useState } from "preact/hooks";
import { get } from "../../api";
import { type Collection, limitsOf, parseId, targetsOf, timeoutOf, vectorsOf } from "../../data/collection";
import { bytes, count, plural, sum } from "../../data/format";
import { type JsonObject, parseObject, pretty } from "../../data/json";
import type { ReplicaHealth } from "../../data/types";
import { useAction, useLoad } from "../../hooks";
import { Code, Editor } from "../../parts/code";
import { Button } from "../../parts/controls";
import { Await, Card, Notice, Stat } from "../../parts/layout";
import { randomVector } from "../points/add";
import { randomId } from "../search/form";
import { QueryPlan } from "../search/plan";
import { IndexList } from "./list";
import { NewIndexButton } from "./payload";
import { Recall } from "./recall";

type Health = { replicas: ReplicaHealth[] };
const indexesOf = ({ replicas }: Health) => replicas.flatMap((replica) => replica.indexes);
const isBuilding = (health: Health) =>
	indexesOf(health).some(({ state }) => state === "building" || state === "queued");

function Totals({ health }: { health?: Health }) {
	const indexes = health ? indexesOf(health) : [],
		ofPayloads = indexes.filter(({ kind }) => kind === "payload" || kind === "bm25");
	const payloadBytes = sum(ofPayloads.map((index) => index.bytes));
	return (
		<div class="stats">
			<Stat label="Tables" note="points and payloads">
				{health && bytes(sum(health.replicas.map((replica) => replica.table_bytes)))}
			</Stat>
			<Stat label="Vector indexes" note="of all replicas">
				{health && bytes(sum(indexes.map((index) => index.bytes)) - payloadBytes)}
			</Stat>
			<Stat label="Payload indexes" note="of all replicas">
				{health && bytes(payloadBytes)}
			</Stat>
			<Stat label="Pending rows" note="to merge, over all indexes">
				{health && count(sum(indexes.map((index) => index.pending_rows)))}
			</Stat>
		</div>
	);
}

function Absences({ replicas }: Health) {
	const errors = replicas.flatMap(({ error }) => error ?? []);
	return (
		<Notice tone="warn">
			{errors.length > 0 &&
				`${plural(errors.length, "replica is", "replicas are")} left out: ${[...new Set(errors)].join("; ")}.`}
		</Notice>
	);
}

function AnyPlan({ collection }: { collection: Collection }) {
	const [vector] = vectorsOf(collection.info),
		action = useAction(),
		[body, setBody] = useState<JsonObject>();
	const [typed, setText] = useState<string>();
	// A point's id is shorter than a vector, which is the fallback for a collection without points.
	const example = useLoad(async () => {
		const query = vector && (await randomId(collection, vector).then(parseId, () => randomVector(vector)));
		return pretty({ query, using: vector?.name || undefined, limit: Math.min(10, limitsOf(collection.info).results) });
	}, []);
	const text = typed ?? example.data ?? "";
	return (
		<>
			<Card title="Explain a query" tools={<span class="muted">Any body of points/query</span>}>
				<form
					class="body stack"
					onSubmit={(event) => {
						event.preventDefault();
						action.run(() => setBody(parseObject(text, "A query")));
					}}
				>
					<Editor label="Query" rows={4} value={text} onChange={setText} />
					<Notice>{action.error}</Notice>
					<div class="row">
						<Button submits icon="play" disabled={!text}>
							Explain
						</Button>
					</div>
				</form>
			</Card>
			{body && <QueryPlan collection={collection} body={body} />}
		</>
	);
}

export function Indexes({ collection }: { collection: Collection }) {
	const { path, info } = collection,
		deep = useAction(),
		[stats, setStats] = useState<ReplicaHealth[]>();
	const health = useLoad(
		(signal) => get<Health>(`${path}/inspect/indexes`, signal),
		[Object.keys(info.payload_schema).join()],
		(data) => (isBuilding(data) ? 2000 : 0),
	);
	const readAll = () =>
		deep.run(async (signal) =>
			setStats((await get<Health>(`${path}/inspect/indexes${timeoutOf(info, 600)}&full=true`, signal)).replicas),
		);
	const tools = (
		<>
			<Button
				icon="refresh"
				label="Refresh"
				onClick={() => {
					setStats(undefined);
					health.reload();
					collection.reload();
				}}
			/>
			<Button isBusy={deep.isBusy} onClick={readAll}>
				Read statistics
			</Button>
			{!info.attached_table && <NewIndexButton collection={collection} />}
		</>
	);
	return (
		<>
			<Totals health={health.data} />
			<Card title="Indexes" tools={tools}>
				<Notice>{deep.error}</Notice>
				{health.data && <Absences replicas={health.data.replicas} />}
				<Await of={health} rows={targetsOf(info).length + Object.keys(info.payload_schema).length}>
					{({ replicas }) => <IndexList collection={collection} replicas={replicas} stats={stats} />}
				</Await>
			</Card>
			<Recall collection={collection} replicas={health.data?.replicas} />
			<AnyPlan collection={collection} />
			<Card>
				<details class="fold">
					<summary>Configuration</summary>
					<Code>{pretty(info.config)}</Code>
				</details>
			</Card>
		</>
	);
}
