// address.ts: the place in the dashboard, kept behind the "#". So links can be shared and the server rewrites nothing.
import { computed, signal } from "@preact/signals";

type Parameters = Record<string, string | undefined>;

const hash = signal(location.hash);
addEventListener("hashchange", () => {
	hash.value = location.hash;
});

function decode(part: string) {
	try {
		return decodeURIComponent(part);
	} catch {
		return part;
	}
}

export const address = computed(() => {
	const [path = "", ...query] = hash.value.replace(/^#\/?/, "").split("?");
	const parameters: Parameters = Object.fromEntries(new URLSearchParams(query.join("?")));
	return { parts: path.split("/").filter(Boolean).map(decode), parameters };
});

export function link(parts: string[], parameters: Parameters = {}): string {
	const query = String(
		new URLSearchParams(Object.entries(parameters).flatMap(([name, value]) => (value ? [[name, value]] : []))),
	);
	return `#/${parts.map(encodeURIComponent).join("/")}${query && `?${query}`}`;
}

export const collectionLink = (name: string, tab = "points", parameters: Parameters = {}) =>
	link(["collections", name, tab], parameters);

export function go(target: string) {
	location.hash = target;
	hash.value = location.hash;
}

/** The present place with some parameters changed. */
export const linkWith = (changes: Parameters) => link(address.value.parts, { ...address.value.parameters, ...changes });
export const change = (changes: Parameters) => go(linkWith(changes));
