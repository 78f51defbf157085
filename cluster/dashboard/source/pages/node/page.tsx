// page.tsx: how the node that serves this page is doing.

import { lack } from "../../access";
import { get } from "../../api";
import { moment } from "../../data/format";
import { useLoad } from "../../hooks";
import { Badge, Notice, PageHead } from "../../parts/layout";
import { apiKey, isWatched } from "../../state";
import { Issues } from "./issues";
import { WriteLock } from "./lock";
import { Quota } from "./quota";
import { SlowRequests } from "./slow";
import { TokenButton } from "./token";
import { Traffic } from "./traffic";

export const Liveness = () => (
	<Badge tone={isWatched.value ? "good" : "plain"}>
		<i class="dot" />
		{isWatched.value ? "Live" : "Paused while you are away"}
	</Badge>
);

export function Node() {
	const app = useLoad(
		(signal) => get<{ app: { version: string; startup: string } }>("/telemetry?details_level=0", signal),
		[],
	).data?.app;
	const blocked = lack("globalRead");
	return (
		<>
			<PageHead
				title="Node"
				about={app && `Running since ${moment(app.startup)}, with the API of Qdrant ${app.version}`}
			>
				{apiKey.value && <TokenButton />}
				<Liveness />
			</PageHead>
			{blocked ? (
				<>
					<Notice tone="plain">The node's load is hidden. {blocked}</Notice>
					<Issues />
				</>
			) : (
				<>
					<WriteLock />
					<Traffic />
					<div class="pair">
						<Issues />
						<Quota />
					</div>
					<SlowRequests />
				</>
			)}
		</>
	);
}
