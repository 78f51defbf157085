// chart.tsx: lines over time.
import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { colour, theme } from "../state";

export type Line = { label: string; colour: string; values: (number | null)[] };
const HEIGHT = 190,
	LEAST_SECONDS = 30;
const spanOf = (first: number, last: number): [number, number] => [Math.min(first, last - LEAST_SECONDS), last];
const clock = (seconds: number) => new Date(seconds * 1000).toLocaleTimeString(undefined, { hour12: false });

export function Chart({ times, lines, format }: { times: number[]; lines: Line[]; format: (value: number) => string }) {
	const box = useRef<HTMLDivElement>(null),
		plot = useRef<uPlot | undefined>(undefined);
	const data: uPlot.AlignedData = [times, ...lines.map((line) => line.values)];
	useEffect(() => {
		const element = box.current;
		if (!element) return;
		const axis = {
			stroke: colour("muted"),
			grid: { stroke: colour("line"), width: 1 },
			ticks: { show: false },
			font: `11px ${colour("sans")}`,
		};
		const series = lines.map(
			(line, place): uPlot.Series => ({
				label: line.label,
				stroke: colour(line.colour),
				fill: place === 0 ? `${colour(line.colour)}22` : undefined,
				width: 2,
				// Without the pointer, the legend has the latest values.
				value: ({ data }, pointed, own, at) => {
					const value = at === null ? data[own]?.[data[0].length - 1] : pointed;
					return typeof value === "number" ? format(value) : "–";
				},
			}),
		);
		plot.current = new uPlot(
			{
				width: element.clientWidth,
				height: HEIGHT,
				padding: [12, 24, 0, 0],
				cursor: { y: false, drag: { x: false } },
				scales: {
					x: { range: (_, first, last) => spanOf(first ?? Infinity, last ?? Date.now() / 1000) },
					y: { range: (_, __, most) => [0, (most || 1) * 1.15] },
				},
				axes: [
					{ ...axis, size: 28, space: 90, grid: { show: false }, values: (_, ticks) => ticks.map(clock) },
					{ ...axis, size: 60, values: (_, ticks) => ticks.map(format) },
				],
				series: [{ label: "Time", value: (_, value) => (value ? clock(value) : "–") }, ...series],
			},
			data,
			element,
		);
		const observer = new ResizeObserver(() => plot.current?.setSize({ width: element.clientWidth, height: HEIGHT }));
		observer.observe(element);
		return () => {
			observer.disconnect();
			plot.current?.destroy();
		};
	}, [theme.value]);
	useEffect(() => {
		plot.current?.setData(data);
		plot.current?.setLegend({});
	}, [times.at(-1)]);
	return <div class="chart" ref={box} />;
}
