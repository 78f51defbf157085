// state.ts: what all screens share: the key, the theme, and whether anybody is looking.
import { computed, effect, signal } from "@preact/signals";

/** Several servers may share one origin behind a proxy. None may get another's key. */
export const STORAGE_PREFIX = `vecext${new URL("..", location.href).pathname.slice(0, -1)}.`;

/** A text that outlives a reload. A browser may refuse its storage, and then the text lasts as long as the page. */
export function stored(place: "localStorage" | "sessionStorage", name: string, initial = "") {
	const text = signal(initial);
	const tryTo = (use: (storage: Storage) => void) => {
		try {
			use(window[place]);
		} catch {
			/* see above */
		}
	};
	tryTo((storage) => {
		text.value = storage.getItem(STORAGE_PREFIX + name) ?? initial;
	});
	text.subscribe((value) =>
		tryTo((storage) =>
			value === initial ? storage.removeItem(STORAGE_PREFIX + name) : storage.setItem(STORAGE_PREFIX + name, value),
		),
	);
	return text;
}

export const apiKey = stored("sessionStorage", "key");
/** Why the server refused the last request with 401. */
export const refusal = signal<string | undefined>(undefined);

const darkSystem = matchMedia("(prefers-color-scheme: dark)");
const isSystemDark = signal(darkSystem.matches);
darkSystem.addEventListener("change", () => {
	isSystemDark.value = darkSystem.matches;
});
const chosenTheme = stored("localStorage", "theme");
export const theme = computed(() => chosenTheme.value || (isSystemDark.value ? "dark" : "light"));
effect(() => {
	document.documentElement.dataset.theme = theme.value;
});

/** Switching to the system's theme follows the system again. */
export function switchTheme() {
	const wantsDark = theme.value === "light";
	chosenTheme.value = wantsDark === isSystemDark.value ? "" : wantsDark ? "dark" : "light";
}

export const colour = (name: string) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();

const IDLE_AFTER_MS = 5 * 60_000;
/** False while the tab is hidden or nobody has touched it for a while. Nothing polls then. */
export const isWatched = signal(true);
let idleTimer = 0;
function noteActivity() {
	isWatched.value = !document.hidden;
	clearTimeout(idleTimer);
	idleTimer = setTimeout(() => {
		isWatched.value = false;
	}, IDLE_AFTER_MS);
}
for (const event of ["visibilitychange", "pointermove", "pointerdown", "keydown", "wheel"])
	document.addEventListener(event, noteActivity, { passive: true });
noteActivity();
