// api.ts: the only place that talks to the server.
import { parse, stringify } from "./data/json";
import { apiKey, refusal } from "./state";

/** The page is at PREFIX/dashboard/, so the API is one level up. */
export const apiRoot = new URL("..", location.href).href.replace(/\/$/, "");

export type Answer<T> = { result: T; time: number };
export type Progress = (done: number, total: number) => void;

export class ApiError extends Error {
	constructor(
		readonly status: number,
		message: string,
	) {
		super(message);
	}
}

const UNREACHABLE = "The server does not answer. Check that vecextd is running.";
const credentials = (): Record<string, string> => (apiKey.value ? { "api-key": apiKey.value } : {});

function failure(status: number, body: string): ApiError {
	let text = body.startsWith("<") ? "" : body.slice(0, 500); // a proxy's error page says nothing useful
	try {
		text = JSON.parse(body).status.error ?? text;
	} catch {
		/* some errors are plain text */
	}
	if (status === 401) refusal.value = text;
	// The dialog or the screen already tells where an input was wrong.
	text = text
		.replace(/^(Wrong input|Bad request|Not found): /, "")
		.replace(/^Validation error in [\w ]+: \[(.*)\]$/s, "$1");
	return new ApiError(status, text || `The server answered with the status ${status}.`);
}

/** Any answer, also an error. */
export async function exchange(method: string, path: string, body?: string, signal?: AbortSignal) {
	try {
		const headers = { "content-type": "application/json", ...credentials() };
		const response = await fetch(apiRoot + path, { method, headers, body, signal, cache: "no-store" });
		return { status: response.status, text: await response.text() };
	} catch (error) {
		throw signal?.aborted ? error : new ApiError(0, UNREACHABLE);
	}
}

export async function text(method: string, path: string, body?: unknown, signal?: AbortSignal): Promise<string> {
	const answer = await exchange(method, path, body === undefined ? undefined : stringify(body), signal);
	if (answer.status >= 400) throw failure(answer.status, answer.text);
	return answer.text;
}

export async function call<T>(method: string, path: string, body?: unknown, signal?: AbortSignal): Promise<T> {
	return (parse(await text(method, path, body, signal), "figures") as Answer<T>).result;
}

export const get = <T>(path: string, signal?: AbortSignal) => call<T>("GET", path, undefined, signal);

/** For answers with payloads, whose numbers keep their spelling. */
export async function read<T>(path: string, body: unknown, signal?: AbortSignal): Promise<Answer<T>> {
	const { result, time } = parse(await text("POST", path, body, signal)) as Answer<T>;
	return { result, time: Number(time) };
}

export async function collectionNames(signal?: AbortSignal): Promise<string[]> {
	const { collections } = await get<{ collections: { name: string }[] }>("/collections", signal);
	return collections.map(({ name }) => name).sort(new Intl.Collator("en", { numeric: true }).compare);
}

/** Uploads a form, or downloads without one. fetch() cannot tell an upload's progress. */
export function transfer(path: string, form: FormData | null, progress: Progress, signal?: AbortSignal): Promise<Blob> {
	return new Promise((resolve, reject) => {
		const request = new XMLHttpRequest();
		request.open(form ? "POST" : "GET", apiRoot + path);
		request.responseType = "blob";
		for (const [name, value] of Object.entries(credentials())) request.setRequestHeader(name, value);
		(form ? request.upload : request).onprogress = (event) => progress(event.loaded, event.total);
		request.onload = async () =>
			request.status < 400 ? resolve(request.response) : reject(failure(request.status, await request.response.text()));
		request.onerror = () => reject(new ApiError(0, UNREACHABLE));
		request.onabort = () => reject(signal?.reason);
		// Once the server has the whole upload it goes on, so its answer is still of interest.
		let isSent = false;
		if (form)
			request.upload.onload = () => {
				isSent = true;
			};
		signal?.addEventListener("abort", () => isSent || request.abort());
		request.send(form);
	});
}
