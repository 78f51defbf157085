// json_tree.tsx: a value of any size. Only what has been opened is drawn, and all of it is text.
import { useState } from "preact/hooks";
import { count, plural } from "../data/format";
import { isNumber, isObject, type Json, preview } from "../data/json";

const FIRST_ITEMS = 50,
	FIRST_LETTERS = 600;

function Leaf({ value }: { value: Json | undefined }) {
	const [shown, setShown] = useState(FIRST_LETTERS);
	if (typeof value !== "string")
		return <span class={`mono ${isNumber(value) ? "digits" : "word"}`}>{preview(value)}</span>;
	if (/^https?:\/\/\S{1,2000}$/.test(value))
		return (
			<a href={value} target="_blank" rel="noopener noreferrer">
				{value}
			</a>
		);
	return (
		<span class="text" dir="auto">
			{value.slice(0, shown) || <span class="muted">empty text</span>}
			{value.length > shown && (
				<button type="button" class="link" onClick={() => setShown(shown * 10)}>
					{" "}
					… {count(value.length - shown)} more characters
				</button>
			)}
		</span>
	);
}

function Member({ name, value }: { name: string; value: Json | undefined }) {
	const [isOpen, setOpen] = useState(false);
	const size = Array.isArray(value) ? value.length : isObject(value) ? Object.keys(value).length : 0;
	if (size === 0)
		return (
			<li>
				<bdi class="member">{name}</bdi>
				<Leaf value={value} />
			</li>
		);
	return (
		<li class="branch">
			<details onToggle={(event) => setOpen(event.currentTarget.open)}>
				<summary>
					<bdi class="member">{name}</bdi>
					<span class="name mono">{preview(value, 80)}</span>
					<small>{plural(size, Array.isArray(value) ? "item" : "key")}</small>
				</summary>
				{isOpen && <JsonTree value={value} />}
			</details>
		</li>
	);
}

export function JsonTree({ value }: { value: Json | undefined }) {
	const [shown, setShown] = useState(FIRST_ITEMS);
	if (!Array.isArray(value) && !isObject(value)) return <Leaf value={value} />;
	const size = Array.isArray(value) ? value.length : Object.keys(value).length;
	const members = Array.isArray(value) ? Object.entries(value.slice(0, shown)) : Object.entries(value).slice(0, shown);
	return (
		<ul class="tree">
			{members.map(([name, item]) => (
				<Member key={name} name={name} value={item} />
			))}
			{size > shown && (
				<li>
					<button type="button" class="link" onClick={() => setShown(shown + 500)}>
						Show more of the remaining {count(size - shown)}
					</button>
				</li>
			)}
		</ul>
	);
}
