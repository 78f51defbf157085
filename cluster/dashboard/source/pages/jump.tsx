// jump.tsx: reaches any screen or collection from the keyboard.
import { useState } from "preact/hooks";
import { collectionLink, go, link } from "../address";
import { collectionNames } from "../api";
import { useLoad } from "../hooks";
import { contains, Finder } from "../parts/controls";
import { closeDialog, Dialog } from "../parts/dialog";
import { Icon, type IconName } from "../parts/icon";
import { Name, Notice } from "../parts/layout";

type Place = { icon: IconName; name: string; href: string };
const SCREENS = (["collections", "snapshots", "console", "node", "cluster"] as const).map(
	(id): Place => ({ icon: id, name: id.replace(/./, (first) => first.toUpperCase()), href: link([id]) }),
);
const SHOWN = 9;

export function Jump() {
	const names = useLoad(collectionNames, []);
	const [text, setText] = useState(""),
		[chosen, setChosen] = useState(0);
	const collections = (names.data ?? [])
		.filter((name) => contains(name, text))
		.slice(0, SHOWN)
		.map((name): Place => ({ icon: "points", name, href: collectionLink(name) }));
	const places = [...SCREENS.filter(({ name }) => contains(name, text)), ...collections].slice(0, SHOWN);
	const steer = (event: KeyboardEvent) => {
		const step = { ArrowDown: 1, ArrowUp: places.length - 1 }[event.key];
		if (step === undefined || places.length === 0) return;
		event.preventDefault();
		setChosen((chosen + step) % places.length);
	};
	const submit = (event: Event) => {
		event.preventDefault();
		const place = places[chosen];
		if (!place) return;
		closeDialog();
		go(place.href);
	};
	return (
		<Dialog title="Go to" onClose={closeDialog}>
			<form class="body stack" onKeyDown={steer} onSubmit={submit}>
				<Finder
					label="Screen or collection"
					value={text}
					onChange={(value) => {
						setText(value);
						setChosen(0);
					}}
				/>
				<Notice>{names.error}</Notice>
				<nav class="menu places">
					{places.map(({ icon, name, href }, place) => (
						<a key={href} href={href} aria-current={place === chosen} onClick={closeDialog}>
							<Icon name={icon} />
							<Name>{name}</Name>
						</a>
					))}
					{places.length === 0 && <p class="muted">Nothing has that name.</p>}
				</nav>
			</form>
		</Dialog>
	);
}
