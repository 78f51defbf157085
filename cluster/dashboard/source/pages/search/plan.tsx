// plan.tsx: runs a query again and shows where its time goes.
import { lack } from "../../access";
import { call } from "../../api";
import { type Collection, timeoutOf } from "../../data/collection";
import { useLoad } from "../../hooks";
import { Await, Card, Notice } from "../../parts/layout";
import { type Span, Spans } from "../../parts/spans";

/** A new `body` object runs the query anew. */
export function QueryPlan({ collection: { name, path, info }, body }: { collection: Collection; body: unknown }) {
	const blocked = lack("readAll", name);
	const plan = useLoad(
		async (signal) =>
			blocked ? undefined : call<{ spans: Span }>("POST", `${path}/inspect/query${timeoutOf(info)}`, body, signal),
		[body],
	);
	return (
		<Card title="Plan" tools={<span class="muted">Open a step for its details.</span>}>
			{blocked ? (
				<Notice tone="plain">{blocked}</Notice>
			) : (
				<Await of={plan} rows={5}>
					{(answer) => answer && <Spans root={answer.spans} />}
				</Await>
			)}
		</Card>
	);
}
