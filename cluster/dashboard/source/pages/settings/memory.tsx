// memory.tsx: the size of each part of a collection, and how much of it is in memory.
import { get } from "../../api";
import { type Collection, vectorLabel } from "../../data/collection";
import { bytes } from "../../data/format";
import { useLoad } from "../../hooks";
import { Await, Card, Name, Table } from "../../parts/layout";

type Usage = { disk_bytes: number; ram_bytes: number; cached_bytes: number };
type Vector = { name: string; storage: Usage; index: Usage };
type Report = {
	total: Usage;
	vectors: Vector[];
	sparse_vectors: Vector[];
	payload: Usage;
	payload_index: { name: string; index: Usage }[];
	other: { id_tracker: Usage; table_overhead: Usage };
};
type Part = [string, Usage];

const partsOf = (report: Report): Part[] => [
	["Total", report.total],
	...[...report.vectors, ...report.sparse_vectors].flatMap(({ name, storage, index }): Part[] => [
		[`Vectors: ${vectorLabel(name)}`, storage],
		[`Vector index: ${vectorLabel(name)}`, index],
	]),
	["Payloads", report.payload],
	...report.payload_index.map(({ name, index }): Part => [`Payload index: ${name}`, index]),
	["Index of ids", report.other.id_tracker],
	["Row headers and free space", report.other.table_overhead],
];

export function Memory({ collection }: { collection: Collection }) {
	const report = useLoad((signal) => get<Report>(`${collection.path}/memory`, signal), [collection.info]);
	const row = ([name, usage]: Part) => (
		<tr key={name}>
			<td class="main">
				<Name>{name}</Name>
			</td>
			<td class="number">{bytes(usage.disk_bytes)}</td>
			<td class="number">{bytes(usage.ram_bytes)}</td>
			<td class="number wide">{bytes(usage.cached_bytes)}</td>
		</tr>
	);
	return (
		<Card title="Memory" tools={<span class="muted">of this node's shards</span>}>
			<Await of={report}>
				{(data) => <Table heads={["Part", ">On disk", ">In memory", "~>Cached"]}>{partsOf(data).map(row)}</Table>}
			</Await>
		</Card>
	);
}
