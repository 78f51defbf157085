// access.ts: what the key may do, so that other buttons are greyed. The server enforces it; see cluster/auth/access.h.
import { signal } from "@preact/signals";
import { ApiError, get } from "./api";
import { apiKey } from "./state";

export type Need = "globalRead" | "manage" | "readAll" | "pointsWrite" | "write";
type Access = "m" | "r" | { collection: string; access: "r" | "prw" | "rw" }[];

const access = signal<Access>("r");

/** Throws if the server refuses the key. */
export async function learnAccess() {
	await get("/issues");
	access.value = apiKey.value ? (claimedAccess(apiKey.value) ?? (await probedAccess())) : "m";
}

function claimedAccess(key: string): Access | undefined {
	const [, claims, signature] = key.split(".");
	if (!claims || !signature) return undefined;
	try {
		const octets = Uint8Array.from(atob(claims.replaceAll("-", "+").replaceAll("_", "/")), (letter) =>
			letter.charCodeAt(0),
		);
		return JSON.parse(new TextDecoder().decode(octets)).access ?? "m";
	} catch {
		return undefined; // a plain key with dots
	}
}

export const isToken = () => claimedAccess(apiKey.value) !== undefined;

/** A plain key does not say what it is. This route changes nothing and needs full access. */
async function probedAccess(): Promise<Access> {
	try {
		await get("/profiler/slow_requests?limit=1");
		return "m";
	} catch (error) {
		if (error instanceof ApiError && error.status === 403) return "r";
		throw error;
	}
}

export function may(need: Need, collection?: string): boolean {
	const given = access.value;
	if (!Array.isArray(given)) return given === "m" || need === "globalRead" || need === "readAll";
	const level = given.find((entry) => entry.collection === collection)?.access;
	if (need === "readAll") return level === "r" || level === "rw";
	if (need === "pointsWrite") return level === "prw" || level === "rw";
	return need === "write" && level === "rw";
}

const LACKS: Record<Need, string> = {
	globalRead: "This needs a key that can read all collections.",
	manage: "This needs a key with full access.",
	readAll: "This needs a key that can read more than the points.",
	pointsWrite: "This needs a key that can change points.",
	write: "This needs a key that can change the collection.",
};

/** Why the key cannot do this, if it cannot. */
export const lack = (need: Need, collection?: string) => (may(need, collection) ? undefined : LACKS[need]);

export const accessLabel = () =>
	Array.isArray(access.value) ? "Limited access" : access.value === "m" ? "Full access" : "Read only";
