// canvas.tsx: draws the points, and lets the pointer or the keyboard move about them.
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { Button } from "../../parts/controls";
import { colour, theme } from "../../state";
import type { Group } from "./colours";

type Props = {
	places: number[][];
	groups: Group[];
	labelOf: (place: number) => string;
	onOpen: (place: number) => void;
};
const WHOLE = { zoom: 1, x: 0, y: 0 },
	MARGIN = 52,
	REACH = 14;

/** Scales each axis to the range from -0.5 to 0.5. */
function centred(places: number[][]) {
	const [toX, toY] = [0, 1].map((axis) => {
		const values = places.map((place) => place[axis] ?? 0),
			least = Math.min(...values),
			span = Math.max(...values) - least;
		return (place: number[]) => (span > 0 ? ((place[axis] ?? 0) - least) / span - 0.5 : 0);
	});
	return places.map((place) => ({ x: toX?.(place) ?? 0, y: toY?.(place) ?? 0 }));
}

export function Canvas({ places, groups, labelOf, onOpen }: Props) {
	const canvas = useRef<HTMLCanvasElement>(null),
		dragged = useRef(0);
	const [size, setSize] = useState({ width: 0, height: 0 }),
		[view, setView] = useState(WHOLE),
		[chosen, setChosen] = useState<number>();
	const unit = useMemo(() => centred(places), [places]),
		visible = useMemo(() => groups.flatMap((group) => group.members), [groups]);
	const spot = (place: number) => ({
		x: size.width / 2 + view.x + (unit[place]?.x ?? 0) * (size.width - 2 * MARGIN) * view.zoom,
		y: size.height / 2 + view.y + (unit[place]?.y ?? 0) * (size.height - 2 * MARGIN) * view.zoom,
	});
	useEffect(() => {
		const observer = new ResizeObserver(
			([entry]) => entry && setSize({ width: entry.contentRect.width, height: entry.contentRect.height }),
		);
		if (canvas.current) observer.observe(canvas.current);
		return () => observer.disconnect();
	}, []);
	useEffect(() => {
		const pen = canvas.current?.getContext("2d");
		if (!pen) return;
		Object.assign(pen.canvas, { width: size.width * devicePixelRatio, height: size.height * devicePixelRatio });
		pen.scale(devicePixelRatio, devicePixelRatio);
		pen.globalAlpha = 0.8;
		const radius = Math.min(7, Math.max(2, Math.sqrt((size.width * view.zoom) / unit.length) * 3.5));
		for (const group of [...groups].reverse()) {
			pen.fillStyle = colour(group.colour);
			for (const { x, y } of group.members.map(spot)) {
				pen.beginPath();
				pen.arc(x, y, radius, 0, 2 * Math.PI);
				pen.fill();
			}
		}
	}, [unit, groups, size, view, theme.value]);

	const nearest = ({ offsetX, offsetY }: MouseEvent) => {
		const distances = visible.map(spot).map(({ x, y }) => Math.hypot(x - offsetX, y - offsetY)),
			least = Math.min(...distances);
		return least <= REACH ? visible[distances.indexOf(least)] : undefined;
	};
	const zoomBy = (factor: number, x = 0, y = 0) =>
		setView((old) => {
			const zoom = Math.min(60, Math.max(1, old.zoom * factor)),
				step = zoom / old.zoom;
			return zoom === 1 ? WHOLE : { zoom, x: x + (old.x - x) * step, y: y + (old.y - y) * step };
		});
	const move = (event: PointerEvent) => {
		if (!event.buttons) return setChosen(nearest(event));
		dragged.current += Math.abs(event.movementX) + Math.abs(event.movementY);
		setView((old) => ({ ...old, x: old.x + event.movementX, y: old.y + event.movementY }));
	};
	const click = (event: MouseEvent) => {
		const place = nearest(event);
		if (place !== undefined && dragged.current < 5) onOpen(place);
	};
	const wheel = (event: WheelEvent) => {
		event.preventDefault();
		zoomBy(event.deltaY < 0 ? 1.2 : 1 / 1.2, event.offsetX - size.width / 2, event.offsetY - size.height / 2);
	};
	const steer = (event: KeyboardEvent) => {
		const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key],
			order = [...visible].sort((a, b) => spot(a).x - spot(b).x);
		if (step) setChosen(order.at((order.indexOf(chosen ?? -1) + step) % order.length));
		if (event.key === "Enter" && chosen !== undefined) {
			event.preventDefault(); // or the same stroke would press the dialog's first button
			onOpen(chosen);
		}
	};
	const mark = chosen === undefined ? undefined : spot(chosen);
	return (
		<>
			<canvas
				ref={canvas}
				tabIndex={0}
				class={mark ? "over" : ""}
				aria-label="Map of the points. The left and right arrows choose one, and Enter opens it."
				onPointerDown={() => {
					dragged.current = 0;
				}}
				onPointerMove={move}
				onPointerLeave={() => setChosen(undefined)}
				onClick={click}
				onWheel={wheel}
				onKeyDown={steer}
			/>
			{mark && chosen !== undefined && (
				<div
					class={`mark ${mark.x > size.width / 2 ? "flipped" : ""}`}
					style={{ left: `${mark.x}px`, top: `${mark.y}px` }}
				>
					<output>{labelOf(chosen)}</output>
				</div>
			)}
			<div class="zoom">
				<Button icon="plus" label="Zoom in" onClick={() => zoomBy(1.5)} />
				<Button icon="minus" label="Zoom out" onClick={() => zoomBy(1 / 1.5)} />
				<Button icon="fit" label="Show all" onClick={() => setView(WHOLE)} />
			</div>
		</>
	);
}
