// main.tsx: the frame around all screens, and the choice of the screen.
import { render } from "preact";
import { useEffect, useErrorBoundary } from "preact/hooks";
import { accessLabel, learnAccess } from "./access";
import { address, link } from "./address";
import { Console } from "./console/page";
import { messageOf } from "./data/format";
import { useLoad } from "./hooks";
import { Cluster } from "./pages/cluster/page";
import { CollectionPage } from "./pages/collection_tabs";
import { Collections } from "./pages/collections/page";
import { Jump } from "./pages/jump";
import { Node } from "./pages/node/page";
import { SignIn, signOut } from "./pages/sign_in";
import { Snapshots } from "./pages/snapshots/page";
import { Button } from "./parts/controls";
import { closeDialog, Dialogs, open } from "./parts/dialog";
import { Icon } from "./parts/icon";
import { Await, Empty, Notice } from "./parts/layout";
import { Toasts } from "./parts/toasts";
import { apiKey, refusal, switchTheme, theme } from "./state";

const SECTIONS = [
	["collections", "Collections", Collections],
	["snapshots", "Snapshots", Snapshots],
	["console", "Console", Console],
	["node", "Node", Node],
	["cluster", "Cluster", Cluster],
] as const;

function Screen() {
	const [section = "collections", name, tab = "points"] = address.value.parts;
	const [error, retry] = useErrorBoundary();
	useEffect(() => {
		if (error) retry();
		scrollTo(0, 0);
	}, [section, name, tab]);
	if (error) return <Notice retry={retry}>This screen could not be drawn: {messageOf(error)}</Notice>;
	if (section === "collections" && name) return <CollectionPage key={name} name={name} tab={tab} />;
	const Page = SECTIONS.find(([id]) => id === section)?.[2];
	return Page ? (
		<Page />
	) : (
		<Empty icon="search" title="There is no such page" text="Check the address, or choose a screen from the menu." />
	);
}

function Sidebar() {
	const [section = "collections"] = address.value.parts;
	return (
		<aside class="sidebar">
			<a class="brand" href="#/">
				<img src="icon.svg" alt="" width={26} height={26} />
				vecext
			</a>
			<button type="button" class="jump" aria-label="Go to" onClick={() => open(<Jump />)}>
				<Icon name="search" />
				<span>Go to</span>
				<kbd>Ctrl K</kbd>
			</button>
			<nav aria-label="Screens">
				{SECTIONS.map(([id, label]) => (
					<a key={id} href={link([id])} aria-current={id === section ? "page" : undefined}>
						<Icon name={id} />
						{label}
					</a>
				))}
			</nav>
			<div class="session">
				{apiKey.value && (
					<Button kind="quiet" icon="key" label="Forget the key" onClick={signOut}>
						{accessLabel()}
					</Button>
				)}
				<Button kind="quiet" icon="theme" label="Switch the theme" onClick={switchTheme}>
					{theme.value === "dark" ? "Dark" : "Light"}
				</Button>
			</div>
		</aside>
	);
}

function Frame() {
	const access = useLoad(() => learnAccess().then(() => true), []);
	return (
		<>
			<button type="button" class="button skip" onClick={() => document.querySelector("main")?.focus()}>
				Skip to the content
			</button>
			<Sidebar />
			<main tabIndex={-1}>
				<Await of={access}>{() => <Screen />}</Await>
			</main>
			<Dialogs />
		</>
	);
}

const App = () => (
	<>
		{refusal.value === undefined ? <Frame /> : <SignIn />}
		<Toasts />
	</>
);

addEventListener("popstate", closeDialog);
addEventListener("keydown", (event) => {
	if (document.querySelector("dialog[open]") || refusal.value !== undefined) return;
	const finder = document.querySelector<HTMLElement>(".finder input");
	if (event.key === "k" && (event.ctrlKey || event.metaKey)) open(<Jump />);
	else if (event.key === "/" && finder && !document.activeElement?.matches("input, textarea, select")) finder.focus();
	else return;
	event.preventDefault();
});
render(<App />, document.body);
