// drawer.tsx: one point in full, to read, edit, delete or search from.
import { signal } from "@preact/signals";
import { useState } from "preact/hooks";
import { lack } from "../../access";
import { address, change, collectionLink, go } from "../../address";
import { call } from "../../api";
import { type Collection, namedVectors, shapeOf, vectorLabel, vectorsOf } from "../../data/collection";
import { parseObject, pretty, preview, stringify } from "../../data/json";
import type { Point } from "../../data/types";
import { parameter, pointKey, pointLink } from "../../filter/scope";
import { useAction, useLoad } from "../../hooks";
import { copy, Editor } from "../../parts/code";
import { Button } from "../../parts/controls";
import { confirm, Dialog, Quoted } from "../../parts/dialog";
import { JsonTree } from "../../parts/json_tree";
import { Await, Badge, Empty, Name, Notice } from "../../parts/layout";
import { toast } from "../../parts/toasts";
import { pointsWithId } from "./lookup";

/** Counts this tab's changes of points, so that lists load again. */
export const pointChanges = signal(0);
export function notePointChange(collection: Collection) {
	pointChanges.value++;
	collection.reload();
}

type Props = { collection: Collection; point: Point };
/** While `isStale`, the shown payload is older than the last save, and must not become a draft. */
type Draft = { isStale: boolean; draft?: string; setDraft: (text?: string) => void };
const close = () => change({ point: undefined, of: undefined });
const selection = (point: Point) => ({ points: [point.id], shard_key: point.shard_key });

function Payload({ collection, point, draft, setDraft, isStale }: Props & Draft) {
	const action = useAction(),
		payload = point.payload ?? {};
	const save = (event: Event) => {
		event.preventDefault();
		action.run(async () => {
			await call("PUT", `${collection.path}/points/payload?wait=true`, {
				...selection(point),
				payload: parseObject(draft ?? "", "A payload"),
			});
			toast("The payload is saved.");
			setDraft();
			notePointChange(collection);
		});
	};
	return (
		<form class="stack" onSubmit={save}>
			<div class="row">
				<h3 class="grow">Payload</h3>
				{draft === undefined ? (
					<>
						<Button
							key="copy"
							kind="quiet"
							icon="copy"
							label="Copy the payload"
							onClick={() => copy(pretty(payload))}
						/>
						<Button
							key="edit"
							disabled={isStale}
							icon="edit"
							blocked={lack("pointsWrite", collection.name)}
							onClick={() => setDraft(pretty(payload))}
						>
							Edit
						</Button>
					</>
				) : (
					<>
						<Button key="discard" onClick={() => setDraft()}>
							Discard
						</Button>
						<Button key="save" submits kind="primary" isBusy={action.isBusy}>
							Save
						</Button>
					</>
				)}
			</div>
			{draft !== undefined ? (
				<>
					<Notice>{action.error}</Notice>
					<Editor label="Payload" rows={10} value={draft} onChange={setDraft} />
				</>
			) : Object.keys(payload).length > 0 ? (
				<JsonTree value={payload} />
			) : (
				<p class="muted">This point has no payload.</p>
			)}
		</form>
	);
}

function Vectors({ collection, point }: Props) {
	const vectors = namedVectors(point.vector),
		targets = vectorsOf(collection.info).filter(({ name }) => vectors[name]);
	const { filter, shard } = address.value.parameters;
	return (
		<div class="stack">
			<h3>Vectors</h3>
			{targets.length === 0 && <p class="muted">This point has no vectors.</p>}
			{targets.map((target) => (
				<div key={target.name} class="vector">
					<div class="line">
						<Name>{vectorLabel(target.name)}</Name>
						<Badge>{shapeOf(target)}</Badge>
						<span class="grow" />
						<Button
							kind="quiet"
							icon="copy"
							label="Copy the vector"
							onClick={() => copy(stringify(vectors[target.name]))}
						/>
						<Button
							icon="search"
							onClick={() =>
								go(
									collectionLink(collection.name, "search", {
										like: String(point.id),
										using: target.name,
										filter,
										shard: point.shard_key === undefined ? shard : stringify(point.shard_key),
									}),
								)
							}
						>
							Similar
						</Button>
					</div>
					<span class="name mono muted">{preview(vectors[target.name])}</span>
				</div>
			))}
		</div>
	);
}

const Choice = ({ points }: { points: Point[] }) => (
	<div class="body stack">
		<p>Several shard keys have a point with this id. Choose one.</p>
		<nav class="menu">
			{points.map((point) => (
				<a key={pointKey(point)} href={pointLink(point)}>
					<Name>{`Shard key ${stringify(point.shard_key)}`}</Name>
				</a>
			))}
		</nav>
	</div>
);

export function PointDrawer({ collection, id, shardKey }: { collection: Collection; id: string; shardKey?: string }) {
	const [draft, setDraft] = useState<string>();
	const found = useLoad((signal) => pointsWithId(collection, id, parameter(shardKey), signal), [pointChanges.value]);
	const leave = () =>
		draft === undefined
			? close()
			: confirm({
					title: "Discard your changes?",
					text: "The edited payload is not saved.",
					verb: "Discard",
					action: close,
				});
	const remove = (point: Point) =>
		confirm({
			title: "Delete the point?",
			verb: "Delete",
			text: (
				<>
					This deletes the point <Quoted>{id}</Quoted>
					{point.shard_key !== undefined && ` of the shard key ${stringify(point.shard_key)}`} with its payload and
					vectors. It cannot be undone.
				</>
			),
			action: async () => {
				await call("POST", `${collection.path}/points/delete?wait=true`, selection(point));
				toast("The point is deleted.");
				close();
				notePointChange(collection);
			},
		});
	return (
		<Dialog kind="drawer" title={`Point ${id}`} onClose={leave}>
			<Await of={found} rows={6}>
				{([point, ...others]) =>
					point && others.length > 0 ? (
						<Choice points={[point, ...others]} />
					) : !point ? (
						<Empty icon="search" title="There is no such point" text="Check the id. The point may have been deleted." />
					) : (
						<>
							<div class="body stack roomy">
								{point.shard_key !== undefined && (
									<p class="muted">
										Shard key <Quoted>{stringify(point.shard_key)}</Quoted>
									</p>
								)}
								<Payload
									collection={collection}
									point={point}
									draft={draft}
									setDraft={setDraft}
									isStale={found.isLoading}
								/>
								<Vectors collection={collection} point={point} />
							</div>
							<footer>
								<Button icon="copy" onClick={() => copy(id)}>
									Copy the id
								</Button>
								<Button icon="trash" blocked={lack("pointsWrite", collection.name)} onClick={() => remove(point)}>
									Delete
								</Button>
							</footer>
						</>
					)
				}
			</Await>
		</Dialog>
	);
}
