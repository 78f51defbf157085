// request.ts: reads the console's line, completes it, and tells which requests need a question first.
import { ROUTES } from "./routes";

export type Request = { line: string; body: string };
export type Completion = { line: string; route: string };
const LINE = /^\s*(?:(GET|POST|PUT|PATCH|DELETE)\s+)?(.*?)\s*$/i;

/** The path always stays on this server, since it is appended to the API's address. */
export function split(line: string) {
	const [, method = "GET", path = ""] = LINE.exec(line) ?? [];
	return { method: method.toUpperCase(), path: `/${path.replace(/^\/+/, "")}` };
}

/** Routes that have all typed words, the shortest first. A typed name fills the place of the collection. */
export function completions(line: string, collections: string[], most: number): Completion[] {
	const typed = /\/collections\/([^/\s?]+)/.exec(line)?.[1],
		names = collections.map(encodeURIComponent);
	const fitting =
		typed === undefined
			? names.slice(0, 1)
			: names.includes(typed)
				? [typed]
				: names.filter((name) => name.startsWith(typed)).slice(0, most);
	const words = line.toLowerCase().split(/\s+/);
	const filled = ROUTES.flatMap((route) =>
		!route.includes("{collection}")
			? [{ line: route, route }]
			: (fitting.length > 0 ? fitting : [typed ?? "{collection}"]).map((name) => ({
					line: route.replace("{collection}", () => name),
					route,
				})),
	);
	return filled
		.filter((entry) => words.every((word) => entry.line.toLowerCase().includes(word)))
		.sort((a, b) => a.line.length - b.line.length)
		.slice(0, most);
}

export function isDestructive({ line, body }: Request): boolean {
	const { method, path } = split(line),
		route = path.replace(/\/*(\?.*)?$/, "");
	if (method === "GET") return false;
	if (
		method === "DELETE" ||
		/\/(delete|clear|cleanup|truncate_unapplied_wal|snapshots\/recover)$/.test(route) ||
		(method === "PUT" && route.endsWith("/payload"))
	)
		return true;
	return /\/(points\/batch|aliases|cluster)$/.test(route) && /"(delete|clear|drop|abort|overwrite)\w*"\s*:/.test(body);
}
