// slow.tsx: the node's longest requests, each with its steps.
import { lack } from "../../access";
import { get } from "../../api";
import { count, duration, moment } from "../../data/format";
import { pretty } from "../../data/json";
import { useLoad } from "../../hooks";
import { Code } from "../../parts/code";
import { Button } from "../../parts/controls";
import { closeDialog, Dialog, open } from "../../parts/dialog";
import { Await, Card, Name, Table } from "../../parts/layout";
import { type Span, Spans } from "../../parts/spans";

type Slow = {
	collection_name: string;
	duration: number;
	datetime: string;
	request_name: string;
	approx_count: number;
	request_body: unknown;
	trace_id: string;
	spans: Span;
};

const Details = ({ request }: { request: Slow }) => (
	<Dialog kind="broad" title={`${request.request_name}: ${duration(request.duration)}`} onClose={closeDialog}>
		<div class="body stack">
			<Card>
				<Spans root={request.spans} />
			</Card>
			<Code>{pretty(request.request_body)}</Code>
			<small>Long lists and texts are cut. The trace's id is {request.trace_id}.</small>
		</div>
	</Dialog>
);

export function SlowRequests() {
	const blocked = lack("manage");
	const slow = useLoad(
		async (signal) =>
			blocked ? [] : (await get<{ requests: Slow[] }>("/profiler/slow_requests?limit=10", signal)).requests,
		[],
	);
	const row = (request: Slow) => (
		<tr key={request.trace_id}>
			<td>
				<button type="button" class="link" onClick={() => open(<Details request={request} />)}>
					{request.request_name}
				</button>
			</td>
			<td class="main">
				<Name>{request.collection_name}</Name>
			</td>
			<td class="wide muted">{moment(request.datetime)}</td>
			<td class="number wide">{count(request.approx_count)}</td>
			<td class="number">{duration(request.duration)}</td>
		</tr>
	);
	return (
		<Card title="Slowest requests" tools={!blocked && <Button icon="refresh" label="Refresh" onClick={slow.reload} />}>
			<Await of={slow}>
				{(requests) =>
					requests.length === 0 ? (
						<p class="body muted">{blocked ?? "No request has taken 50 ms since the start."}</p>
					) : (
						<Table heads={["Request", "Collection", "~When", "~>Times", ">Duration"]}>{requests.map(row)}</Table>
					)
				}
			</Await>
		</Card>
	);
}
