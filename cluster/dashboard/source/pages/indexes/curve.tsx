// curve.tsx: draws recall against hnsw_ef, with one line for each limit.
import { percent } from "../../data/format";
import type { IndexRecall } from "../../data/types";

const distinct = (values: number[]) => [...new Set(values)].sort((a, b) => a - b);
/** Places are percentages, so the drawing fits any width and its text keeps its size. */
const placeOf = (value: number, from: number, to: number) =>
	`${from === to ? 50 : (100 * (value - from)) / (to - from)}%`;

export function RecallCurve({
	recall: { curve, hnsw_ef, expected_recall },
	target,
}: {
	recall: IndexRecall;
	target: number;
}) {
	const limits = distinct(curve.map((point) => point.limit)),
		efs = curve.map((point) => point.hnsw_ef).concat(hnsw_ef ?? []),
		[left, right] = [Math.min(...efs), Math.max(...efs)],
		bottom = Math.floor(10 * Math.min(0.9, target, ...curve.map((point) => point.recall))) / 10;
	const x = (ef: number) => placeOf(Math.log(ef), Math.log(left), Math.log(right)),
		y = (recall: number) => placeOf(recall, 1, bottom);
	const ticks = Array.from({ length: Math.floor(Math.log2(right / left)) + 1 }, (_, step) => left * 2 ** step);
	return (
		<figure class="curve">
			<svg role="img" aria-label="Recall against hnsw_ef">
				{[0, 1, 2, 3, 4, 5]
					.map((step) => bottom + ((1 - bottom) * step) / 5)
					.map((recall) => (
						<g key={recall} class="grid">
							<line x2="100%" y1={y(recall)} y2={y(recall)} />
							<text x={-10} y={y(recall)} dy={4} text-anchor="end">
								{percent(recall)}
							</text>
						</g>
					))}
				{ticks.map((ef) => (
					<text key={ef} x={x(ef)} y="100%" dy={18} text-anchor="middle">
						{ef}
					</text>
				))}
				<text x="50%" y="100%" dy={34} text-anchor="middle">
					hnsw_ef
				</text>
				<line class="target" x2="100%" y1={y(target)} y2={y(target)} />
				{limits.map((limit) => (
					<g key={limit} data-limit={limit}>
						{curve
							.filter((point) => point.limit === limit)
							.map((point, place, points) => {
								const next = points[place + 1] ?? point;
								return (
									<g key={point.hnsw_ef}>
										<title>{`${percent(point.recall)} at hnsw_ef ${point.hnsw_ef}`}</title>
										<line x1={x(point.hnsw_ef)} y1={y(point.recall)} x2={x(next.hnsw_ef)} y2={y(next.recall)} />
										<circle cx={x(point.hnsw_ef)} cy={y(point.recall)} r={3} />
									</g>
								);
							})}
					</g>
				))}
				{hnsw_ef !== null && <circle class="default" cx={x(hnsw_ef)} cy={y(expected_recall)} r={6} />}
			</svg>
			<figcaption>
				{limits.map((limit) => (
					<span key={limit}>
						<b data-limit={limit}>●</b> limit {limit}
					</span>
				))}
				<span>- - target</span>
				{hnsw_ef !== null && <span>○ default search</span>}
			</figcaption>
		</figure>
	);
}
