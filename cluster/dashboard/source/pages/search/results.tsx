// results.tsx: the approximate and the exact answer, side by side.

import type { Answer } from "../../api";
import { duration, percent } from "../../data/format";
import { type JsonObject, preview } from "../../data/json";
import type { Point } from "../../data/types";
import { pointKey, pointLink } from "../../filter/scope";
import { Badge, Card, Empty, Notice, Skeleton, Stat } from "../../parts/layout";
import { compare } from "./recall";

export type Found = Answer<{ points: Point[] }>;

/** A text that names the point, and the rest of its payload. */
export function gist(payload?: JsonObject | null): [string, string] {
	const entries = Object.entries(payload ?? {}),
		texts = entries.filter(([, value]) => typeof value === "string");
	const main = texts.find(([key]) => /^(title|name|text|content|body)$/i.test(key)) ?? texts[0];
	return [
		preview(main?.[1]),
		entries
			.filter((entry) => entry !== main)
			.slice(0, 6)
			.map(([key, value]) => `${key}: ${preview(value, 40)}`)
			.join(" · "),
	];
}

function Hits({ points, marked = [], mark }: { points: Point[]; marked?: Point[]; mark?: string }) {
	if (points.length === 0)
		return <Empty icon="search" title="Nothing was found" text="Loosen the filter, or try another example." />;
	return (
		<ol class="hits">
			{points.map((point, place) => {
				const [title, rest] = gist(point.payload);
				return (
					<li key={pointKey(point)}>
						<a href={pointLink(point)} data-id={String(point.id)}>
							<small class="rank">{place + 1}</small>
							<div>
								<div class="line">
									<span class="id name">{String(point.id)}</span>
									<bdi class="name title">{title}</bdi>
								</div>
								<small class="name">{rest}</small>
							</div>
							{marked.includes(point) && <Badge tone="warn">{mark}</Badge>}
							<span class="score" title={String(point.score)}>
								{Number(point.score).toPrecision(4)}
							</span>
						</a>
					</li>
				);
			})}
		</ol>
	);
}

export function SingleResult({ found, title }: { found: Found; title: string }) {
	return (
		<Card title={title} tools={<span class="muted">{duration(found.time)}</span>}>
			<Hits points={found.result.points} />
		</Card>
	);
}

export function Comparison({
	approximate,
	exact,
	ef,
	error,
}: {
	ef: number;
	approximate: Found;
	exact?: Found;
	error?: string;
}) {
	const outcome = exact && compare(approximate.result.points, exact.result.points);
	return (
		<>
			<div class="stats">
				<Stat
					label="Recall"
					note={exact && outcome && `${outcome.hits} of the ${exact.result.points.length} nearest found`}
				>
					{outcome && percent(outcome.recall)}
				</Stat>
				<Stat label="Approximate search" note="time in the server">
					{duration(approximate.time)}
				</Stat>
				<Stat label="Exact search" note="time in the server">
					{exact && duration(exact.time)}
				</Stat>
				<Stat label="hnsw_ef" note="more finds more, and takes longer">
					{ef}
				</Stat>
			</div>
			<div class="pair">
				<Card title="Approximate">
					<Hits points={approximate.result.points} marked={outcome?.wrong} mark="too far" />
				</Card>
				<Card title="Exact">
					{exact ? (
						<Hits points={exact.result.points} marked={outcome?.missed} mark="missed" />
					) : error ? (
						<Notice>{error}</Notice>
					) : (
						<Skeleton rows={8} />
					)}
				</Card>
			</div>
		</>
	);
}
