// snippets.tsx: the search that just ran, as curl, Python and SQL.
import { apiRoot } from "../../api";
import type { Collection } from "../../data/collection";
import { pretty } from "../../data/json";
import { Code } from "../../parts/code";
import { Segments } from "../../parts/controls";
import { Card, Notice } from "../../parts/layout";
import { curl } from "../../snippets/curl";
import { python } from "../../snippets/python";
import { bodyOf, type SearchRequest } from "../../snippets/request";
import { sql, sqlObstacle } from "../../snippets/sql";
import { apiKey, stored } from "../../state";

const language = stored("localStorage", "language", "curl");
type Props = { collection: Collection; request: SearchRequest };

function Sql({ collection: { realName, info }, request }: Props) {
	const obstacle = info.attached_table
			? `This collection is your table ${info.attached_table}. The plan of the search shows its statement.`
			: sqlObstacle(request),
		{ target } = request;
	if (obstacle) return <Notice tone="plain">{obstacle}</Notice>;
	const usesStatistics = target.kind === "text" || (target.kind === "sparse" && target.hasIdf);
	return (
		<>
			<Code>{sql(realName, info, request)}</Code>
			<p class="muted">
				Run it with psql in the server's database. In a cluster, BM25 needs a peer with all shards.
				{usesStatistics &&
					" It reads all points for the frequencies of words. The API uses each shard's own, so with several shards the scores differ."}
			</p>
		</>
	);
}

export function Snippets({ collection, request }: Props) {
	const hasKey = Boolean(apiKey.value);
	const code = () =>
		language.value === "Python"
			? python(apiRoot, collection.name, request, hasKey)
			: curl("POST", `${apiRoot}${collection.path}/points/query`, pretty(bodyOf(request)), hasKey);
	return (
		<Card
			title="The same search in code"
			tools={
				<Segments
					label="Language"
					value={language.value}
					options={["curl", "Python", "SQL"]}
					onChange={(chosen) => {
						language.value = chosen;
					}}
				/>
			}
		>
			<div class="body stack">
				{language.value === "SQL" ? (
					<Sql collection={collection} request={request} />
				) : (
					<>
						<Code>{code()}</Code>
						{hasKey && <p class="muted">Put your key into the variable QDRANT_API_KEY.</p>}
					</>
				)}
			</div>
		</Card>
	);
}
