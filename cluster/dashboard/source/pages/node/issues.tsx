// issues.tsx: the indexes that slow filters lack, each with a button that creates it.
import { lack } from "../../access";
import { call, get } from "../../api";
import { pathOf } from "../../data/collection";
import { useLoad } from "../../hooks";
import { Button, usePages } from "../../parts/controls";
import { Quoted } from "../../parts/dialog";
import { Await, Card } from "../../parts/layout";
import { toast } from "../../parts/toasts";

type Fix = { action: { body: { field_name: string; field_schema: string } } };
type Issue = {
	id: string;
	description: string;
	related_collection: string;
	solution: { immediate?: Fix; immediate_choice?: Fix[] };
};

function Row({
	issue: { description, related_collection: name, solution },
	onFixed,
}: {
	issue: Issue;
	onFixed: () => void;
}) {
	const bodies = (solution.immediate ? [solution.immediate] : (solution.immediate_choice ?? [])).map(
		(fix) => fix.action.body,
	);
	const create = async (body: unknown) => {
		await call("PUT", `${pathOf(name)}/index?wait=true`, body);
		toast("The index is created.");
		onFixed();
	};
	return (
		<li>
			<p class="grow">
				{bodies[0] ? (
					<>
						Filters on <Quoted>{bodies[0].field_name}</Quoted> in <Quoted>{name}</Quoted> were slow without an index.
					</>
				) : (
					description
				)}
			</p>
			{bodies.map((body) => (
				<Button key={body.field_schema} icon="plus" blocked={lack("write", name)} onClick={() => create(body)}>
					Create {body.field_schema} index
				</Button>
			))}
		</li>
	);
}

export function Issues() {
	const issues = useLoad(
		async (signal) => (await get<{ issues: Issue[] }>("/issues", signal)).issues,
		[],
		() => 15_000,
	);
	const { shown, pager } = usePages(issues.data ?? [], 5);
	return (
		<Card title="Issues">
			<Await of={issues} rows={1}>
				{() =>
					shown.length === 0 ? (
						<p class="body muted">None. A slow filter on a field without an index would appear here.</p>
					) : (
						<ul class="rows">
							{shown.map((issue) => (
								<Row key={issue.id} issue={issue} onFixed={issues.reload} />
							))}
						</ul>
					)
				}
			</Await>
			{pager}
		</Card>
	);
}
