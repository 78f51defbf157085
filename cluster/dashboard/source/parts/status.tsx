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
const STALE = ["bad", "Behind its source"] as const;

export function Status({ info }: { info: CollectionInfo }) {
	// vecextd builds no index of an attached table, so only its source can make it red.
	const [tone, text] = info.attached_table && info.status === "red" ? STALE : STATES[info.status];
	return (
		<Badge tone={tone} title={info.optimizer_status === "ok" ? undefined : info.optimizer_status.error}>
			<i class="dot" />
			{text}
		</Badge>
	);
}

export function VectorSummary({ info }: { info: CollectionInfo }) {
	const vectors = vectorsOf(info),
		others = vectors.length - 2;
	const title = vectors.map((vector) => `${vector.name || "default"}: ${shapeOf(vector)}`).join("\n");
	return (
		<span title={title}>
			{vectors.slice(0, 2).map(shapeOf).join(" + ") || "No vectors"}
			{others > 0 && ` + ${others} more`}
		</span>
	);
}
