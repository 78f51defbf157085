// layout.tsx: the blocks that screens are made of.
import type { ComponentChildren } from "preact";
import { type Loaded, useTitle } from "../hooks";
import { Button } from "./controls";
import { Icon, type IconName } from "./icon";

type Children = { children?: ComponentChildren };
export type Tone = "good" | "warn" | "bad" | "accent" | "plain";

export function PageHead({ title, about, children }: { title: string; about: ComponentChildren } & Children) {
	useTitle(title);
	return (
		<header class="page-head">
			<div>
				<h1>{title}</h1>
				<p class="muted">{about}</p>
			</div>
			<div class="row">{children}</div>
		</header>
	);
}

export function Card({ title, tools, children }: { title?: ComponentChildren; tools?: ComponentChildren } & Children) {
	return (
		<section class="card">
			{(title || tools) && (
				<header>
					{title && <h2>{title}</h2>}
					{tools}
				</header>
			)}
			{children}
		</section>
	);
}

export const Badge = ({ tone = "plain", title, children }: { tone?: Tone; title?: string } & Children) => (
	<span class={`badge ${tone}`} title={title}>
		{children}
	</span>
);

/** A user's name for something, in any script and of any length, on one line. */
export const Name = ({ children }: { children: string }) => (
	<bdi class="name" title={children}>
		{children}
	</bdi>
);

export function Empty({ icon, title, text, children }: { icon: IconName; title: string; text: string } & Children) {
	return (
		<div class="empty">
			<Icon name={icon} />
			<h3>{title}</h3>
			<p>{text}</p>
			{children && <div class="row">{children}</div>}
		</div>
	);
}

export function Notice({ tone = "bad", retry, children }: { tone?: Tone; retry?: () => void } & Children) {
	if (!children) return null;
	return (
		<div class={`notice ${tone}`} role={tone === "bad" ? "alert" : "note"}>
			<Icon name="alert" />
			<p>{children}</p>
			{retry && <Button onClick={retry}>Try again</Button>}
		</div>
	);
}

export const Skeleton = ({ rows = 3 }: { rows?: number }) => (
	<div class="skeleton" aria-busy="true">
		{Array.from({ length: rows }, (_, row) => (
			<i key={row} />
		))}
	</div>
);

/** A placeholder, an error or the content. */
export function Await<T>({
	of,
	rows,
	children,
}: {
	of: Loaded<T>;
	rows?: number;
	children: (data: T) => ComponentChildren;
}) {
	if (of.error) return <Notice retry={of.reload}>{of.error}</Notice>;
	return of.data === undefined ? <Skeleton rows={rows} /> : children(of.data);
}

export function Stat({ label, note, children }: { label: string; note?: ComponentChildren } & Children) {
	return (
		<div class="stat">
			<span>{label}</span>
			<strong>{children ?? "–"}</strong>
			<small>{note}</small>
		</div>
	);
}

/** Without a share, it shows that work goes on. */
export const Meter = ({ share, label, tone = "accent" }: { share?: number; label: string; tone?: Tone }) =>
	share === undefined ? (
		<progress key="open" class={tone} aria-label={label} />
	) : (
		<progress class={tone} aria-label={label} value={share} />
	);

/** A heading that begins with ">" is aligned to the right, and one that begins with "~" is left out on a phone. */
export function Table({ heads, isStale, children }: { heads: string[]; isStale?: boolean } & Children) {
	const classOf = (head: string) => `${/^~?>/.test(head) ? "number" : ""} ${head.startsWith("~") ? "wide" : ""}`;
	return (
		<div class="scroller" aria-busy={Boolean(isStale)}>
			<table>
				<thead>
					<tr>
						{heads.map((head) =>
							head ? (
								<th key={head} class={classOf(head)}>
									{head.replace(/^~?>?/, "")}
								</th>
							) : (
								<td key={head} />
							),
						)}
					</tr>
				</thead>
				<tbody>{children}</tbody>
			</table>
		</div>
	);
}

export const Facts = ({ of }: { of: [string, ComponentChildren][] }) => (
	<dl class="facts">
		{of.map(([name, value]) => (
			<div key={name}>
				<dt>{name}</dt>
				<dd>{value}</dd>
			</div>
		))}
	</dl>
);
