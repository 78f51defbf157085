// page.tsx: sends any request, and remembers this tab's last ones.
import { useState } from "preact/hooks";
import { apiRoot, exchange } from "../api";
import { bytes, duration } from "../data/format";
import { parse, pretty } from "../data/json";
import { useAction } from "../hooks";
import { Code, copy, Editor } from "../parts/code";
import { Button } from "../parts/controls";
import { confirm, Quoted } from "../parts/dialog";
import { Badge, Card, Empty, Name, Notice, PageHead } from "../parts/layout";
import { curl } from "../snippets/curl";
import { apiKey, stored } from "../state";
import { RequestLine } from "./line";
import { type Completion, isDestructive, type Request, split } from "./request";
import { exampleOf } from "./routes";

type Reply = { status: number; text: string; size: number; seconds: number };
/** Bodies may hold private data, so the history ends with the tab, as the key does. */
const history = stored("sessionStorage", "history", "[]");
const KEPT = 30,
	LONGEST_KEPT = 100_000;

function remember(request: Request) {
	if (request.body.length > LONGEST_KEPT) return;
	const others = (JSON.parse(history.value) as Request[]).filter(
		({ line, body }) => line !== request.line || body !== request.body,
	);
	history.value = JSON.stringify([request, ...others].slice(0, KEPT));
}

function readable(text: string) {
	try {
		return pretty(parse(text));
	} catch {
		return text;
	}
}

function History({ onChoose }: { onChoose: (request: Request) => void }) {
	const requests: Request[] = JSON.parse(history.value);
	return (
		<Card
			title="History"
			tools={
				<Button
					kind="quiet"
					disabled={requests.length === 0}
					onClick={() => {
						history.value = "[]";
					}}
				>
					Clear
				</Button>
			}
		>
			<div class="body menu history">
				{requests.map((request) => (
					<button key={request.line + request.body} type="button" class="mono" onClick={() => onChoose(request)}>
						<Name>{`${request.line} ${request.body.slice(0, 80).replace(/\s+/g, " ")}`}</Name>
					</button>
				))}
				{requests.length === 0 && <p class="muted">The requests that you send from this tab appear here.</p>}
			</div>
		</Card>
	);
}

export function Console() {
	const [request, setRequest] = useState<Request>(
		() => JSON.parse(history.value)[0] ?? { line: "GET /collections", body: "" },
	);
	const [example, setExample] = useState(""),
		[reply, setReply] = useState<Reply>(),
		action = useAction();
	const { method, path } = split(request.line),
		body = method !== "GET" && request.body.trim() ? request.body : undefined;
	const send = () => {
		remember({ line: `${method} ${path}`, body: body ?? "" });
		action.run(async (signal) => {
			const start = performance.now(),
				{ status, text } = await exchange(method, path, body, signal);
			setReply({
				status,
				seconds: (performance.now() - start) / 1000,
				size: new Blob([text]).size,
				text: readable(text),
			});
		});
	};
	const submit = (event: Event) => {
		event.preventDefault();
		if (action.isBusy) return;
		if (isDestructive(request))
			confirm({
				title: "Send this request?",
				verb: "Send",
				text: (
					<>
						<Quoted>{`${method} ${path}`}</Quoted> can delete or replace data.
					</>
				),
				action: send,
			});
		else send();
	};
	// An example never replaces a body that the user has written.
	const complete = ({ line, route }: Completion) => {
		const next = exampleOf(route) ? pretty(exampleOf(route)) : "";
		setRequest({ line, body: request.body.trim() && request.body !== example ? request.body : next });
		setExample(next);
	};
	return (
		<>
			<PageHead title="Console" about="Any request of the REST API" />
			<div class="pair console">
				<div class="stack roomy">
					<Card
						title="Request"
						tools={
							<Button
								kind="quiet"
								icon="copy"
								onClick={() => copy(curl(method, apiRoot + path.replaceAll(" ", "%20"), body, Boolean(apiKey.value)))}
							>
								Copy as curl
							</Button>
						}
					>
						<form class="body stack" onSubmit={submit}>
							<div class="line">
								<RequestLine
									value={request.line}
									onChange={(line) => setRequest({ ...request, line })}
									onComplete={complete}
								/>
								<Button submits kind="primary" icon="play" isBusy={action.isBusy}>
									Send
								</Button>
							</div>
							<Editor
								label="Body"
								rows={12}
								value={request.body}
								placeholder={method === "GET" ? "A GET request has no body." : "The body, as JSON"}
								onChange={(text) => setRequest({ ...request, body: text })}
							/>
							<small>
								<kbd>↓</kbd> lists routes. <kbd>Ctrl Enter</kbd> sends.
							</small>
						</form>
					</Card>
					<History onChoose={setRequest} />
				</div>
				<Card
					title="Answer"
					tools={
						reply &&
						!action.error && (
							<>
								<span class="muted">
									{duration(reply.seconds)} · {bytes(reply.size)}
								</span>
								<Badge tone={reply.status < 400 ? "good" : "bad"}>{reply.status}</Badge>
							</>
						)
					}
				>
					{action.error ? (
						<Notice>{action.error}</Notice>
					) : reply ? (
						<Code>{reply.text}</Code>
					) : (
						<Empty
							icon="console"
							title="Nothing sent yet"
							text="Type a part of a route and choose from the list. Common routes come with an example."
						/>
					)}
				</Card>
			</div>
		</>
	);
}
