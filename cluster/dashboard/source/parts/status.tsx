// status.tsx: a collection's state and vectors, in a few words.
import { shapeOf, vectorsOf } from "../data/collection";
import type { CollectionInfo } from "../data/types";
import { Badge } from "./layout";

const STATES = {
	green: ["good", "Ready"],
	yellow: ["warn", "Indexing"],
	grey: ["plain", "Waiting"],
	red: ["bad", "Failed"],
} as const;

export function Status({ info }: { info: CollectionInfo }) {
	const [tone, text] = STATES[info.status];
	return (
		<Badge tone={tone} title={info.optimizer_status === "ok" ? undefined : info.optimizer_status.error}>
			<i class="dot" />
			{text}
		</Badge>
	);
}

export function VectorSummary({ info }: { info: CollectionInfo }) {
	const vectors = vectorsOf(info),
		[only] = vectors;
	const title = vectors.map((vector) => `${vector.name || "default"}: ${shapeOf(vector)}`).join("\n");
	return (
		<span title={title}>
			{!only ? "No vectors" : vectors.length === 1 ? shapeOf(only) : `${vectors.length} named vectors`}
		</span>
	);
}
