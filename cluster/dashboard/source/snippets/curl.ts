// curl.ts: a request as a command of a POSIX shell. The key comes from a variable, so that it is never copied.

const quoted = (text: string) => `'${text.replaceAll("'", "'\\''")}'`;

/** A here-document needs no quoting, and may be longer than an argument. */
export function curl(method: string, url: string, body: string | undefined, hasKey: boolean): string {
	const lines = [`curl -sS ${/[[{]/.test(url) ? "--globoff " : ""}-X ${method} ${quoted(url)}`];
	if (hasKey) lines.push('-H "api-key: $QDRANT_API_KEY"');
	if (body !== undefined) {
		let end = "JSON";
		while (body.split("\n").includes(end)) end += "_";
		lines.push("-H 'Content-Type: application/json'", `--data-binary @- <<'${end}'\n${body}\n${end}`);
	}
	return lines.join(" \\\n  ");
}
