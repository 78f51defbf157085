// icon.tsx: line icons on a grid of 24.

const PATHS = {
	collections: "M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0",
	search: "M11 4a7 7 0 1 0 0 14 7 7 0 0 0 0-14M16 16l5 5",
	console: "M5 7l5 5-5 5M13 18h7",
	snapshots: "M3 4h18v5H3zM5 9v11h14V9M10 13h4",
	node: "M2 12h4l3-8 6 16 3-8h4",
	cluster: "M9 3h6v6H9zM2 15h6v6H2zM16 15h6v6h-6zM12 9v3M5 15v-3h14v3",
	points: "M3 5h18v14H3zM3 10h18M9 10v9",
	indexes: "M12 3l9 5-9 5-9-5zM3 12l9 5 9-5M3 16l9 5 9-5",
	settings: "M3 7h18M3 17h18M8 4v6M16 14v6",
	map: "M4 3v17h17M9 14h1v1H9zM12 8h1v1h-1zM17 12h1v1h-1zM18 5h1v1h-1z",
	plus: "M12 5v14M5 12h14",
	minus: "M5 12h14",
	close: "M6 6l12 12M18 6L6 18",
	check: "M5 13l4 4L19 7",
	trash: "M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13M10 11v5M14 11v5",
	edit: "M4 20l1-5L16 4l4 4L9 19zM14 6l4 4",
	copy: "M9 9h11v11H9zM5 15H4V4h11v1",
	upload: "M12 15V4M7 9l5-5 5 5M4 15v5h16v-5",
	download: "M12 4v11M7 10l5 5 5-5M4 15v5h16v-5",
	refresh: "M20 12a8 8 0 1 1-3-6.2L20 9M20 4v5h-5",
	recover: "M3 12a9 9 0 1 0 3-6.7L3 8M3 3v5h5M12 8v4l3 2",
	left: "M15 6l-6 6 6 6",
	right: "M9 6l6 6-6 6",
	filter: "M3 5h18l-7 8v7l-4-2v-5z",
	alias: "M3 4h8l10 10-7 7L3 11zM7.5 8h.01",
	key: "M8 11a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9M11.5 12.5L20 4M16 8l3 3",
	theme: "M20 14A8.5 8.5 0 1 1 10 4a7 7 0 0 0 10 10",
	alert: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18M12 8v5M12 16h.01",
	play: "M7 4l13 8-13 8z",
	fit: "M4 9V4h5M15 4h5v5M20 15v5h-5M9 20H4v-5",
};

export type IconName = keyof typeof PATHS;

export const Icon = ({ name }: { name: IconName }) => (
	<svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
		<path d={PATHS[name]} />
	</svg>
);
