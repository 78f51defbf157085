// code.tsx: shows and edits code, with colours.
import type { ComponentChildren, Ref } from "preact";
import { bytes } from "../data/format";
import { Button } from "./controls";
import { toast } from "./toasts";

/** Above this many characters, colours would make typing slow. */
const COLOURED = 30_000;
const SHOWN = 200_000;
const TOKEN =
	/(^(?:#|--) .*)|("(?:[^"\\\n]|\\.)*"(?=:))|("(?:[^"\\\n]|\\.)*"|'[^'\n]*')|((?<![\w$.])-?\d+(?:\.\d+)?(?:e[+-]?\d+)?\b)|\b(true|false|null|True|False|None|from|import|for|in|curl|GET|POST|PUT|PATCH|DELETE|SELECT|FROM|WHERE|AND|OR|NOT|IS|NULL|ORDER BY|DESC|LIMIT|AS|SET|CREATE INDEX|ON|USING|WITH)\b/gm;
const CLASSES = ["comment", "key", "string", "digits", "word"];

function coloured(text: string): ComponentChildren {
	if (text.length > COLOURED) return text;
	const parts: ComponentChildren[] = [];
	let end = 0;
	for (const match of text.matchAll(TOKEN)) {
		parts.push(
			text.slice(end, match.index),
			<span class={CLASSES[match.slice(1).findIndex(Boolean)]}>{match[0]}</span>,
		);
		end = match.index + match[0].length;
	}
	return [...parts, text.slice(end)];
}

/** The clipboard's API is missing on plain HTTP, except on localhost. */
export async function copy(text: string) {
	if (navigator.clipboard) await navigator.clipboard.writeText(text);
	else {
		const fill = (event: ClipboardEvent) => {
			event.clipboardData?.setData("text/plain", text);
			event.preventDefault();
		};
		document.addEventListener("copy", fill, { once: true });
		document.execCommand("copy");
	}
	toast("Copied.");
}

export function Code({ children }: { children: string }) {
	return (
		<div class="code">
			<pre>{coloured(children.slice(0, SHOWN))}</pre>
			{children.length > SHOWN && (
				<p class="muted">
					These are the first {bytes(SHOWN)} of {bytes(children.length)}. Copying takes all of it.
				</p>
			)}
			<Button kind="quiet" icon="copy" label="Copy" onClick={() => copy(children)} />
		</div>
	);
}

type EditorProps = {
	label: string;
	value: string;
	onChange: (value: string) => void;
	rows?: number;
	placeholder?: string;
	area?: Ref<HTMLTextAreaElement>;
};

/** A transparent text field over its coloured text. Ctrl+Enter submits its form. */
export function Editor({ label, value, onChange, rows = 6, placeholder, area }: EditorProps) {
	const isPlain = value.length > COLOURED;
	const submit = (event: KeyboardEvent & { currentTarget: HTMLTextAreaElement }) => {
		if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) event.currentTarget.form?.requestSubmit();
	};
	return (
		<div class={`editor ${isPlain ? "plain" : ""}`}>
			<div>
				{!isPlain && (
					<pre aria-hidden="true">
						{coloured(value)}
						{"\n"}
					</pre>
				)}
				<textarea
					ref={area}
					aria-label={label}
					rows={isPlain ? 18 : rows}
					value={value}
					placeholder={placeholder}
					spellcheck={false}
					autocapitalize="off"
					onInput={(event) => onChange(event.currentTarget.value)}
					onKeyDown={submit}
				/>
			</div>
		</div>
	);
}
