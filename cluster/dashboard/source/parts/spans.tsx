// spans.tsx: a request's steps as a tree on a time line, with PostgreSQL's plan below each statement.
import type { ComponentChildren } from "preact";
import { duration, plural } from "../data/format";
import { type Json, type JsonObject, preview } from "../data/json";
import { Code } from "./code";
import { Facts, Notice } from "./layout";

type PlanNode = JsonObject & { Plans?: PlanNode[] };
export type Span = {
	name: string;
	start: number;
	duration: number;
	attributes: JsonObject;
	error?: string;
	plan?: { Plan: PlanNode }[];
	children: Span[];
};

type StepProps = {
	name: string;
	note: string;
	start: number;
	seconds: number;
	total: number;
	depth: number;
	kind?: string;
	children: ComponentChildren;
};

function Step({ name, note, start, seconds, total, depth, kind = "", children }: StepProps) {
	const share = (part: number) => `${Math.min(100, (100 * part) / total)}%`;
	return (
		<details class={`step ${kind}`} style={{ "--depth": String(depth) }}>
			<summary>
				<span class="name" title={name}>
					{name} <small>{note}</small>
				</span>
				<span class="track">
					<i style={{ left: share(start), width: share(seconds) }} />
				</span>
				<span class="number">{duration(seconds)}</span>
			</summary>
			<div class="stack">{children}</div>
		</details>
	);
}

const facts = (entries: [string, Json | undefined][]) => (
	<Facts of={entries.map(([name, value]) => [name, preview(value, 2000)])} />
);

function Plan({ node, start, total, depth }: { node: PlanNode; start: number; total: number; depth: number }) {
	const loops = Number(node["Actual Loops"]);
	const note = [node.Strategy, node["Index Name"], plural(Number(node["Actual Rows"]) * loops, "row")]
		.filter(Boolean)
		.join(" · ");
	const telling = Object.entries(node).filter(
		([name, value]) => value && !["Plans", "Node Type", "Alias", "Parent Relationship"].includes(name),
	);
	return (
		<>
			<Step
				kind="plan"
				name={String(node["Custom Plan Provider"] ?? node["Node Type"])}
				seconds={(Number(node["Actual Total Time"]) * loops) / 1000}
				{...{ note, start, total, depth }}
			>
				{facts(telling)}
			</Step>
			{node.Plans?.map((child, place) => (
				<Plan key={place} node={child} start={start} total={total} depth={depth + 1} />
			))}
		</>
	);
}

function Branch({ span, total, depth }: { span: Span; total: number; depth: number }) {
	const { "db.query.text": statement, ...attributes } = span.attributes;
	const rows = attributes["db.response.returned_rows"] ?? attributes["vecext.points"];
	const isRerun = span.name === "EXPLAIN";
	const note = isRerun
		? "second run, for the plan"
		: [
				attributes["vecext.exact"] && "exact",
				attributes["vecext.waits_for"],
				rows !== undefined && plural(Number(rows), "row"),
			]
				.filter(Boolean)
				.join(" · ");
	const plan = span.plan?.[0]?.Plan;
	return (
		<>
			<Step
				kind={span.error ? "failed" : isRerun ? "rerun" : ""}
				name={span.name}
				start={span.start}
				seconds={span.duration}
				{...{ note, total, depth }}
			>
				<Notice>{span.error}</Notice>
				{statement && <Code>{String(statement)}</Code>}
				{facts([["Began after", duration(span.start)], ...Object.entries(attributes)])}
			</Step>
			{plan && <Plan node={plan} start={span.start} total={total} depth={depth + 1} />}
			{span.children.map((child, place) => (
				<Branch key={place} span={child} total={total} depth={depth + 1} />
			))}
		</>
	);
}

export const Spans = ({ root }: { root: Span }) => (
	<div class="steps">
		<Branch span={root} total={root.duration} depth={0} />
	</div>
);
