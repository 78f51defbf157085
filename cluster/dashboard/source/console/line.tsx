// line.tsx: the field for method and path, with its list of completions.
import { useState } from "preact/hooks";
import { collectionNames } from "../api";
import { useLoad } from "../hooks";
import { type Completion, completions } from "./request";

type Props = { value: string; onChange: (line: string) => void; onComplete: (completion: Completion) => void };

export function RequestLine({ value, onChange, onComplete }: Props) {
	const names = useLoad(collectionNames, []),
		[isOpen, setOpen] = useState(false),
		[chosen, setChosen] = useState(-1);
	const offers = isOpen ? completions(value, names.data ?? [], 10) : [];
	const take = (offer: Completion) => {
		onComplete(offer);
		setOpen(false);
	};
	const steer = (event: KeyboardEvent) => {
		const step = { ArrowDown: 1, ArrowUp: -1 }[event.key],
			offer = offers[chosen];
		if (step) {
			setChosen(isOpen ? Math.max(-1, Math.min(offers.length - 1, chosen + step)) : 0);
			setOpen(true);
		} else if (offer && (event.key === "Enter" || event.key === "Tab")) take(offer);
		else {
			if (event.key === "Enter" || event.key === "Escape") setOpen(false);
			return;
		}
		event.preventDefault();
	};
	return (
		<div class="completed grow">
			<input
				type="text"
				class="mono"
				role="combobox"
				aria-label="Method and path"
				aria-expanded={offers.length > 0}
				aria-controls="offers"
				aria-activedescendant={offers[chosen] && `offer-${chosen}`}
				required
				spellcheck={false}
				autocomplete="off"
				autocapitalize="off"
				placeholder="Type a word, such as scroll"
				value={value}
				onInput={(event) => {
					onChange(event.currentTarget.value);
					setOpen(true);
					setChosen(-1);
				}}
				onKeyDown={steer}
				onBlur={() => setOpen(false)}
			/>
			<div id="offers" role="listbox" aria-label="Routes" hidden={offers.length === 0}>
				{offers.map((offer, place) => (
					<div
						key={offer.line}
						id={`offer-${place}`}
						class="mono"
						role="option"
						tabIndex={-1}
						aria-selected={place === chosen}
						onMouseDown={(event) => {
							event.preventDefault();
							take(offer);
						}}
					>
						{offer.line}
					</div>
				))}
			</div>
		</div>
	);
}
