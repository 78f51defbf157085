// quota.tsx: the use of memory and disk, and the limits at which the node refuses new data.
import { useState } from "preact/hooks";
import { lack } from "../../access";
import { call, get } from "../../api";
import { useLoad } from "../../hooks";
import { Button, Check, Field, NumberInput } from "../../parts/controls";
import { FormDialog, open } from "../../parts/dialog";
import { Await, Card, Meter } from "../../parts/layout";
import { toast } from "../../parts/toasts";

type Limits = { enabled: boolean; max_resident_memory_percent?: number; max_disk_usage_percent?: number };
type Quotas = { config: Limits; usage: { resident_memory_percent: number | null; disk_usage_percent: number | null } };

function LimitDialog({ limits, onSaved }: { limits: Limits; onSaved: () => void }) {
	const [enabled, setEnabled] = useState(limits.enabled);
	const [memory, setMemory] = useState(String(limits.max_resident_memory_percent ?? "")),
		[disk, setDisk] = useState(String(limits.max_disk_usage_percent ?? ""));
	const save = async () => {
		await call("PUT", "/quotas", {
			...limits,
			enabled,
			max_resident_memory_percent: Number(memory) || null,
			max_disk_usage_percent: Number(disk) || null,
		});
		toast("The quota is saved.");
		onSaved();
	};
	return (
		<FormDialog title="Quota" verb="Save" onSubmit={save}>
			<Check checked={enabled} onChange={setEnabled}>
				Refuse new data above these limits. Reads and deletions go on.
			</Check>
			<div class="fields">
				<Field label="Memory, in percent">
					<NumberInput value={memory} max={100} placeholder="no limit" onChange={setMemory} />
				</Field>
				<Field label="Disk, in percent">
					<NumberInput value={disk} max={100} placeholder="no limit" onChange={setDisk} />
				</Field>
			</div>
		</FormDialog>
	);
}

function Usage({ label, used, limit }: { label: string; used: number | null; limit: number | null }) {
	const room = (limit ?? 100) - (used ?? 0);
	return (
		<div class="gauge">
			<span>{label}</span>
			<Meter label={label} share={(used ?? 0) / 100} tone={room <= 0 ? "bad" : room < 10 ? "warn" : "accent"} />
			<span class="number">
				<b>{used === null ? "–" : `${used}%`}</b> <small>{limit === null ? "no limit" : `limit ${limit}%`}</small>
			</span>
		</div>
	);
}

export function Quota() {
	const quotas = useLoad(
			(signal) => get<Quotas>("/quotas", signal),
			[],
			() => 15_000,
		),
		limits = quotas.data?.config;
	return (
		<Card
			title="Quota"
			tools={
				<Button
					icon="edit"
					blocked={lack("manage")}
					onClick={() => limits && open(<LimitDialog limits={limits} onSaved={quotas.reload} />)}
				>
					Set limits
				</Button>
			}
		>
			<Await of={quotas} rows={2}>
				{({ config, usage }) => (
					<div class="body stack">
						<Usage
							label="Memory"
							used={usage.resident_memory_percent}
							limit={config.enabled ? (config.max_resident_memory_percent ?? null) : null}
						/>
						<Usage
							label="Disk"
							used={usage.disk_usage_percent}
							limit={config.enabled ? (config.max_disk_usage_percent ?? null) : null}
						/>
					</div>
				)}
			</Await>
		</Card>
	);
}
