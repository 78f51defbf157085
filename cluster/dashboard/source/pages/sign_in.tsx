// sign_in.tsx: asks for a key after the server has answered 401.
import { useEffect, useRef } from "preact/hooks";
import { get } from "../api";
import { useAction, useTitle } from "../hooks";
import { Button, Field } from "../parts/controls";
import { closeDialog } from "../parts/dialog";
import { Notice } from "../parts/layout";
import { apiKey, refusal, STORAGE_PREFIX } from "../state";

/** The reload also drops all that the key has read. */
export function signOut() {
	for (const name of Object.keys(sessionStorage)) if (name.startsWith(STORAGE_PREFIX)) sessionStorage.removeItem(name);
	location.reload();
}

export function SignIn() {
	const field = useRef<HTMLInputElement>(null),
		action = useAction();
	useTitle("Sign in");
	useEffect(() => {
		closeDialog();
		field.current?.focus();
	}, []);
	const submit = (event: Event) => {
		event.preventDefault();
		action.run(async () => {
			const key = field.current?.value.trim() ?? "";
			if (/[^ -~]/.test(key)) throw new Error("A browser can only send keys of ASCII characters.");
			apiKey.value = key;
			await get("/issues");
			refusal.value = undefined;
		});
	};
	return (
		<main class="sign-in">
			<form class="card stack" onSubmit={submit}>
				<img src="icon.svg" alt="" width={40} height={40} />
				<div>
					<h1>Sign in to vecext</h1>
					<p class="muted">This server needs an API key or a token.</p>
				</div>
				<Field label="API key or token" hint="This tab keeps it until you close the tab.">
					<input ref={field} type="password" autocomplete="off" required />
				</Field>
				<Notice>{action.error ?? (apiKey.value && !action.isBusy && refusal.value)}</Notice>
				<Button submits kind="primary" isBusy={action.isBusy}>
					Sign in
				</Button>
			</form>
		</main>
	);
}
