// token.tsx: makes a JSON Web Token in the browser, signed with the key of the session.
import { useState } from "preact/hooks";
import { isToken, lack } from "../../access";
import { useFeatures } from "../../features";
import { useAction } from "../../hooks";
import { Code } from "../../parts/code";
import { Button, Field, Input, NumberInput, Select } from "../../parts/controls";
import { closeDialog, Dialog, open } from "../../parts/dialog";
import { Notice } from "../../parts/layout";
import { apiKey } from "../../state";

const LEVELS = [
	["one r", "Read one collection"],
	["one prw", "Change the points of one collection"],
	["one rw", "Change one collection"],
	["all r", "Read everything"],
	["all m", "Full access"],
] as const;
const DAY_SECONDS = 86_400;

const utf8 = (text: string) => new TextEncoder().encode(text);
const base64url = (octets: Uint8Array) =>
	btoa(String.fromCharCode(...octets))
		.replaceAll("+", "-")
		.replaceAll("/", "_")
		.replaceAll("=", "");

async function signed(claims: object): Promise<string> {
	if (!isSecureContext) throw new Error("A browser signs only on a page from HTTPS or localhost.");
	const text = [{ alg: "HS256", typ: "JWT" }, claims].map((part) => base64url(utf8(JSON.stringify(part)))).join(".");
	const key = await crypto.subtle.importKey("raw", utf8(apiKey.value), { name: "HMAC", hash: "SHA-256" }, false, [
		"sign",
	]);
	return `${text}.${base64url(new Uint8Array(await crypto.subtle.sign("HMAC", key, utf8(text))))}`;
}

function TokenDialog() {
	const [level, setLevel] = useState<(typeof LEVELS)[number][0]>("one r"),
		[collection, setCollection] = useState(""),
		[days, setDays] = useState("30"),
		[token, setToken] = useState("");
	const [range, access] = level.split(" "),
		action = useAction();
	const submit = (event: Event) => {
		event.preventDefault();
		const exp = days ? Math.floor(Date.now() / 1000) + Number(days) * DAY_SECONDS : undefined;
		action.run(async () =>
			setToken(await signed({ access: range === "one" ? [{ collection, access }] : access, exp })),
		);
	};
	return (
		<Dialog title="New token" onClose={closeDialog}>
			<form onSubmit={submit} onInput={() => setToken("")}>
				<div class="body stack">
					<Field label="Access">
						<Select value={level} options={LEVELS} onChange={setLevel} />
					</Field>
					{range === "one" && (
						<Field label="Collection">
							<Input required value={collection} onChange={setCollection} />
						</Field>
					)}
					<Field label="Days until it expires" hint="Only a change of the API key ends it earlier.">
						<NumberInput value={days} max={36_500} placeholder="never" onChange={setDays} />
					</Field>
					<Notice>{action.error}</Notice>
					{token && <Code>{token}</Code>}
				</div>
				<footer>
					<Button submits kind="primary">
						Sign
					</Button>
				</footer>
			</form>
		</Dialog>
	);
}

export function TokenButton() {
	const { jwt_rbac, hide_jwt_dashboard } = useFeatures(1);
	if (!jwt_rbac || hide_jwt_dashboard) return null;
	const blocked = isToken() ? "A token cannot sign another. Sign in with the API key." : lack("manage");
	return (
		<Button icon="key" blocked={blocked} onClick={() => open(<TokenDialog />)}>
			New token
		</Button>
	);
}
