// page.tsx: a sample of the collection in two dimensions, coloured by a payload field.

import { useMemo, useState } from "preact/hooks";
import { go } from "../../address";
import { type Collection, type Target, vectorLabel, vectorsOf } from "../../data/collection";
import { count, plural } from "../../data/format";
import { preview, stringify } from "../../data/json";
import { labelOf, valueAt } from "../../data/payload";
import { FilterBar } from "../../filter/bar";
import { pathOfKey } from "../../filter/conditions";
import { pointLink, scope } from "../../filter/scope";
import { useLoad } from "../../hooks";
import { Button, Select } from "../../parts/controls";
import { Card, Empty, Meter, Name, Notice } from "../../parts/layout";
import { sampleKeys } from "../points/columns";
import { Canvas } from "./canvas";
import { type Group, groupsOf } from "./colours";
import { usePlacement } from "./placement";
import { loadPoints, loadSample } from "./sample";

const SIZES = [500, 1000, 3000].map((size) => [String(size), `${count(size)} points`] as const);

function Legend({ groups, hidden, onToggle }: { groups: Group[]; hidden: Group[]; onToggle: (group: Group) => void }) {
	return (
		<div class="row legend grow">
			{groups.map((group) => (
				<button key={group.colour} type="button" aria-pressed={!hidden.includes(group)} onClick={() => onToggle(group)}>
					<i class="dot" style={{ color: `var(--${group.colour})` }} />
					<Name>{group.label}</Name>
					<small>{count(group.members.length)}</small>
				</button>
			))}
		</div>
	);
}

function SampleMap({ collection, vectors }: { collection: Collection; vectors: [Target, ...Target[]] }) {
	const [using, setUsing] = useState(vectors[0].name),
		[size, setSize] = useState("1000"),
		[chosenKey, setKey] = useState<string>(),
		[hidden, setHidden] = useState<Group[]>([]);
	const target = vectors.find(({ name }) => name === using) ?? vectors[0],
		within = stringify(scope());
	const sample = useLoad((signal) => loadSample(collection, target, Number(size), signal), [using, size, within]),
		ids = sample.data?.ids;
	const keys = (useLoad((signal) => sampleKeys(collection, signal), [within]).data ?? []).filter(pathOfKey);
	const key =
		chosenKey ?? keys.find((it) => collection.info.payload_schema[pathOfKey(it) ?? it]?.data_type === "keyword") ?? "";
	const values = useLoad(
		async (signal) =>
			ids && key
				? { ids, key, points: await loadPoints(collection, ids, { with_payload: [pathOfKey(key)] }, signal) }
				: undefined,
		[ids, key],
	);
	const coloured = values.data?.ids === ids ? values.data : undefined,
		valueOfPoint = (place: number) => coloured && valueAt(coloured.points[place]?.payload, coloured.key);
	const groups = useMemo(
		() =>
			coloured
				? groupsOf(coloured.points.map((_, place) => valueOfPoint(place)))
				: [{ label: "All", colour: "hue-1", members: [...(ids ?? []).keys()] }],
		[coloured, ids],
	);
	const shown = useMemo(() => groups.filter((group) => !hidden.includes(group)), [groups, hidden]);
	const { places, done, method, error } = usePlacement(collection, sample.data);
	const problem = sample.error ?? error ?? values.error,
		isWorking = !problem && (sample.isLoading || (ids?.length !== 0 && done !== 1));
	const tools = (
		<>
			<FilterBar collection={collection} />
			{vectors.length > 1 && (
				<Select
					label="Vector"
					value={using}
					options={vectors.map(({ name }) => [name, vectorLabel(name)] as const)}
					onChange={setUsing}
				/>
			)}
			<Select
				label="Colour"
				value={key}
				options={[["", "One colour"], ...keys.map((it) => [it, `Colour by ${labelOf(it)}`] as const)]}
				onChange={setKey}
			/>
			<Select label="Size of the sample" value={size} options={SIZES} onChange={setSize} />
			<Button icon="refresh" label="Take another sample" onClick={sample.reload} />
		</>
	);
	const pointAt = (place: number) => coloured?.points[place] ?? { id: ids?.[place] ?? 0 };
	return (
		<Card tools={tools}>
			<div class="map" aria-busy={isWorking}>
				{isWorking && <Meter share={sample.isLoading ? undefined : done} label="Progress of the map" />}
				{problem ? (
					<Notice retry={sample.reload}>{problem}</Notice>
				) : ids?.length === 0 ? (
					<Empty
						icon="map"
						title="Too few points for a map"
						text="A map needs two points that have this vector and pass the filter."
					/>
				) : places ? (
					<Canvas
						places={places}
						groups={shown}
						labelOf={(place) =>
							[String(pointAt(place).id), preview(valueOfPoint(place), 60)].filter(Boolean).join(" · ")
						}
						onOpen={(place) => go(pointLink({ id: pointAt(place).id }))}
					/>
				) : (
					<Empty icon="map" title="Finding neighbours" text="Points that are similar will lie close together." />
				)}
			</div>
			<footer>
				<Legend
					groups={coloured ? groups : []}
					hidden={hidden}
					onToggle={(group) =>
						setHidden(hidden.includes(group) ? hidden.filter((it) => it !== group) : [...hidden, group])
					}
				/>
				<span class="muted">{ids && method && `${plural(ids.length, "point")}, placed by ${method}`}</span>
			</footer>
		</Card>
	);
}

export function MapPage({ collection }: { collection: Collection }) {
	const [first, ...others] = vectorsOf(collection.info);
	if (!first)
		return (
			<Card>
				<Empty
					icon="map"
					title="This collection has no vectors"
					text="A map places points by their vectors. Look at the payloads under Points."
				/>
			</Card>
		);
	return <SampleMap collection={collection} vectors={[first, ...others]} />;
}
