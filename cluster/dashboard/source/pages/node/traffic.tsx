// traffic.tsx: the node's load since this screen was opened.
import { useRef } from "preact/hooks";
import { text } from "../../api";
import { bytes, duration, rounded } from "../../data/format";
import { useLoad } from "../../hooks";
import { Chart } from "../../parts/chart";
import { Card, Notice, Stat } from "../../parts/layout";
import { type Rates, type Reading, ratesBetween, readingOf, total } from "./metrics";

const KEPT = 200;

export function Traffic() {
	const past = useRef<{ reading?: Reading; rates: Rates[] }>({ rates: [] });
	const { data, error, reload } = useLoad(
		async (signal) => {
			const reading = readingOf(await text("GET", "/metrics", undefined, signal), Date.now() / 1000),
				{ reading: old, rates } = past.current;
			past.current = { reading, rates: old ? [...rates, ratesBetween(old, reading)].slice(-KEPT) : rates };
			return past.current;
		},
		[],
		({ rates }) => (rates.length < 3 ? 1000 : 3000),
	);
	const { reading, rates = [] } = data ?? {},
		last = rates.at(-1),
		times = rates.map(({ time }) => time);
	const line = (label: string, colour: string, key: keyof Rates) => ({
		label,
		colour,
		values: rates.map((rate) => rate[key]),
	});
	return (
		<>
			<Notice retry={reload}>
				{error ??
					(reading && total(reading, "postgres_up") === 0 && "PostgreSQL does not answer. The node's log says why.")}
			</Notice>
			<div class="stats">
				<Stat label="Requests a second" note="reads and updates of points">
					{last && rounded(last.requests)}
				</Stat>
				<Stat label="95th percentile" note={last?.p50 ? `median ${duration(last.p50)}` : "no requests just now"}>
					{last?.p95 ? duration(last.p95) : undefined}
				</Stat>
				<Stat
					label="Connections in use"
					note={reading && `of ${total(reading, "postgres_connections_max")} to PostgreSQL`}
				>
					{reading && total(reading, "postgres_connections", /"used"/)}
				</Stat>
				<Stat
					label="Free disk space"
					note={reading && `vecextd uses ${bytes(total(reading, "memory_resident_bytes"))} of memory`}
				>
					{reading && bytes(total(reading, "storage_free_bytes"))}
				</Stat>
			</div>
			<div class="pair">
				<Card title="Requests a second">
					<Chart
						times={times}
						format={rounded}
						lines={[line("All", "hue-1", "requests"), line("Failed", "bad", "failures")]}
					/>
				</Card>
				<Card title="Duration">
					<Chart
						times={times}
						format={duration}
						lines={[line("Median", "hue-1", "p50"), line("95%", "hue-2", "p95"), line("99%", "hue-3", "p99")]}
					/>
				</Card>
			</div>
		</>
	);
}
