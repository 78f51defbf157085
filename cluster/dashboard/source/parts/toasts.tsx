// toasts.tsx: short messages about finished work.
import { signal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { Icon } from "./icon";

type Toast = { id: number; text: string; tone: "good" | "bad" | "note" };
const toasts = signal<Toast[]>([]);
let lastId = 0;

export function toast(text: string, tone: Toast["tone"] = "good") {
	const id = ++lastId;
	toasts.value = [...toasts.value.filter((old) => old.text !== text).slice(-2), { id, text, tone }];
	setTimeout(
		() => {
			toasts.value = toasts.value.filter((old) => old.id !== id);
		},
		tone === "bad" ? 12_000 : 4000,
	);
}

export function Toasts() {
	const list = useRef<HTMLDivElement>(null);
	// Only a popover that was shown later lies above an open dialog.
	useLayoutEffect(() => {
		list.current?.togglePopover?.(false);
		list.current?.togglePopover?.(true);
	}, [toasts.value]);
	return (
		<div class="toasts" popover="manual" role="status" ref={list}>
			{toasts.value.map(({ id, text, tone }) => (
				<div key={id} class={`toast ${tone}`}>
					<Icon name={tone === "good" ? "check" : "alert"} />
					<span>{text}</span>
				</div>
			))}
		</div>
	);
}
