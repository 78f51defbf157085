// table.tsx: points as rows. A click on a value filters by it.

import { useMemo } from "preact/hooks";
import { address } from "../../address";
import { shortId } from "../../data/format";
import { isNumber, type Json, preview } from "../../data/json";
import { isMainKey, labelOf, valueAt } from "../../data/payload";
import type { PayloadIndex, Point } from "../../data/types";
import { equals, pathOfKey } from "../../filter/conditions";
import { addCondition, pointLink } from "../../filter/scope";
import { Name } from "../../parts/layout";

type Props = { points: Point[]; columns: string[]; schema: Record<string, PayloadIndex>; isStale: boolean };
type Column = { key: string; path?: string; type?: string; align: string };

function cell({ path, type, align }: Column, value: Json | undefined) {
	const condition = path && equals(path, value, type),
		text = preview(value, 100);
	if (!condition)
		return (
			<td class={align}>
				<bdi class="name">{text}</bdi>
			</td>
		);
	return (
		<td class={align}>
			<button
				type="button"
				class="value name"
				dir="auto"
				title="Filter by this value. Shift excludes it."
				onClick={(event) => addCondition(event.shiftKey ? "must_not" : "must", condition)}
			>
				{text}
			</button>
		</td>
	);
}

export function PointTable({ points, columns: keys, schema, isStale }: Props) {
	const hasShardKeys = points[0]?.shard_key !== undefined;
	const columns = keys.map((key): Column => {
		const path = pathOfKey(key),
			sample = points.map((point) => valueAt(point.payload, key)).find((value) => value !== undefined);
		return {
			key,
			path,
			type: path && schema[path]?.data_type,
			align: isNumber(sample) ? "number" : isMainKey(key) ? "prose" : "",
		};
	});
	// The rows are not drawn again while the next page loads.
	const rows = useMemo(
		() =>
			points.map((point, place) => (
				<tr key={place}>
					<td class="id">
						<a href={pointLink(point)} title={String(point.id)}>
							{shortId(point.id)}
						</a>
					</td>
					{hasShardKeys && (
						<td>
							<Name>{String(point.shard_key)}</Name>
						</td>
					)}
					{columns.map((column) => cell(column, valueAt(point.payload, column.key)))}
				</tr>
			)),
		[points, JSON.stringify(columns), address.value],
	);
	return (
		<div class="scroller" aria-busy={isStale}>
			<table class="points">
				<thead>
					<tr>
						<th>Id</th>
						{hasShardKeys && <th>Shard key</th>}
						{columns.map(({ key, align }) => (
							<th key={key} class={align}>
								<Name>{labelOf(key)}</Name>
							</th>
						))}
					</tr>
				</thead>
				<tbody>{rows}</tbody>
			</table>
		</div>
	);
}
