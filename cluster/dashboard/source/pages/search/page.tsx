// page.tsx: runs a search approximately, then exactly, and shows its results, plan and code.

import { useMemo, useState } from "preact/hooks";
import { address } from "../../address";
import { get, read } from "../../api";
import { type Collection, limitsOf, type Target, targetsOf, timeoutOf, whyExact } from "../../data/collection";
import { stringify } from "../../data/json";
import type { Point, ReplicaHealth } from "../../data/types";
import { scope } from "../../filter/scope";
import { useLoad } from "../../hooks";
import { Segments, Select } from "../../parts/controls";
import { Await, Card, Empty } from "../../parts/layout";
import { bodyOf, efOf, raisesEf, type SearchRequest } from "../../snippets/request";
import { pointChanges } from "../points/drawer";
import { ExampleText } from "./example";
import { isApproximate, type Question, SearchForm } from "./form";
import { QueryPlan } from "./plan";
import { Comparison, SingleResult } from "./results";
import { Snippets } from "./snippets";

const WAYS = [
	["both", "Approximate and exact"],
	["approximate", "Approximate only"],
	["exact", "Exact only"],
] as const;

function Searcher({ collection, first }: { collection: Collection; first: Target }) {
	const [question, setQuestion] = useState<Question>();
	const [wanted, setWay] = useState<(typeof WAYS)[number][0]>("both"),
		[view, setView] = useState<"Results" | "Plan" | "Code">("Results");
	// The indexes of an attached table can need manage access, and do not decide how it is searched.
	const health = useLoad(
		async (signal) =>
			collection.info.attached_table
				? undefined
				: await get<{ replicas: ReplicaHealth[] }>(
						`${collection.path}/inspect/indexes${timeoutOf(collection.info, 5)}`,
						signal,
					),
		[],
	);
	const exactness = (target: Target) =>
			isApproximate(target) && whyExact(collection.info, health.data?.replicas ?? [], target.name),
		usesIndex = (target: Target) => isApproximate(target) && !exactness(target);
	const hasChoice = question !== undefined && usesIndex(question.target),
		{ allowsExact } = limitsOf(collection.info);
	const way = hasChoice && allowsExact ? wanted : "approximate";
	const request = useMemo(
		() => question && { ...question, ...scope(), exact: way === "exact" },
		[question, way, stringify(scope())],
	);
	const body = useMemo(() => request && bodyOf(request), [request]);
	const run = (search: SearchRequest, signal: AbortSignal) =>
		read<{ points: Point[] }>(`${collection.path}/points/query${timeoutOf(collection.info)}`, bodyOf(search), signal);
	const main = useLoad(
		async (signal) => request && { request, way, found: await run(request, signal) },
		[request, pointChanges.value],
	);
	// One after the other, so that neither takes the other's time.
	const second = useLoad(
		async (signal) =>
			main.data?.way === "both"
				? { beside: main.data, found: await run({ ...main.data.request, exact: true }, signal) }
				: undefined,
		[main.data],
	);
	const exact = second.data?.beside === main.data ? second.data?.found : undefined;
	return (
		<>
			<SearchForm
				collection={collection}
				first={first}
				isBusy={Boolean(question) && main.isLoading}
				onAsk={setQuestion}
			/>
			{!request ? (
				<Card>
					<Empty
						icon="search"
						title="Search, and see what the index finds"
						text="Enter an example above, or take a random point. You get the results beside the exact ones, the plan, and the code."
					/>
				</Card>
			) : (
				<>
					<div class="row">
						<Segments label="View" value={view} options={["Results", "Plan", "Code"]} onChange={setView} />
						<ExampleText collection={collection} request={request} />
						{exactness(request.target) && <span class="muted">{exactness(request.target)}</span>}
						{hasChoice &&
							(allowsExact ? (
								<Select label="Way of searching" value={way} options={WAYS} onChange={setWay} />
							) : (
								<span class="muted">Strict mode forbids exact searches, so there is no recall.</span>
							))}
					</div>
					{view === "Results" && (
						<Await of={main} rows={8}>
							{(answer) =>
								answer &&
								(answer.way === "both" ? (
									<Comparison
										approximate={answer.found}
										exact={exact}
										ef={efOf(answer.request, collection.info)}
										isRaised={raisesEf(answer.request, collection.info)}
										error={second.error}
									/>
								) : (
									<SingleResult
										found={answer.found}
										title={answer.way === "approximate" && usesIndex(answer.request.target) ? "Approximate" : "Exact"}
									/>
								))
							}
						</Await>
					)}
					{view === "Plan" && <QueryPlan collection={collection} body={body} />}
					{view === "Code" && <Snippets collection={collection} request={request} />}
				</>
			)}
		</>
	);
}

export function Search({ collection }: { collection: Collection }) {
	const [first] = targetsOf(collection.info),
		{ like, using } = address.value.parameters;
	if (!first)
		return (
			<Card>
				<Empty
					icon="search"
					title="This collection has no vectors"
					text="Filter it under Points. To rank it by words, create a text index with BM25 under Indexes."
				/>
			</Card>
		);
	return <Searcher key={`${like} ${using}`} collection={collection} first={first} />;
}
