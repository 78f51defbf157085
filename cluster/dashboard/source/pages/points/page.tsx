// page.tsx: a collection's points, page by page.
import { useMemo, useRef, useState } from "preact/hooks";
import { lack } from "../../access";
import { change } from "../../address";
import { call } from "../../api";
import { type Collection, limitsOf, parseId, timeoutOf } from "../../data/collection";
import { count, messageOf, plural } from "../../data/format";
import { stringify } from "../../data/json";
import type { PointId } from "../../data/types";
import { FilterBar } from "../../filter/bar";
import { pathOfKey } from "../../filter/conditions";
import { scope, setFilter } from "../../filter/scope";
import { useLoad } from "../../hooks";
import { Button, Finder, Select } from "../../parts/controls";
import { open } from "../../parts/dialog";
import { Await, Card, Empty } from "../../parts/layout";
import { toast } from "../../parts/toasts";
import { stored } from "../../state";
import { AddDialog } from "./add";
import { ColumnDialog, keysOf, useColumns } from "./columns";
import { notePointChange, pointChanges } from "./drawer";
import { Facets } from "./facets";
import { useScroll } from "./scroll";
import { PointTable } from "./table";

const pageSize = stored("localStorage", "page-size", "25");
/** Up to this many points, an exact count is cheap. */
const COUNTED_EXACTLY = 100_000;

function OpenById() {
	const [text, setText] = useState("");
	const submit = (event: Event) => {
		event.preventDefault();
		try {
			change({ point: String(parseId(text)), of: undefined });
		} catch (error) {
			toast(messageOf(error), "bad");
		}
	};
	return (
		<form class="by-id" onSubmit={submit}>
			<Finder label="Open an id" value={text} onChange={setText} />
		</form>
	);
}

/** The offsets of the pages before this one. Another filter starts at the first page. */
function useOffsets(inputs: string) {
	const [state, setState] = useState({ inputs, offsets: [] as PointId[] });
	return [state.inputs === inputs ? state.offsets : [], (offsets: PointId[]) => setState({ inputs, offsets })] as const;
}

function Total({ collection: { path, info } }: { collection: Collection }) {
	const within = scope(),
		exact = info.points_count <= COUNTED_EXACTLY && limitsOf(info).allowsExact,
		isAll = !within.filter && within.shard_key === undefined;
	const total = useLoad(
		async (signal) =>
			isAll
				? info.points_count
				: (
						await call<{ count: number }>(
							"POST",
							`${path}/points/count${timeoutOf(info)}`,
							{ ...within, exact },
							signal,
						)
					).count,
		[stringify(within), info.points_count, pointChanges.value],
	);
	return total.data === undefined || total.error ? null : (
		<>
			{" "}
			of {exact || isAll ? "" : "about "}
			{plural(total.data, "point")}
		</>
	);
}

export function Points({ collection }: { collection: Collection }) {
	const { name, info } = collection,
		within = scope(),
		most = limitsOf(info).results;
	const limit = Math.min(Number(pageSize.value) || 25, most);
	const [offsets, setOffsets] = useOffsets(stringify([within, limit]));
	const [chosen, choose] = useColumns(name);
	const paths = chosen?.map(pathOfKey);
	const page = useScroll(
		collection,
		{ ...within, limit, with_payload: paths?.every(Boolean) ? paths : true },
		offsets.at(-1),
	);
	const seen = useRef(new Set<string>());
	const keys = useMemo(() => {
		for (const key of keysOf(page.data?.points ?? [])) seen.current.add(key);
		return [...seen.current];
	}, [page.data]);
	const next = page.data?.next_page_offset ?? null,
		first = offsets.length * limit;
	const add = (
		<Button icon="plus" blocked={lack("pointsWrite", name)} onClick={() => open(<AddDialog collection={collection} />)}>
			Add a point
		</Button>
	);
	const tools = (
		<>
			<FilterBar collection={collection} paths={keys.flatMap((key) => pathOfKey(key) ?? [])} />
			<OpenById />
			<Button icon="refresh" label="Refresh" onClick={() => notePointChange(collection)} />
			<Button
				icon="points"
				onClick={() => open(<ColumnDialog collection={collection} known={keys} chosen={chosen} onChoose={choose} />)}
			>
				Columns
			</Button>
			{add}
		</>
	);
	return (
		<div class="with-facets">
			<Card tools={tools}>
				<Await of={page} rows={10}>
					{({ points }) =>
						points.length > 0 ? (
							<PointTable
								points={points}
								columns={chosen ?? keys.slice(0, 6)}
								schema={info.payload_schema}
								isStale={page.isLoading}
							/>
						) : within.filter ? (
							<Empty icon="filter" title="No point passes this filter" text="Remove a condition to see more.">
								<Button onClick={() => setFilter()}>Clear the filter</Button>
							</Empty>
						) : (
							<Empty
								icon="points"
								title="No points here"
								text="Add one by hand, or upsert them with any of Qdrant's clients."
							>
								{add}
							</Empty>
						)
					}
				</Await>
				{page.data && !page.error && (page.data.points.length > 0 || first > 0) && (
					<footer>
						<span class="muted grow">
							{count(first + 1)}–{count(first + page.data.points.length)}
							<Total collection={collection} />
						</span>
						<Select
							label="Points on a page"
							value={String(limit)}
							options={[...new Set([10, 25, 50, 100].map((size) => Math.min(size, most)))].map(
								(size) => [String(size), `${size} a page`] as const,
							)}
							onChange={(size) => {
								pageSize.value = size;
							}}
						/>
						<Button
							icon="left"
							label="Previous page"
							disabled={first === 0}
							onClick={() => setOffsets(offsets.slice(0, -1))}
						/>
						<Button
							icon="right"
							label="Next page"
							disabled={next === null}
							onClick={() => next !== null && !page.isLoading && setOffsets([...offsets, next])}
						/>
					</footer>
				)}
			</Card>
			<Facets collection={collection} />
		</div>
	);
}
