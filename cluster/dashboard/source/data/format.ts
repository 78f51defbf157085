// format.ts: figures and times as people read them.

const grouped = new Intl.NumberFormat("en");
export const count = (value: number) => grouped.format(value);
export const plural = (value: number, noun: string, nouns = `${noun}s`) =>
	`${count(value)} ${value === 1 ? noun : nouns}`;
export const percent = (share: number) => `${Number((share * 100).toFixed(1))}%`;
export const sum = (values: (number | null | undefined)[]) =>
	values.reduce<number>((total, value) => total + (value ?? 0), 0);
export const rounded = (value: number) =>
	value >= 100 ? count(Math.round(value)) : String(Number(value.toPrecision(value < 1 ? 2 : 3)));

export function bytes(value: number): string {
	const power = Math.min(4, Math.floor(Math.log10(Math.max(value, 1)) / 3));
	return `${rounded(value / 1000 ** power)} ${["B", "kB", "MB", "GB", "TB"][power]}`;
}

export function duration(seconds: number): string {
	if (seconds < 1) return `${rounded(seconds * 1000)} ms`;
	if (seconds < 120) return `${rounded(seconds)} s`;
	if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
	return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} days`;
}

/** The server's times are in UTC, also those that do not say so. */
export const moment = (time: string) =>
	new Date(time.endsWith("Z") ? time : `${time}Z`).toLocaleString(undefined, {
		dateStyle: "medium",
		timeStyle: "medium",
	});

/** A whole number, or both ends of a UUID. Those of version 7 begin alike. */
export const shortId = (id: unknown) => (typeof id === "string" ? `${id.slice(0, 4)}…${id.slice(-4)}` : String(id));

export const messageOf = (error: unknown) => (error instanceof Error ? error.message : String(error));
