// facets.tsx: the most frequent values of indexed fields, to filter by.
import { useState } from "preact/hooks";
import { call } from "../../api";
import { type Collection, limitsOf, timeoutOf } from "../../data/collection";
import { count } from "../../data/format";
import { type Json, preview, stringify } from "../../data/json";
import { addCondition, scope } from "../../filter/scope";
import { useLoad } from "../../hooks";
import { Card, Name, Skeleton } from "../../parts/layout";
import { pointChanges } from "./drawer";

const COUNTABLE = ["keyword", "integer", "bool", "uuid"];
/** Each facet reads the matching points, so large collections count only on a click. */
const OPEN_UP_TO_POINTS = 200_000,
	OPEN_FIELDS = 3;

function Values({ collection: { path, info }, field }: { collection: Collection; field: string }) {
	const request = { ...scope(), key: field, limit: Math.min(8, limitsOf(info).results) };
	const { data, error } = useLoad(
		(signal) =>
			call<{ hits: { value: Json; count: number }[] }>("POST", `${path}/facet${timeoutOf(info)}`, request, signal),
		[stringify(request), pointChanges.value],
	);
	if (error)
		return (
			<details>
				<summary class="muted">Could not be counted</summary>
				<p class="muted">{error}</p>
			</details>
		);
	if (!data) return <Skeleton rows={2} />;
	const hits = data.hits.filter((hit) => hit.count > 0),
		most = hits[0]?.count;
	if (!most) return <p class="muted">No values.</p>;
	return (
		<>
			{hits.map((hit) => (
				<button
					key={stringify(hit.value)}
					type="button"
					style={{ "--share": `${(100 * hit.count) / most}%` }}
					onClick={(event) =>
						addCondition(event.shiftKey ? "must_not" : "must", { key: field, match: { value: hit.value } })
					}
				>
					<Name>{preview(hit.value)}</Name>
					<small>{count(hit.count)}</small>
				</button>
			))}
		</>
	);
}

function Facet({ collection, field, startsOpen }: { collection: Collection; field: string; startsOpen: boolean }) {
	const [isOpen, setOpen] = useState(startsOpen);
	return (
		<details class="facet" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
			<summary>
				<Name>{field}</Name>
			</summary>
			{isOpen && <Values collection={collection} field={field} />}
		</details>
	);
}

export function Facets({ collection }: { collection: Collection }) {
	const { payload_schema, points_count } = collection.info;
	const fields = Object.keys(payload_schema).filter((field) =>
		COUNTABLE.includes(payload_schema[field]?.data_type ?? ""),
	);
	if (fields.length === 0) return null;
	return (
		<Card title="Values">
			{fields.map((field, place) => (
				<Facet
					key={field}
					collection={collection}
					field={field}
					startsOpen={place < OPEN_FIELDS && points_count <= OPEN_UP_TO_POINTS}
				/>
			))}
		</Card>
	);
}
