// example.tsx: the text of the point that a search starts from.
import { read } from "../../api";
import type { Collection } from "../../data/collection";
import { gist } from "../../data/payload";
import type { Point } from "../../data/types";
import { useLoad } from "../../hooks";
import { Name } from "../../parts/layout";
import type { SearchRequest } from "../../snippets/request";

export function ExampleText({ collection, request }: { collection: Collection; request: SearchRequest }) {
	const { example, shard_key } = request;
	const { data, error } = useLoad(
		async (signal) => {
			if (!("id" in example)) return "";
			const body = { ids: [example.id], shard_key, with_payload: true };
			return gist((await read<Point[]>(`${collection.path}/points`, body, signal)).result[0]?.payload)[0];
		},
		[request],
	);
	return <span class="example muted">{data && !error && <Name>{`Similar to: ${data}`}</Name>}</span>;
}
