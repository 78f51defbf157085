// metrics.ts: turns two readings of /metrics into rates and percentiles.
import { sum } from "../../data/format";

type Metric = { name: string; labels: string; value: number };
export type Reading = { time: number; metrics: Metric[] };
/** Requests a second, and durations in seconds. These are null if no request ended. */
export type Rates = {
	time: number;
	requests: number;
	failures: number;
	p50: number | null;
	p95: number | null;
	p99: number | null;
};

/** Names are matched by their end, because service.metrics_prefix may stand before them. */
const LINE =
	/^\w*?((?:rest|grpc)_responses_(?:total|duration_seconds_bucket)|memory_resident_bytes|storage_free_bytes|postgres_up|postgres_connections(?:_max)?|collections_total|collection_dead_replicas)(\{.*\})? (\S+)$/gm;

export const readingOf = (text: string, time: number): Reading => ({
	time,
	metrics: [...text.matchAll(LINE)].map(([, name = "", labels = "", value]) => ({
		name,
		labels,
		value: Number(value),
	})),
});

export const total = ({ metrics }: Reading, name: string, labels = /(?:)/) =>
	sum(
		metrics.filter((metric) => metric.name.endsWith(name) && labels.test(metric.labels)).map((metric) => metric.value),
	);

function bucketsOf({ metrics }: Reading) {
	const buckets = new Map<number, number>();
	for (const { labels, value } of metrics) {
		const bound = /\ble="([^"]+)"/.exec(labels)?.[1],
			seconds = bound === "+Inf" ? Infinity : Number(bound);
		if (bound) buckets.set(seconds, (buckets.get(seconds) ?? 0) + value);
	}
	return buckets;
}

/** Interpolates within a bucket, as Prometheus does. */
function percentile(buckets: (readonly [number, number])[], share: number): number | null {
	const rank = share * (buckets.at(-1)?.[1] ?? 0),
		at = buckets.findIndex(([, requests]) => requests >= rank);
	if (rank <= 0) return null;
	const [low, below] = buckets[at - 1] ?? [0, 0],
		[high, within] = buckets[at] ?? [0, 0];
	return high === Infinity ? low : low + ((high - low) * (rank - below)) / (within - below);
}

export function ratesBetween(old: Reading, now: Reading): Rates {
	const rate = (name: string, labels?: RegExp) =>
		Math.max(0, total(now, name, labels) - total(old, name, labels)) / (now.time - old.time);
	const before = bucketsOf(old),
		buckets = [...bucketsOf(now)]
			.map(([bound, requests]) => [bound, requests - (before.get(bound) ?? 0)] as const)
			.sort((a, b) => a[0] - b[0]);
	return {
		time: now.time,
		requests: rate("responses_total"),
		failures: rate("rest_responses_total", /status="5/) + rate("grpc_responses_total", /status="(2|12|13|14|15)"/),
		p50: percentile(buckets, 0.5),
		p95: percentile(buckets, 0.95),
		p99: percentile(buckets, 0.99),
	};
}
