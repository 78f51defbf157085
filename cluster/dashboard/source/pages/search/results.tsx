// results.tsx: the approximate and the exact answer, side by side.

import type { Answer } from "../../api";
import { duration, percent, shortId } from "../../data/format";
import { gist } from "../../data/payload";
import type { Point } from "../../data/types";
import { pointKey, pointLink } from "../../filter/scope";
import { Badge, Card, Empty, Notice, Skeleton, Stat } from "../../parts/layout";
import { compare } from "./recall";

export type Found = Answer<{ points: Point[] }>;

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
								<bdi class="title">{title}</bdi>
								<small class="name">
									<span class="id" title={String(point.id)}>
										{shortId(point.id)}
									</span>{" "}
									{rest}
								</small>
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
	isRaised,
	error,
}: {
	ef: number;
	isRaised: boolean;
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
				<Stat label="hnsw_ef" note={isRaised ? "or more, if the recall needs it" : "more finds more, and takes longer"}>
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
