// controls.tsx: buttons and the fields of forms.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { count, messageOf } from "../data/format";
import { Icon, type IconName } from "./icon";
import { toast } from "./toasts";

type ButtonProps = {
	children?: ComponentChildren;
	icon?: IconName;
	/** Names a button that has only an icon. */
	label?: string;
	kind?: "primary" | "danger" | "quiet";
	/** Why it cannot be used. It stays focusable, so that a click or Enter can tell the reason. */
	blocked?: string;
	disabled?: boolean;
	isBusy?: boolean;
	submits?: boolean;
	/** While its promise is open, the button shows that. A failure becomes a toast. */
	onClick?: () => unknown;
};

export function Button({ children, icon, label, kind, blocked, disabled, isBusy, submits, onClick }: ButtonProps) {
	const [isWorking, setWorking] = useState(false);
	const busy = isBusy || isWorking;
	const click = async (event: Event) => {
		if (blocked || busy) event.preventDefault();
		if (blocked) toast(blocked, "note");
		if (blocked || busy) return;
		try {
			const work = onClick?.();
			if (work instanceof Promise) setWorking(true);
			await work;
		} catch (error) {
			toast(messageOf(error), "bad");
		}
		setWorking(false);
	};
	return (
		<button
			type={submits ? "submit" : "button"}
			class={`button ${kind ?? ""} ${children ? "" : "square"}`}
			title={blocked ?? label}
			aria-label={label}
			aria-disabled={Boolean(blocked)}
			aria-busy={Boolean(busy)}
			disabled={disabled}
			onClick={click}
		>
			{icon && <Icon name={icon} />}
			{children && <span>{children}</span>}
		</button>
	);
}

export function Field({ label, hint, children }: { label: string; hint?: string; children: ComponentChildren }) {
	return (
		// biome-ignore lint/a11y/noLabelWithoutControl: the control is among the children
		<label class="field">
			<span>{label}</span>
			{children}
			{hint && <small>{hint}</small>}
		</label>
	);
}

type InputProps = {
	value: string;
	onChange: (value: string) => void;
	placeholder?: string;
	label?: string;
	list?: string;
	required?: boolean;
};

export function Input({ onChange, label, ...rest }: InputProps) {
	return (
		<input
			type="text"
			dir="auto"
			spellcheck={false}
			autocomplete="off"
			aria-label={label}
			onInput={(event) => onChange(event.currentTarget.value)}
			{...rest}
		/>
	);
}

export function NumberInput({ onChange, label, ...rest }: InputProps & { max?: number }) {
	return (
		<input
			type="number"
			min={1}
			aria-label={label}
			onInput={(event) => onChange(event.currentTarget.value)}
			{...rest}
		/>
	);
}

/** The key "/" leads here. */
export function Finder({
	label,
	value,
	onChange,
}: {
	label: string;
	value: string;
	onChange: (value: string) => void;
}) {
	return (
		<div class="finder">
			<Icon name="search" />
			<Input label={label} placeholder={label} value={value} onChange={onChange} />
		</div>
	);
}

type Choice<T> = {
	value: T;
	options: readonly (T | readonly [T, string])[];
	onChange: (value: T) => void;
	label?: string;
};
const pairs = <T extends string>(options: Choice<T>["options"]) =>
	options.map((option) => (typeof option === "string" ? ([option, option] as const) : option));

export function Select<T extends string>({ value, options, onChange, label }: Choice<T>) {
	return (
		<select value={value} aria-label={label} onChange={(event) => onChange(event.currentTarget.value as T)}>
			{pairs(options).map(([option, text]) => (
				<option key={option} value={option}>
					{text}
				</option>
			))}
		</select>
	);
}

export function Segments<T extends string>({ value, options, onChange, label }: Choice<T>) {
	return (
		<fieldset class="segments" aria-label={label}>
			{pairs(options).map(([option, text]) => (
				<button key={option} type="button" aria-pressed={option === value} onClick={() => onChange(option)}>
					{text}
				</button>
			))}
		</fieldset>
	);
}

export function Check({
	checked,
	onChange,
	children,
}: {
	checked: boolean;
	onChange: (checked: boolean) => void;
	children: ComponentChildren;
}) {
	return (
		<label class="check">
			<input type="checkbox" checked={checked} onChange={(event) => onChange(event.currentTarget.checked)} />
			<span>{children}</span>
		</label>
	);
}

/** One page of a list that is all here, and the buttons that turn it. */
export function usePages<T>(items: T[], size: number) {
	const [wanted, setPage] = useState(0);
	const page = Math.max(0, Math.min(wanted, Math.ceil(items.length / size) - 1)),
		start = page * size;
	const shown = items.slice(start, start + size);
	const pager = items.length > size && (
		<footer>
			<span class="muted grow">
				{count(start + 1)}–{count(start + shown.length)} of {count(items.length)}
			</span>
			<Button icon="left" label="Previous page" disabled={page === 0} onClick={() => setPage(page - 1)} />
			<Button
				icon="right"
				label="Next page"
				disabled={start + size >= items.length}
				onClick={() => setPage(page + 1)}
			/>
		</footer>
	);
	return { shown, pager, rewind: () => setPage(0) };
}

export const contains = (text: string, part: string) => text.toLowerCase().includes(part.trim().toLowerCase());
