// colours.ts: sorts points into a few coloured groups by a payload value.
import { rounded } from "../../data/format";
import { isNumber, type Json, preview } from "../../data/json";

/** `colour` is the name of a CSS variable, and `members` are places in the sample. */
export type Group = { label: string; colour: string; members: number[] };
const HUES = 8,
	SHADES = 5;

/** Many different numbers give ranges of equal size. */
function byRange(numbers: (readonly [number, number])[]): Group[] {
	const sorted = [...numbers].sort((a, b) => a[1] - b[1]),
		size = Math.ceil(sorted.length / SHADES);
	return Array.from({ length: SHADES }, (_, shade) => {
		const part = sorted.slice(shade * size, (shade + 1) * size),
			ends = [part[0], part.at(-1)].map((end) => end?.[1] ?? 0);
		return {
			label: ends.map((end) => (end < 0 ? "−" : "") + rounded(Math.abs(end))).join(" to "),
			colour: `shade-${shade + 1}`,
			members: part.map(([place]) => place),
		};
	});
}

export function groupsOf(values: (Json | undefined)[]): Group[] {
	const present = values
		.map((value, place) => [place, Array.isArray(value) ? value[0] : value] as const)
		.filter(([, value]) => value !== undefined && value !== null);
	const byLabel = new Map<string, number[]>();
	for (const [place, value] of present) {
		const label = preview(value, 60);
		if (!byLabel.get(label)?.push(place)) byLabel.set(label, [place]);
	}
	const groups =
		byLabel.size > HUES && present.every(([, value]) => isNumber(value))
			? byRange(present.map(([place, value]) => [place, Number(value)] as const))
			: [...byLabel]
					.sort((a, b) => b[1].length - a[1].length)
					.slice(0, HUES)
					.map(([label, members], hue) => ({ label, members, colour: `hue-${hue + 1}` }));
	const grouped = new Set(groups.flatMap((group) => group.members));
	const rest = {
		label: grouped.size < present.length ? "Other values" : "No value",
		colour: "faint",
		members: [...values.keys()].filter((place) => !grouped.has(place)),
	};
	return [...groups, rest].filter((group) => group.members.length > 0);
}
