// sample.tsx: a small collection of invented recipes, so that an empty server has something to try.
import { lack } from "../../access";
import { collectionLink, go } from "../../address";
import { call } from "../../api";
import { pathOf } from "../../data/collection";
import { Button } from "../../parts/controls";

const NAME = "sample_recipes";
const DISHES = ["soup", "salad", "curry", "pie", "risotto", "stew"],
	BASES = ["Pumpkin", "Lentil", "Mushroom", "Spinach", "Tomato", "Chicken", "Salmon", "Potato"],
	FLAVOURS = ["ginger", "garlic", "lemon", "chili", "thyme"],
	OCCASIONS = [
		"a cold evening",
		"a quick lunch",
		"a family dinner",
		"a picnic",
		"a day at the office",
		"guests",
		"a lazy Sunday",
	];

/** One dimension for each choice, so recipes with common parts are near each other. */
const oneHot = (choices: string[], chosen: string, weight: number) =>
	choices.map((choice) => (choice === chosen ? weight : 0));

function recipes() {
	const all = FLAVOURS.flatMap((flavour) => BASES.flatMap((base) => DISHES.map((dish) => ({ dish, base, flavour }))));
	return all.map(({ dish, base, flavour }, place) => {
		const minutes = 15 + ((place * 35) % 55),
			occasion = OCCASIONS[place % OCCASIONS.length];
		return {
			id: place + 1,
			vector: [
				...oneHot(DISHES, dish, 1),
				...oneHot(BASES, base, 0.8),
				...oneHot(FLAVOURS, flavour, 0.5),
				minutes / 100,
			],
			payload: {
				text: `${base} ${dish} with ${flavour}. It takes ${minutes} minutes, and is good for ${occasion}.`,
				dish,
				minutes,
			},
		};
	});
}

async function load() {
	const path = pathOf(NAME),
		points = recipes();
	await call("PUT", path, { vectors: { size: points[0]?.vector.length, distance: "Cosine" } });
	const fields = { text: { type: "text", scoring: true }, dish: "keyword", minutes: "integer" };
	for (const [field_name, field_schema] of Object.entries(fields))
		await call("PUT", `${path}/index?wait=true`, { field_name, field_schema });
	await call("PUT", `${path}/points?wait=true`, { points });
	go(collectionLink(NAME));
}

export const SampleButton = () => (
	<Button icon="play" blocked={lack("manage")} onClick={load}>
		Load sample data
	</Button>
);
