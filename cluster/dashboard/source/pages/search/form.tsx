// form.tsx: what to search for. It hands a complete request to the page.

import { useEffect, useState } from "preact/hooks";
import { address } from "../../address";
import { read } from "../../api";
import {
	type Collection,
	limitsOf,
	parseId,
	shapeOf,
	type Target,
	targetsOf,
	timeoutOf,
	vectorLabel,
} from "../../data/collection";
import { messageOf } from "../../data/format";
import { parse, stringify } from "../../data/json";
import type { Point } from "../../data/types";
import { useFeatures } from "../../features";
import { FilterBar } from "../../filter/bar";
import { scope } from "../../filter/scope";
import { Editor } from "../../parts/code";
import { Button, Field, Input, NumberInput, Segments, Select } from "../../parts/controls";
import { Card, Notice } from "../../parts/layout";
import type { Example, SearchRequest, Websearch } from "../../snippets/request";
import { randomVector } from "../points/add";

type Mode = "Point" | "Vector" | "Text";
export type Question = Omit<SearchRequest, "filter" | "shard_key" | "exact">;

const MODES: Record<Target["kind"], [Mode, ...Mode[]]> = {
	dense: ["Point", "Vector"],
	multi: ["Point", "Vector"],
	sparse: ["Point", "Vector", "Text"],
	text: ["Text"],
};
const MATCHES = [
	["any", "Any word"],
	["all", "All words"],
	["plain", "Plain words"],
] as const;
export const isApproximate = (target: Target) => "params" in target;

function exampleOf(mode: Mode, text: string, model?: string, websearch?: Websearch): Example {
	if (!text.trim())
		throw new Error(`Enter ${{ Point: "the id of a point", Vector: "a vector", Text: "some words" }[mode]} first.`);
	if (mode === "Point") return { id: parseId(text) };
	return mode === "Text" ? { text, model, websearch } : { vector: parse(/^\s*[[{]/.test(text) ? text : `[${text}]`) };
}

export async function randomId({ path, info }: Collection, target: Target): Promise<string> {
	const { filter, shard_key } = scope(),
		must = [{ has_vector: target.name }, ...(filter ? [filter] : [])];
	// Strict mode looks for a tenant only at the top of a filter.
	const request = {
		query: { sample: "random" },
		limit: 1,
		filter: info.config.strict_mode_config?.enabled ? filter : { must },
		shard_key,
	};
	const [point] = (await read<{ points: Point[] }>(`${path}/points/query${timeoutOf(info)}`, request)).result.points;
	if (!point) throw new Error("No point here has this vector.");
	return String(point.id);
}

export function SearchForm({
	collection,
	first,
	isBusy,
	onAsk,
}: {
	collection: Collection;
	first: Target;
	isBusy: boolean;
	onAsk: (question: Question) => void;
}) {
	const { like, using = "" } = address.value.parameters,
		targets = targetsOf(collection.info),
		limits = limitsOf(collection.info);
	const [place, setPlace] = useState(
		Math.max(
			0,
			targets.findIndex(({ name }) => name === using),
		),
	);
	const [wanted, setMode] = useState<Mode>("Point"),
		[texts, setTexts] = useState({ Point: like ?? "", Vector: "", Text: "" });
	const [limit, setLimit] = useState(String(Math.min(10, limits.results))),
		[ef, setEf] = useState(""),
		[error, setError] = useState<string>();
	const models = useFeatures(0).inference_models,
		[typedModel, setModel] = useState<string>();
	const target = targets[place] ?? first,
		model = models && isApproximate(target) ? (typedModel ?? models[0] ?? "") : undefined,
		modes = MODES[model === undefined ? target.kind : "sparse"],
		mode = modes.includes(wanted) ? wanted : modes[0];
	const [match, setMatch] = useState<(typeof MATCHES)[number][0]>("any"),
		websearch = target.kind === "text" && match !== "plain" ? { all_words: match === "all", typos: true } : undefined;
	const setText = (text: string) => setTexts({ ...texts, [mode]: text });
	const ask = (text: string) => {
		try {
			onAsk({
				target,
				example: exampleOf(mode, text, model, websearch),
				limit: Number(limit),
				ef: (isApproximate(target) && Number(ef)) || undefined,
			});
			setError(undefined);
		} catch (problem) {
			setError(messageOf(problem));
		}
	};
	const tryOne = async () => {
		const text = mode === "Point" ? await randomId(collection, target) : stringify(randomVector(target));
		setText(text);
		ask(text);
	};
	useEffect(() => {
		if (like) ask(like);
	}, []);
	return (
		<Card>
			<form
				class="body stack"
				onSubmit={(event) => {
					event.preventDefault();
					ask(texts[mode]);
				}}
			>
				<div class="fields search">
					<Field label="Using">
						<Select
							value={String(place)}
							options={targets.map((it, at) => [String(at), `${vectorLabel(it.name)} (${shapeOf(it)})`] as const)}
							onChange={(at) => setPlace(Number(at))}
						/>
					</Field>
					<div class="field fixed">
						<span>Search by</span>
						<Segments label="Search by" value={mode} options={modes} onChange={setMode} />
					</div>
					{mode !== "Vector" && (
						<Field label={mode === "Point" ? "Id of the point" : "Words"}>
							<Input
								value={texts[mode]}
								placeholder={
									mode === "Point"
										? "A number or a UUID"
										: websearch
											? 'words "a phrase" -without prefix*'
											: model === undefined
												? "Ranked by BM25"
												: "A sentence or a question"
								}
								onChange={setText}
							/>
						</Field>
					)}
					{mode === "Text" && model !== undefined && (
						<Field label="Model">
							<Input required list="models" value={model} onChange={setModel} />
							<datalist id="models">
								{models?.map((name) => (
									<option key={name} value={name} />
								))}
							</datalist>
						</Field>
					)}
					{target.kind === "text" && (
						<Field label="Match">
							<Select value={match} options={MATCHES} onChange={setMatch} />
						</Field>
					)}
					<Field label="Limit">
						<NumberInput required value={limit} max={Math.min(1000, limits.results)} onChange={setLimit} />
					</Field>
					{isApproximate(target) && (
						<Field label="hnsw_ef">
							<NumberInput value={ef} max={limits.ef} placeholder="default" onChange={setEf} />
						</Field>
					)}
				</div>
				{mode === "Vector" && (
					<Editor
						label="Vector"
						rows={3}
						value={texts.Vector}
						placeholder={
							target.kind === "sparse"
								? '{"indices": [7, 42], "values": [0.5, 2]}'
								: target.kind === "multi"
									? "[[0.1, 0.2, …], [0.3, 0.4, …]]"
									: "[0.1, 0.2, …]"
						}
						onChange={setText}
					/>
				)}
				<Notice>{error}</Notice>
				<div class="row">
					<FilterBar collection={collection} />
					{mode !== "Text" && <Button onClick={tryOne}>{mode === "Point" ? "Random point" : "Random vector"}</Button>}
					<Button submits kind="primary" icon="search" isBusy={isBusy}>
						Search
					</Button>
				</div>
			</form>
		</Card>
	);
}
