// dialog.tsx: modal windows. The browser's <dialog> keeps the focus inside and closes on Escape.
import { signal } from "@preact/signals";
import type { ComponentChildren, VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { useAction } from "../hooks";
import { Button, Field, Input } from "./controls";
import { Notice } from "./layout";

type DialogProps = { title: string; kind?: "drawer" | "broad"; onClose: () => void; children: ComponentChildren };

export function Dialog({ title, kind, onClose, children }: DialogProps) {
	const dialog = useRef<HTMLDialogElement>(null);
	useLayoutEffect(() => {
		const element = dialog.current,
			opener = document.activeElement;
		element?.showModal();
		element?.querySelector<HTMLElement>("input, textarea, select")?.focus();
		return () => {
			element?.close();
			if (opener instanceof HTMLElement) opener.focus();
		};
	}, []);
	// Only the owner closes it, since it may have to ask first. A file input's "cancel" also arrives here.
	const close = (event: Event) => {
		if (event.target !== dialog.current) return;
		event.preventDefault();
		onClose();
	};
	// A browser closes it anyway on a repeated Escape.
	const reopen = () => dialog.current?.isConnected && dialog.current.showModal();
	return (
		<dialog
			ref={dialog}
			class={kind}
			aria-label={title}
			onCancel={close}
			onClose={reopen}
			onMouseDown={(event) => kind === "drawer" && close(event)}
		>
			<div>
				<header>
					<h2>{title}</h2>
					<Button kind="quiet" icon="close" label="Close" onClick={onClose} />
				</header>
				{children}
			</div>
		</dialog>
	);
}

const opened = signal<VNode | undefined>(undefined);
export const Dialogs = () => opened.value ?? null;
export function open(dialog: VNode) {
	opened.value = dialog;
}
export function closeDialog() {
	opened.value = undefined;
}

type FormProps = {
	title: string;
	verb: string;
	kind?: "broad";
	isDangerous?: boolean;
	disabled?: boolean;
	/** Closing now would stop the work. */
	stops?: boolean;
	onSubmit: (signal: AbortSignal) => unknown;
	children: ComponentChildren;
};

/** For open(). It closes when `onSubmit` succeeds, and shows its error otherwise. */
export function FormDialog({ title, verb, kind, isDangerous, disabled, stops, onSubmit, children }: FormProps) {
	const action = useAction(),
		goesOn = action.isBusy && !stops;
	const submit = (event: Event) => {
		event.preventDefault();
		if (action.isBusy || disabled) return;
		action.run(async (signal) => {
			await onSubmit(signal);
			if (!signal.aborted) closeDialog();
		});
	};
	return (
		<Dialog title={title} kind={kind} onClose={closeDialog}>
			<form onSubmit={submit} onInput={action.forget}>
				<div class="body stack">
					{children}
					<Notice>{action.error}</Notice>
				</div>
				<footer>
					{goesOn && <small class="grow">The server goes on if you close this.</small>}
					<Button onClick={closeDialog}>{goesOn ? "Close" : "Cancel"}</Button>
					<Button submits kind={isDangerous ? "danger" : "primary"} isBusy={action.isBusy} disabled={disabled}>
						{verb}
					</Button>
				</footer>
			</form>
		</Dialog>
	);
}

/** `word` must be typed first. That is for the loss of a whole collection. */
type Question = { title: string; text: ComponentChildren; verb: string; word?: string; action: () => unknown };

function Confirmation({ title, text, verb, word, action }: Question) {
	const [typed, setTyped] = useState("");
	return (
		<FormDialog
			title={title}
			verb={verb}
			isDangerous
			disabled={word !== undefined && typed.trim() !== word}
			onSubmit={action}
		>
			<p>{text}</p>
			{word && (
				<Field label={`Type “${word}” to confirm`}>
					<Input value={typed} onChange={setTyped} />
				</Field>
			)}
		</FormDialog>
	);
}

export const confirm = (question: Question) => open(<Confirmation key={question} {...question} />);

/** A name within a sentence. */
export const Quoted = ({ children }: { children: string }) => <bdi class="quoted">{children}</bdi>;
